package org.scoutfs.fuse.cache;

import static org.scoutfs.fuse.cache.KernelGroup.ACLS;
import static org.scoutfs.fuse.cache.KernelGroup.ATTRIBUTES;
import static org.scoutfs.fuse.cache.KernelGroup.LISTING;
import static org.scoutfs.fuse.cache.KernelGroup.NAMES;
import static org.scoutfs.fuse.cache.KernelGroup.PAGES;
import static org.scoutfs.fuse.cache.KernelGroup.UNFINISHED;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.fs.InodeLongs;
import org.scoutfs.fuse.cache.KernelGroup.Known;
import org.scoutfs.fuse.cache.KernelGroup.State;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.notify.RequestBarrier;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.ParkedRequests;
import org.scoutfs.fuse.transport.ReaderList;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.CacheOwner;
import org.scoutfs.vfs.Vfs;

/**
 * What happens when another mount wants a lock: {@link #revoke}, then {@link #revoked}. Both are steps of the way that
 * the first page of {@link org.scoutfs.lock} describes; letters with numbers are rules of spec/fuse/coherence.md.
 *
 * <p>Revocations of several groups may run at once. They hold no lock of this package. Notifications are sent by the
 * threads of the {@link Notifier} while the calling thread watches.
 */
public final class KernelCache implements CacheOwner {
    private static final long DROPPING_NANOS = 1_000_000;

    private final KernelGroups groups;
    private final DirectoryNodes directories;
    private final Notifier notifier;
    private final Grants grants;
    private final SyscallRetries retries;
    private final OvertakenAttributes overtaken;
    private final RequestBarrier barrier;
    private final MappedPages mapped;
    private final FileSizes sizes;
    private final HostClock clock;
    private final OpenFiles files;
    private final RepliesInFlight replies;
    private final PendingReplies pending;
    private final NameLeases leases;
    private final InodeDropper inodes;
    private final PageDropper pages;
    private final Counter revocations;
    private final Counter downgrades;

    public KernelCache(
            Kernel kernel,
            Terms terms,
            Vfs vfs,
            KernelGroups groups,
            DirectoryNodes directories,
            Notifier notifier,
            OpenFiles files,
            ReaderList readers,
            ParkedRequests parked,
            Host host,
            Counters counters) {
        this.clock = host.clock();
        CallerState callers = new CallerState(kernel.processes());
        this.groups = groups;
        this.files = files;
        this.directories = directories;
        this.notifier = notifier;
        this.replies = new RepliesInFlight(readers, groups, clock);
        this.pending = new PendingReplies(groups, clock);
        this.leases = new NameLeases(groups, pending, clock, kernel::tickLagNanos, counters);
        this.retries = new SyscallRetries(callers, readers, directories, pending, counters);
        this.inodes = new InodeDropper(terms, groups, notifier, retries, clock, counters);
        this.overtaken = new OvertakenAttributes(terms, groups, directories, pending, inodes);
        IdleInodes idle = new IdleInodes(groups, inodes::prune);
        SizeSender sender = new SizeSender(notifier, kernel.processes(), clock, counters);
        this.sizes = new FileSizes(vfs, terms, files, groups, notifier, sender, inodes, callers, clock, counters);
        this.grants = new Grants(
                vfs,
                terms,
                groups,
                files,
                directories,
                leases,
                pending,
                replies,
                overtaken,
                idle,
                new NameLoops(clock),
                callers,
                sizes);
        this.barrier = new RequestBarrier(terms, notifier, readers, parked, clock, counters);
        this.pages = new PageDropper(notifier, readers, parked, clock, counters);
        this.mapped = new MappedPages(vfs, terms, barrier, files, notifier, replies, pages);
        this.revocations = counters.get("fuse_revocations");
        this.downgrades = counters.get("fuse_revocations_to_read");
    }

    /** Programs go on meanwhile. Step 7 then seldom has to wait. */
    @Override
    public void expire(long firstIno) {
        KernelGroup group = groups.of(firstIno);
        group.wantNames();
        if (!notifier.isClosed()) {
            replies.awaitWindows();
            pending.awaitThreads(ino -> InodeLongs.group(ino) == InodeLongs.group(firstIno));
            leases.awaitExpiry(List.of(group));
        }
    }

    /**
     * The lock still holds, and lets in the requests that these steps may wait for: lookups, listings, reads and
     * write-back.
     */
    @Override
    public void revoke(long firstIno, long lastIno, boolean keepReadable) {
        assert InodeLongs.group(firstIno) == InodeLongs.group(lastIno) : firstIno + ".." + lastIno + " is no group";
        if (notifier.isClosed()) {
            return;
        }
        CallerThread.beforeBlocking();
        (keepReadable ? downgrades : revocations).increment();

        // 1. Replies get no timeouts from here on. Those that have some are with the kernel after the wait (R1, R2).
        KernelGroup group = groups.enter(firstIno, State.TAKING_BACK);
        replies.awaitWindows();

        // 2. The kernel does not believe a size if it is told to forget the inode after it has asked. So requests in
        // hand get a moment to be answered.
        replies.awaitAnswers(firstIno, lastIno);

        // 3. No page that a mapping can store into is filled from here on: it would be dirty when the lock has gone.
        // The notes are taken before the wait: a READ that is still in flight after it keeps its note for step 10.
        group.enter(State.DROPPING);
        List<Known> known = keepReadable ? List.of() : group.takeAll(ATTRIBUTES | ACLS | PAGES | NAMES | LISTING);
        replies.awaitWindows();

        // 4. If the lock stays readable, only such pages have to go. Dirty ones are written back first (P4).
        if (keepReadable) {
            long[] mappedWritable = files.writable.mappedWritableWithin(firstIno, lastIno);
            pages.drop(mappedWritable);
            mapped.awaitWrittenBack(mappedWritable, firstIno, lastIno);
            return;
        }

        // 5. Else everything goes. Attributes come first, once their callers have them: these messages cannot block
        // (A1, A2).
        dropAttributes(with(known, ATTRIBUTES | ACLS));

        // 6. Pages (P1). What they had dirty has to be in the file while the lock still allows that.
        pages.drop(with(known, PAGES));
        mapped.awaitWrittenBack(with(known, PAGES), firstIno, lastIno);

        // 7. Names expire. Their time begins when their callers have applied them (L1), which has to be over before
        // listings go, too: a caller in the middle of one would put old names behind those that are dropped (D2).
        pending.awaitCallers(dir -> firstIno <= dir && dir <= lastIno, retries::freeListings);
        leases.awaitExpiry(List.of(group));
        inodes.dropListings(with(known, LISTING));

        // A change beside the kernel may have taken flags, and not be through with what they stood for.
        while (group.isDropping() && !notifier.isClosed()) {
            Pause.sleep(clock, DROPPING_NANOS);
        }

        // 8. The other mount may remove a file, whose space stays in use as long as this kernel knows it.
        inodes.prune(known.stream().mapToLong(Known::ino).toArray());
    }

    /** The lock has no users any more, and no other mount has it yet. */
    @Override
    public void revoked(long firstIno, long lastIno, boolean keepReadable) {
        if (notifier.isClosed()) {
            return;
        }
        // 9. Reads and listings that were let in are with the kernel after the wait, or are done again.
        KernelGroup group = groups.enter(firstIno, State.LOWERED);
        replies.awaitWindows();
        if (!keepReadable) {
            List<Known> known = group.takeAll(PAGES | LISTING);

            // 10. What those reads have filled goes. A file that can be stored into has had none: a page of it is that
            // of a write that waits for the lock, and to drop it might wait for the lock, too.
            pages.drop(LongStream.of(with(known, PAGES))
                    .filter(ino -> !files.writable.isMappedWritable(ino))
                    .toArray());

            // 11. So do those listings (D3).
            dropListings(with(known, LISTING));

            // 12. The other mount will be back: for a while the kernel gets nothing to keep.
            group.taken();
        }
        group.enter(State.GIVING);
    }

    @Override
    public long[] grown(long ino, long sizeBytes) {
        if (!notifier.isClosed()) {
            sizes.grownElsewhere(ino, sizeBytes);
        }
        return files.readWithin(InodeLongs.group(ino));
    }

    @Override
    public void changed(long ino, boolean contents) {
        changed(new TreeMap<>(Map.of(ino, contents)));
    }

    /** The steps of a revocation for single inodes, which this mount has changed by other means than requests. */
    @Override
    public void changed(SortedMap<Long, Boolean> changes) {
        if (notifier.isClosed()) {
            return;
        }
        CallerThread.beforeBlocking();
        replies.overtake(view -> changes.getOrDefault(view.node(), false));
        SortedMap<Long, Long> flags = new TreeMap<>();
        changes.forEach((ino, contents) ->
                flags.put(ino, contents ? ATTRIBUTES | ACLS | PAGES | NAMES | LISTING : ATTRIBUTES | ACLS));
        List<Known> known = outdate(flags, ATTRIBUTES | ACLS);
        known.forEach(one -> sizes.changed(one.ino()));
        inodes.prune(with(known, ATTRIBUTES | ACLS));
    }

    /**
     * A directory has got a further node id ({@link DirectoryNodes}): what the kernel keeps of it by the others goes,
     * since that would not follow changes made by the new one. No window is open.
     */
    public void dropDirectory(long ino) {
        if (!notifier.isClosed()) {
            CallerThread.beforeBlocking();
            outdate(Map.of(ino, ATTRIBUTES | ACLS | NAMES | LISTING), 0);
        }
    }

    /**
     * A request has changed names in a directory. The kernel knows that only of the node id that the request came by: a
     * listing that it has kept by another one goes (D4). So does one that it has not finished (D8).
     */
    public void changedNames(Exchange x, long dir) {
        groups.of(dir).countChange();
        overtaken.changedNames(x.request().pid(), dir);
        if (directories.isSplit(dir) || groups.of(dir).has(dir, UNFINISHED)) {
            CallerThread.beforeBlocking();
            replies.overtake(view -> view.node() == dir);
            dropListings(with(List.of(groups.of(dir).take(dir, LISTING | UNFINISHED)), LISTING));
        }
    }

    /**
     * Drops what these flags say of each inode.
     *
     * @param always flags that count as set
     * @return those that the kernel knows
     */
    private List<Known> outdate(Map<Long, Long> flagsByIno, long always) {
        List<Known> known = new ArrayList<>();
        flagsByIno.forEach((ino, flags) -> {
            Known before = groups.outdate(ino, flags);
            if (before.lookups() > 0) {
                known.add(new Known(ino, before.value() & flags | always));
            }
        });
        try {
            drop(known);
        } finally {
            flagsByIno.keySet().forEach(ino -> groups.of(ino).dropped());
        }
        return known;
    }

    /** Steps 1 and 5 to 7 of {@link #revoke}, in their order, for single inodes under a lock that stays. */
    private void drop(List<Known> known) {
        long[] withNames = with(known, NAMES);
        List<KernelGroup> waited =
                LongStream.of(withNames).mapToObj(groups::of).distinct().toList();
        waited.forEach(KernelGroup::wantNames);
        replies.awaitWindows();
        dropAttributes(with(known, ATTRIBUTES | ACLS));
        pages.drop(with(known, PAGES));
        awaitCallers(withNames);
        leases.awaitExpiry(waited);
        dropListings(with(known, LISTING));
    }

    private void dropAttributes(long[] inos) {
        if (inos.length > 0) {
            grants.awaitAttributes(anyOf(inos), retries::freeListings);
            inodes.dropAttributes(inos);
        }
    }

    private void dropListings(long[] dirs) {
        awaitCallers(dirs);
        inodes.dropListings(dirs);
    }

    private void awaitCallers(long[] dirs) {
        if (dirs.length > 0) {
            pending.awaitCallers(anyOf(dirs), retries::freeListings);
        }
    }

    private static LongPredicate anyOf(long[] inos) {
        return LongStream.of(inos).boxed().collect(Collectors.toSet())::contains;
    }

    private static long[] with(List<Known> known, long flag) {
        return known.stream().filter(one -> one.had(flag)).mapToLong(Known::ino).toArray();
    }

    @Override
    public Withheld withhold(long ino) {
        return mapped.withhold(ino);
    }

    @Override
    public Withheld withholdAll(long ino) {
        return mapped.withholdAll(groups.of(ino), ino);
    }

    public Grants grants() {
        return grants;
    }

    public MappedPages mapped() {
        return mapped;
    }

    public FileSizes sizes() {
        return sizes;
    }

    public RequestBarrier barrier() {
        return barrier;
    }

    /**
     * The kernel has lookups of a node from the daemon before this one. No other thread uses the cache yet.
     *
     * @param split the kernel knows the inode by several node ids
     * @param sinceNanos it has got no name since then
     */
    public void inherit(long node, long lookups, boolean split, long sinceNanos) {
        groups.inherit(NodeId.ino(node), lookups, sinceNanos);
        if (split) {
            directories.giveByNumber(node, lookups);
        }
    }

    /** The kernel has given lookups of an inode back. */
    public void evicted(long ino) {
        overtaken.evicted(ino);
    }

    /** Whether the kernel retries the caller's system call if this request gets ESTALE; it must get that then. */
    public boolean retriesAtStale(Exchange x) {
        return retries.beginsAnew(x.inFlight().view());
    }

    /** A request is answered, and not with ESTALE. */
    public void answered(Exchange x) {
        retries.answered(x.request().pid(), x.inFlight().type());
    }

    /** The kernel has let go: waits for its names end. */
    public void disconnect() {
        pending.close();
        leases.close();
    }
}
