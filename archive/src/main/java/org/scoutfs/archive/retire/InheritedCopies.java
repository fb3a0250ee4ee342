package org.scoutfs.archive.retire;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Need;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.pool.Timeouts;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.LocalTimes;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.GivenUpObjectException;
import org.scoutfs.archive.store.ListedCopies;
import org.scoutfs.archive.store.MissingObjectException;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.transfer.Ahead;
import org.scoutfs.archive.transfer.ListAhead;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Copies the contents of a retiring store to its heir, one group of inodes at a time. Each copy in the heir is read
 * back, whether the heir already had it or gets it now. Then the list that maps the group's old records to the heir's
 * copies is written, and then the records of its files are set. Not thread-safe.
 */
final class InheritedCopies {
    /**
     * The maximum number of bytes that one pass orders from cold storage or tape. Contents that come from tape take up
     * room in the store.
     */
    private static final long MAX_ORDERED_BYTES = 256L << 30;

    private static final int MAX_ATTEMPTS = 100;

    /** The bytes of the small copies that are read together. */
    private static final long SMALL_BYTES = 16 << 20;

    /** The list of a group is saved each time that this much was copied, since a group of large files takes days. */
    private static final long SAVE_BYTES = 16 << 20;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final ArchiveStore store;
    private final ArchiveStore heir;
    private final Inheritance inheritance;
    private final FileStatuses statuses;
    private final RetirementProgress progress;

    private final Set<String> failed = new HashSet<>();
    private long copied;
    private long bytes;
    private long cold;

    /** The sizes of all copies that the pass needs, and of those that it has dealt with. */
    private long allBytes;

    private long passedBytes;
    private final AtomicLong orderedBytes = new AtomicLong();

    /** The copies of one group of inodes while they are being transferred. */
    private static final class Group implements AutoCloseable {
        final Map<String, ArchiveRecord> list;

        final long number;

        /** What was copied since the list was saved. */
        long unsavedBytes;

        final Map<Long, FileFacts> files = new HashMap<>();
        final Map<String, ArchiveRecord> packed = new LinkedHashMap<>();

        @Nullable
        PackWriter pack;

        Group(long number, Map<String, ArchiveRecord> list) {
            this.number = number;
            this.list = list;
        }

        @Override
        public void close() throws IOException {
            try (PackWriter _ = pack) {
                pack = null;
            }
        }
    }

    InheritedCopies(ArchiveContext context, ArchiveStore store, Inheritance inheritance, RetirementProgress progress)
            throws FsException {
        this.progress = progress;
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.store = store;
        this.heir = inheritance.heir();
        this.inheritance = inheritance;
        this.statuses = new FileStatuses(context);
    }

    long copied() {
        return copied;
    }

    long bytes() {
        return bytes;
    }

    long failed() {
        return failed.size();
    }

    /** Transfers all copies that can be read now, and returns how many must wait for cold storage or tape. */
    long pass(Inventory needed) throws FsException, IOException {
        cold = 0;
        orderedBytes.set(0);
        Inventory.Cursor cursor = needed.cursor();
        allBytes = 0;
        passedBytes = 0;
        Inventory.Cursor counted = needed.cursor();
        for (Need need = counted.next(); need != null; need = counted.next()) {
            allBytes += need.bytes();
        }
        ListedCopies inHeir = new ListedCopies(heir);
        for (Need need = cursor.next(); need != null; ) {
            long number = Inheritance.group(need.ino());
            List<Need> group = new ArrayList<>();
            for (; need != null && Inheritance.group(need.ino()) == number; need = cursor.next()) {
                group.add(need);
            }
            long after = passedBytes + group.stream().mapToLong(Need::bytes).sum();
            transferGroup(number, Needed.of(group), inHeir);
            passedBytes = after;
        }
        return cold;
    }

    private void transferGroup(long number, Collection<Needed> copies, ListedCopies inHeir)
            throws FsException, IOException {
        Map<String, ArchiveRecord> before = inheritance.readableList(number);
        try (Group group = new Group(number, new TreeMap<>(before))) {
            List<Long> inos = copies.stream()
                    .map(copy -> copy.record().object().ino())
                    .distinct()
                    .toList();
            statuses.facts(inos, (_, _) -> {}).forEach(file -> group.files.put(file.ino(), file));
            List<Needed> open = copies.stream()
                    .filter(copy -> !failed.contains(Inheritance.key(copy.record())))
                    .toList();
            CopyTransfers transfers =
                    new CopyTransfers(stores, statuses, store, heir, before, group.files, open, inHeir);
            for (int first = 0, end = 0; first < open.size(); first = end) {
                for (long small = 0; end < open.size() && small < SMALL_BYTES; end++) {
                    small += open.get(end).record().size() <= PackWriter.FILE_BYTES
                            ? open.get(end).record().size()
                            : 0;
                }
                transfers.readSmall(open.subList(first, end));
                transfer(open.subList(first, end), transfers, group);
            }
            finishPack(group);

            if (!group.list.equals(before)) {
                inheritance.write(number, group.list);
            }
            setHeirRecords(group);
        }
    }

    private void transfer(List<Needed> copies, CopyTransfers transfers, Group group) throws IOException {
        // The search for the next steps asks for the size of each copy dozens of times.
        IdentityHashMap<Needed, Long> sizes = new IdentityHashMap<>();
        ToLongFunction<Needed> size = copy -> Objects.requireNonNull(sizes.get(copy));
        copies.forEach(copy -> sizes.put(copy, transfers.bytes(copy)));
        ListAhead<Needed, CopyTransfers.Outcome> steps =
                new ListAhead<>(copies, size, copy -> transfers.transfer(copy, orderedBytes.get() < MAX_ORDERED_BYTES));
        // A store with drives is read serially, so that its cartridges are requested in the order of the copies.
        StoreLink link = store.layout().needsDrives() ? StoreLink.serial() : stores.slowestLink();
        try (Ahead<CopyTransfers.Outcome> ahead = new Ahead<>(link, steps)) {
            for (int i = 0; i < copies.size(); i++) {
                if (i == 0 || size.applyAsLong(copies.get(i)) > 0) {
                    long percent = Math.min(99, Math.round(100.0 * passedBytes / Math.max(1, allBytes)));
                    progress.show(
                            "contents",
                            percent + " %: copied " + Counted.of(copied, "object") + ", "
                                    + ByteSizes.humanSpaced(bytes),
                            passedBytes,
                            allBytes);
                }
                passedBytes += copies.get(i).record().size();
                CopyTransfers.Outcome early = ahead.take(i);
                applyOutcome(copies.get(i), early == null ? steps.step().run(copies.get(i)) : early, group);
                if (group.unsavedBytes >= SAVE_BYTES) {
                    inheritance.write(group.number, group.list);
                    group.unsavedBytes = 0;
                }
            }
        }
    }

    private void applyOutcome(Needed copy, CopyTransfers.Outcome outcome, Group group) throws IOException {
        String key = Inheritance.key(copy.record());
        group.list.remove(key);
        switch (outcome) {
            case CopyTransfers.Found(ArchiveRecord record) -> group.list.put(key, record);
            case CopyTransfers.Written(CopyLocation location) ->
                noteWritten(key, inHeir(copy.record(), location), group);
            case CopyTransfers.Small(PackWriter.Encoded object) -> addToPack(copy.record(), object, group);
            case CopyTransfers.Unreadable(IOException why) -> handleUnreadable(copy, why);
            case CopyTransfers.Postponed _ -> cold++;
        }
    }

    private void addToPack(ArchiveRecord record, PackWriter.Encoded object, Group group) throws IOException {
        PackWriter pack = group.pack == null ? heir.newPack(context.nowSeconds()) : group.pack;
        group.pack = pack;
        group.packed.put(Inheritance.key(record), inHeir(record, pack.add(object)));
        if (pack.isFull()) {
            finishPack(group);
        }
    }

    private void finishPack(Group group) throws IOException {
        if (group.pack == null) {
            return;
        }
        group.pack.finish();
        group.close();
        List<CopyLocation> locations =
                group.packed.values().stream().map(ArchiveRecord::location).toList();
        heir.makeDurable(heir.inspect(locations.getLast()));
        try {
            SmallObjects.readExactly(heir.storage(), locations);
        } catch (ColdObjectException e) {
            // A cold pack cannot be read back, so it is accepted unread. The server has checked its checksum, and
            // inspect() its length.
        }
        group.packed.forEach((key, record) -> noteWritten(key, record, group));
        group.packed.clear();
    }

    private ArchiveRecord inHeir(ArchiveRecord record, CopyLocation location) {
        return record.copiedTo(heir, location, context.nowSeconds());
    }

    private void noteWritten(String key, ArchiveRecord record, Group group) {
        group.list.put(key, record);
        copied++;
        bytes += record.size();
        group.unsavedBytes += record.size();
    }

    private void handleUnreadable(Needed needed, IOException why) throws IOException {
        ArchiveRecord record = needed.record();
        switch (why) {
            case GivenUpObjectException _ -> inheritance.noteGivenUp(record);
            case ColdObjectException _ -> {
                cold++;
                orderedBytes.addAndGet(record.size());
            }
            // The missing copy is no failure: only states of other stores refer to it, so this store's prune was free
            // to delete it.
            case MissingObjectException _ when !needed.kept() -> {}
            // A timeout is no damage, and must not lead to the advice to give this copy up.
            case UnreadableObjectException _ when Timeouts.isTimeout(why) -> throw why;
            case ObjectException _ -> {
                failed.add(Inheritance.key(record));
                context.log()
                        .problem("cannot copy " + volume.name(record.object().ino()) + " as it was archived at "
                                + LocalTimes.text(record.archivedSeconds()) + ": " + Reason.of(why));
            }
            default -> throw why;
        }
    }

    /** Sets the heir's record on each file that needs these contents and has no intact copy in the heir yet. */
    private void setHeirRecords(Group group) throws FsException, IOException {
        Map<FileFacts, ArchiveRecord> records = new LinkedHashMap<>();
        List<RecordChange> unchanged = new ArrayList<>();
        for (FileFacts file : group.files.values()) {
            ArchiveRecord own = ArchiveRecord.of(file, store);
            ArchiveRecord next =
                    own == null || !NeedReader.isNeeded(file, own) ? null : group.list.get(Inheritance.key(own));
            if (next != null && !next.equals(ArchiveRecord.of(file, heir))) {
                records.put(file, next);
                if (next.version() == file.version()) {
                    unchanged.add(next.replacing(file.attribute(heir.recordName()), heir, file.version()));
                }
            }
        }
        heir.checkLocks();
        Set<Long> done = unchanged.isEmpty() ? Set.of() : volume.replaceRecords(unchanged);
        for (Map.Entry<FileFacts, ArchiveRecord> record : records.entrySet()) {
            if (!done.contains(record.getKey().ino())) {
                recordAlone(record.getKey(), record.getValue());
            }
        }
    }

    /**
     * Sets the heir's record at any data version, because a file whose online blocks are being changed still needs it
     * for its offline blocks. It also replaces a record of the same version that the agent has set meanwhile: this copy
     * was read back, and no prune has run since.
     */
    private void recordAlone(FileFacts file, ArchiveRecord next) throws FsException, IOException {
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ)) {
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                String former = open.record(heir.recordName());
                ArchiveRecord present = ArchiveRecord.parseIfOwn(former, file.ino(), heir);
                heir.checkLocks();
                if (present != null && Long.compareUnsigned(present.version(), next.version()) > 0
                        || open.replaceRecord(next.replacing(former, heir, RecordChange.ANY_VERSION))) {
                    return;
                }
            }
            throw new FsException(
                    Errno.EAGAIN,
                    "other processes keep changing the record of " + volume.name(file.ino()),
                    new Advice("repeat this command"));
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                throw e;
            }
        }
    }
}
