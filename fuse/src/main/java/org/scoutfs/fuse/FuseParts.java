package org.scoutfs.fuse;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.fuse.cache.DirectoryNodes;
import org.scoutfs.fuse.cache.KernelCache;
import org.scoutfs.fuse.cache.KernelGroups;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.mount.LiveFlags;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.operation.Dispatcher;
import org.scoutfs.fuse.operation.Lifecycle;
import org.scoutfs.fuse.operation.RequestWatch;
import org.scoutfs.fuse.operation.Session;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.restart.Succession;
import org.scoutfs.fuse.transport.Interrupts;
import org.scoutfs.fuse.transport.ParkedRequests;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.fuse.transport.Readers;
import org.scoutfs.fuse.transport.RequestSlots;
import org.scoutfs.host.Host;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.vfs.Vfs;

/**
 * What serves one mount, and the one place where its order stands: the constructor builds the parts, each on those
 * before it; {@link #start} lets requests come; {@link #end} takes everything down when the kernel has let go.
 */
final class FuseParts {

    final Session session;
    final ParkedRequests parked;
    final KernelCache cache;
    final Interrupts interrupts;
    final Dispatcher dispatcher;
    final Readers readers;
    final LiveFlags flags;

    /** Null if the mount ends with this process. */
    final @Nullable Succession succession;

    private final Kernel kernel;
    final Notifier notifier;

    /** @param lifecycle hears of requests about the connection, not before {@link #start} */
    FuseParts(
            Kernel kernel,
            Vfs vfs,
            FuseOptions options,
            Negotiated negotiated,
            @Nullable Ledger ledger,
            Lifecycle lifecycle,
            Host host,
            Counters counters)
            throws IOException {
        this.kernel = kernel;
        MountTable.@Nullable Entry entry = kernel.entry();
        Terms terms = negotiated.terms(options);
        CallerState callers = new CallerState(kernel.processes());
        KernelGroups groups = new KernelGroups(host.clock(), options.calmMs(), options.nameMs());
        OpenFiles files = new OpenFiles(vfs, host);
        this.parked = new ParkedRequests(
                host.clock(),
                callers,
                options.maxBackground(),
                counters,
                negotiated.timeout().longestWaitNanos());
        DirectoryNodes directories = new DirectoryNodes(counters);
        this.notifier = new Notifier(kernel.device(), directories::of, host.threads(), counters);
        this.cache = new KernelCache(
                kernel, terms, vfs, groups, directories, notifier, files, () -> allReaders(), parked, host, counters);
        RequestSlots slots = null;
        if (ledger == null) {
            this.succession = null;
        } else {
            slots = new RequestSlots(ledger, negotiated.maxWriteBytes(), kernel.device());
            this.succession =
                    new Succession(ledger, vfs, files, cache, notifier, () -> allReaders(), slots, host, counters);
        }
        this.session = new Session(
                vfs,
                terms,
                files,
                groups,
                directories,
                cache,
                succession == null ? RequestWatch.NONE : succession,
                host,
                counters);
        this.interrupts = new Interrupts(
                () -> allReaders(),
                parked,
                callers,
                files.deferred::hasRoom,
                host.clock(),
                host.threads(),
                negotiated.rings() != null);
        this.dispatcher = new Dispatcher(session, parked, lifecycle, entry == null ? "" : entry.device(), counters);
        this.readers = new Readers(
                kernel.device(),
                kernel.processes(),
                dispatcher,
                parked,
                options.readers(),
                options.maxReaders(),
                negotiated.maxWriteBytes(),
                negotiated.rings(),
                // All that the kernel may read ahead at one time: 256 MiB by default.
                (long) options.maxBackground() * negotiated.maxWriteBytes(),
                slots,
                host,
                counters);
        this.flags = new LiveFlags(
                entry, options.mountFlags(), () -> host.clock().coarseWallTime().seconds());
        counters.gauge(
                "fuse_requests_waiting",
                () -> allReaders().stream().filter(Reader::isWaiting).count());
        connect(vfs);
        FileLocks locks = vfs.fileLocks();
        if (locks != null && !terms.sendsLocks()) {
            locks.makeLocal();
        }
    }

    private void connect(Vfs vfs) {
        vfs.setCacheOwner(succession == null ? cache : succession.cacheOwner());
        vfs.setShownReadOnly(flags::isReadOnly);
        vfs.setAccessTimes(flags);
        vfs.setSynchronous(flags::synchronous);
    }

    /** They exist only after those who look at them. */
    private List<Reader> allReaders() {
        return readers.all();
    }

    /** When it returns the mount answers. */
    void start() throws IOException {
        try {
            readers.start();
        } catch (IOException | RuntimeException | Error e) {
            // Those that were started end by it.
            kernel.force();
            readers.stop();
            parked.close();
            readers.awaitAllGone();
            throw e;
        }
    }

    /** After DESTROY or the end of all readers: the file system gets back everything that the kernel had. */
    void giveBack() {
        session.releaseEverything();
    }

    /**
     * After the kernel has let go.
     *
     * @param forced requests may hang in the file system for ever: its owner has to hear of the end first
     */
    void end(Ending ending, boolean forced) {
        readers.stop();
        parked.close();
        notifier.close();
        if (succession != null) {
            succession.close();
        }
        if (forced) {
            ending.begin(false, () -> {});
            ending.await();
        }
        readers.awaitAllGone();
        ending.begin(true, this::giveBack);
        ending.await();
        session.close();
        notifier.awaitGone();
        flags.close();
        kernel.closeDevice();
    }
}
