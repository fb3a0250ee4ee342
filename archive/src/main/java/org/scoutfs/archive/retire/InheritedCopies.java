package org.scoutfs.archive.retire;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.report.LocalTimes;
import org.scoutfs.archive.retire.NeededCopies.Needed;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.GivenUpObjectException;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.stores.CopyAccess;
import org.scoutfs.archive.stores.CopyReader;
import org.scoutfs.archive.stores.Inheritance;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.command.Advice;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Gives the heir the contents of a retiring store, a group of inodes at a time. A copy that the heir has already is
 * only looked up; one that is written is read back. Then come the list of the group, and the records of its files. One
 * thread.
 */
final class InheritedCopies {
    /** So much is ordered from cold storage or tape in one pass. What comes from tape takes room in the store. */
    private static final long MAX_ORDERED_BYTES = 256L << 30;

    private static final int MAX_ATTEMPTS = 100;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final ArchiveStore store;
    private final ArchiveStore heir;
    private final Inheritance inheritance;
    private final FileStatuses statuses;
    private final BooleanSupplier locked;
    private final Set<String> failed = new HashSet<>();
    private long copied;
    private long bytes;
    private long cold;
    private long orderedBytes;

    /** The copies of one group on their way. */
    private static final class Group implements AutoCloseable {
        final Map<String, ArchiveRecord> list;
        final Map<Long, FileFacts> files = new HashMap<>();
        final Set<String> presentPacks = new HashSet<>();
        final Map<String, ArchiveRecord> packed = new LinkedHashMap<>();

        @Nullable
        PackWriter pack;

        Group(Map<String, ArchiveRecord> list) {
            this.list = list;
        }

        @Override
        public void close() throws IOException {
            try (PackWriter _ = pack) {
                pack = null;
            }
        }
    }

    /** @param locked whether prune is still kept from both stores */
    InheritedCopies(ArchiveContext context, ArchiveStore store, Inheritance inheritance, BooleanSupplier locked)
            throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.store = store;
        this.heir = inheritance.heir();
        this.inheritance = inheritance;
        this.statuses = new FileStatuses(context);
        this.locked = locked;
    }

    /** Whether a record has the present contents of its file, or those of its offline blocks. */
    static boolean isNeeded(FileFacts file, ArchiveRecord record) {
        return record.covers(VolumeFile.State.of(file))
                || FileStatus.seenByUser(file).offlineCopies().contains(record);
    }

    /** Whether two records that one inode has at one time are of the same contents. */
    static boolean isTwin(ArchiveRecord one, ArchiveRecord other) {
        return one.version() == other.version()
                && one.size() == other.size()
                && (one.sha256().isEmpty()
                        || other.sha256().isEmpty()
                        || one.sha256().equals(other.sha256()));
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

    /** Copies what can be read now, and returns how many copies are cold. */
    long pass(NeededCopies needed) throws FsException, IOException {
        cold = 0;
        orderedBytes = 0;
        needed.forEach(this::group);
        return cold;
    }

    private void group(long number, Collection<Needed> copies, long percent) throws FsException, IOException {
        Map<String, ArchiveRecord> before = inheritance.list(number);
        try (Group group = new Group(new TreeMap<>(before))) {
            List<Long> inos = copies.stream()
                    .map(copy -> copy.record().object().ino())
                    .distinct()
                    .toList();
            statuses.facts(inos, (_, _) -> {}).forEach(file -> group.files.put(file.ino(), file));
            for (Needed copy : copies) {
                context.log()
                        .progress(percent + " %: copied " + Counted.of(copied, "object") + ", "
                                + ByteSizes.humanSpaced(bytes));
                if (!failed.contains(Inheritance.key(copy.record())) && !find(copy, group)) {
                    copy(copy, group);
                }
            }
            finishPack(group);
            if (!locked.getAsBoolean()) {
                throw new IOException(
                        "a store has not answered for so long that a prune may have run: repeat this command");
            }
            if (!group.list.equals(before)) {
                inheritance.write(number, group.list);
            }
            for (FileFacts file : group.files.values()) {
                record(file, group.list);
            }
        }
    }

    /** Returns whether the heir has these contents. The list then names them. */
    private boolean find(Needed copy, Group group) throws IOException {
        String key = Inheritance.key(copy.record());
        FileFacts file = group.files.get(copy.record().object().ino());
        List<ArchiveRecord> candidates = new ArrayList<>(copy.twins());
        ArchiveRecord listed = group.list.remove(key);
        if (listed != null) {
            candidates.addFirst(listed);
        }
        for (ArchiveRecord candidate : candidates) {
            if ((file == null || !DamagedCopies.isMarked(file, candidate)) && isPresent(candidate, group)) {
                group.list.put(key, candidate);
                return true;
            }
        }
        return false;
    }

    private boolean isPresent(ArchiveRecord record, Group group) throws IOException {
        String object = record.place().object();
        try {
            if (!group.presentPacks.contains(object)
                    && heir.inspect(record.place()).name().equals(object)) {
                group.presentPacks.add(object);
            }
            return true;
        } catch (ObjectException e) {
            return false;
        }
    }

    private void copy(Needed needed, Group group) throws IOException {
        ArchiveRecord record = needed.record();
        if (orderedBytes >= MAX_ORDERED_BYTES) {
            cold++;
            return;
        }
        long ino = record.object().ino();
        Place place;
        try (CopyReader source = open(needed, group.files.get(ino))) {
            if (heir.isPacked() && record.size() <= PackWriter.FILE_BYTES) {
                addToPack(record, source, group);
                return;
            }
            place = Objects.requireNonNull(new Copier(heir, () -> false).copy(ino, source, record.mtime(), null))
                    .place();
        } catch (Copier.SourceException e) {
            unreadable(needed, e.why());
            return;
        }
        heir.makeDurable(heir.inspect(place));
        try (StoredObject object = heir.open(place)) {
            object.readAll();
        } catch (ColdObjectException e) {
            // The server has compared its checksum, and inspect its length.
        }
        written(Inheritance.key(record), inHeir(record, place), group);
    }

    /** Any other store with the same contents stands in for a damaged or cold copy. */
    private CopyReader open(Needed needed, @Nullable FileFacts file) throws Copier.SourceException {
        List<Copy> copies = new ArrayList<>();
        needed.places().forEach(place -> copies.add(new Copy(store, place)));
        ArchiveRecord record = file == null ? null : ArchiveRecord.of(file, store);
        if (file != null && record != null && needed.places().contains(record.place())) {
            for (ArchiveStore other : stores.all()) {
                ArchiveRecord twin = other.id() == store.id() ? null : ArchiveRecord.of(file, other);
                if (twin != null && isTwin(record, twin)) {
                    copies.add(new Copy(other, twin.place()));
                }
            }
        }
        try {
            return stores.read(copies, CopyAccess.EARLIER);
        } catch (IOException e) {
            throw new Copier.SourceException(e);
        }
    }

    private void addToPack(ArchiveRecord record, CopyReader source, Group group) throws IOException {
        MemorySegment contents;
        try {
            contents = source.readPart(0, MemorySegment.ofArray(new byte[(int) source.size()]));
        } catch (IOException e) {
            throw new Copier.SourceException(e);
        }
        PackWriter pack = group.pack == null ? heir.newPack(context.nowSeconds()) : group.pack;
        group.pack = pack;
        group.packed.put(
                Inheritance.key(record), inHeir(record, pack.add(PackWriter.encode(record.object(), contents))));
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
        List<Place> places =
                group.packed.values().stream().map(ArchiveRecord::place).toList();
        heir.makeDurable(heir.inspect(places.getLast()));
        try {
            SmallObjects.readExactly(heir.storage(), places);
        } catch (ColdObjectException e) {
            // The server has compared its checksum, and inspect its length.
        }
        group.packed.forEach((key, record) -> written(key, record, group));
        group.packed.clear();
    }

    private ArchiveRecord inHeir(ArchiveRecord record, Place place) {
        return new ArchiveRecord(
                heir.id(),
                place,
                record.size(),
                record.mtime(),
                context.nowSeconds(),
                record.sha256(),
                record.earlierSum());
    }

    private void written(String key, ArchiveRecord record, Group group) {
        group.list.put(key, record);
        copied++;
        bytes += record.size();
    }

    private void unreadable(Needed needed, IOException why) throws IOException {
        ArchiveRecord record = needed.record();
        switch (why) {
            case GivenUpObjectException _ -> {}
            case ColdObjectException _ -> {
                cold++;
                orderedBytes += record.size();
            }
            case ObjectException _ when !needed.kept() -> {}
            case ObjectException _ -> {
                failed.add(Inheritance.key(record));
                context.log()
                        .problem("cannot copy " + volume.name(record.object().ino()) + " as it was archived at "
                                + LocalTimes.text(record.archivedSeconds()) + ": " + Reason.of(why));
            }
            default -> throw why;
        }
    }

    /** Gives a file the heir's record, if it needs the contents and has no sound one there. */
    private void record(FileFacts file, Map<String, ArchiveRecord> list) throws FsException, IOException {
        ArchiveRecord own = ArchiveRecord.of(file, store);
        ArchiveRecord next = own == null || !isNeeded(file, own) ? null : list.get(Inheritance.key(own));
        if (own == null || next == null || next.equals(ArchiveRecord.of(file, heir))) {
            return;
        }
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ)) {
            // A file that changes in its online blocks still needs these contents for the offline ones.
            for (int attempt = 0; !isSuperseded(file.ino(), open, next); attempt++) {
                if (next.setIn(volume, open, heir, open.state().version())) {
                    return;
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw new FsException(
                            Errno.EAGAIN,
                            volume.name(file.ino()) + " changes all the time",
                            new Advice("stage it, and repeat this command"));
                }
            }
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                throw e;
            }
        }
    }

    /** Whether the agent has given the heir a later version meanwhile. */
    private boolean isSuperseded(long ino, VolumeFile file, ArchiveRecord next) throws FsException {
        ArchiveRecord present = ArchiveRecord.of(ino, file, heir);
        return present != null && Long.compareUnsigned(present.version(), next.version()) > 0;
    }
}
