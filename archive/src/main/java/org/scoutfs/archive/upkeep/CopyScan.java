package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.hosts.Job;
import org.scoutfs.archive.hosts.SharedQueue;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Checked;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * Reads copies of one store, and compares them with their checksums. A copy that is cold or on tape is only compared
 * with what was noted when it was written. The agents of other hosts share the reading. Not thread-safe.
 */
public final class CopyScan implements AutoCloseable {

    private final ArchiveContext context;
    private final ArchiveStore store;
    private final Join join;
    private final Verification.Options options;
    private final Findings findings;
    private final SharedQueue<Row> queue;

    /** The objects whose copies of their tables were last examined. */
    private Set<String> examined = Set.of();

    /** The copies whose restore was ordered. */
    private Rows cold;

    private boolean writes;

    CopyScan(ArchiveContext context, Join join, Verification.Options options, Findings findings) {
        this.context = context;
        this.store = join.store;
        this.join = join;
        this.options = options;
        this.findings = findings;
        this.cold = new Rows(join.wants);
        this.writes = Ownership.isOwner(context.volume(), store);
        this.queue = new SharedQueue<>(context, new Job(Job.Kind.VERIFY, store.id()), new SharedQueue.Items<>() {
            @Override
            public Batch.Entry entry(Row row) {
                return new Batch.Entry(row.want().ino(), tag(row.record()));
            }

            @Override
            public long bytes(Row row) {
                return row.bytes();
            }

            // A mover knows only the file's record, and says only that its copy is sound.
            @Override
            public boolean isMovable(Row row) {
                return isShared(context.stores(), store)
                        && row.want().isPresent()
                        && row.at().equals(row.record().location())
                        && !row.record().sha256().isEmpty()
                        && row.bytes() >= row.record().size();
            }
        });
    }

    /**
     * Returns whether this host may share the verification of a store. Hosts for which it is true read the same
     * objects.
     */
    public static boolean isShared(StoreSet stores, ArchiveStore store) {
        return stores.isInKnownPlace(store) && !store.layout().needsDrives();
    }

    private static long tag(ArchiveRecord record) {
        return HexFormat.fromHexDigitsToLong(
                ContentsSum.of(MemorySegment.ofArray(NameText.encode(record.text()))), 0, 16);
    }

    /** Reads the copies of a batch for another host, and returns the files whose copies are sound. */
    public static Set<Long> readFor(Batch batch, ArchiveContext context, ArchiveStore store)
            throws FsException, IOException {
        Map<Long, Long> tags = batch.tags();
        Map<CopyLocation, ArchiveRecord> records = new LinkedHashMap<>();
        for (FileFacts file : context.volume().indexes().facts(batch.inos(), false, (_, _) -> {})) {
            ArchiveRecord record = ArchiveRecord.of(file, store);
            if (record != null && Objects.equals(tags.get(file.ino()), tag(record))) {
                records.put(record.location(), record);
            }
        }
        Checked.read(context.stores(), store, List.copyOf(records.keySet()), CopyAccess.EXACT, _ -> true)
                .forEach((at, copy) -> records.computeIfPresent(
                        at, (_, record) -> record.sha256().equals(copy.sha256()) ? record : null));
        return records.keySet().stream().map(at -> at.name().ino()).collect(Collectors.toSet());
    }

    /** Returns whether a copy is compared instead of being read. */
    boolean isOnlyCompared(Row row) throws IOException {
        ObjectStorage.Info object = join.listed(row.at().object());
        return store.layout().needsDrives() || !options.restoreCold() && object != null && object.cold();
    }

    void read(List<Row> rows) throws FsException, IOException {
        Verification.requireRunning(context);
        List<Row> warm = new ArrayList<>();
        List<Row> compared = new ArrayList<>();
        for (Row row : rows) {
            (isOnlyCompared(row) ? compared : warm).add(row);
        }
        Map<CopyLocation, ObjectStorage.Info> stale = findStaleTables(warm);
        Set<String> unsound = new HashSet<>();
        try {
            queue.runAll(
                    warm,
                    own -> unsound.addAll(readHere(own, compared)),
                    moved -> moved.forEach(
                            row -> findings.sound(row, row.record().size())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while other hosts verified copies");
        }
        compare(compared);
        stale.keySet().removeIf(at -> unsound.contains(at.object()));
        for (Map.Entry<CopyLocation, ObjectStorage.Info> object : stale.entrySet()) {
            renewTable(object.getKey(), object.getValue());
        }
    }

    /** Returns the objects in which a copy was not found sound. */
    private Set<String> readHere(List<Row> rows, List<Row> compared) throws FsException, IOException {
        Map<CopyLocation, Checked> read = Checked.read(
                context.stores(),
                store,
                rows.stream().map(Row::at).toList(),
                options.restoreCold() ? CopyAccess.RECALL : CopyAccess.CHECK,
                _ -> true);
        Set<String> unsound = new HashSet<>();
        List<RecordChange> sums = new ArrayList<>();
        for (Row row : rows) {
            Checked copy = Objects.requireNonNull(read.get(row.at()));
            ArchiveRecord record = row.record();
            IOException failure = copy.failure();
            if (failure == null
                    && !copy.sha256().isEmpty()
                    && !record.sha256().isEmpty()
                    && !record.sha256().equals(copy.sha256())) {
                failure = new DamagedObjectException(
                        "object " + Storages.where(store.location(), row.at().object()) + " has the SHA-256 "
                                + copy.sha256() + ", but the file's record says " + record.sha256());
            }
            if (failure == null) {
                findings.sound(row, copy.dataBytes());
                if (row.want().isPresent()
                        && record.store() == store.id()
                        && record.sha256().isEmpty()
                        && !copy.sha256().isEmpty()) {
                    ArchiveRecord summed = record.withSums(copy.sha256(), record.earlierSum());
                    sums.add(summed.replacing(record.text(), store, record.version()));
                    findings.compareGivenSum(summed);
                }
                continue;
            }
            unsound.add(row.at().object());
            if (!(failure instanceof ColdObjectException)) {
                findings.damaged(row.failed(failure));
            } else if (options.restoreCold()) {
                cold.add(row);
            } else {
                compared.add(row);
            }
        }
        addSums(sums);
        return unsound;
    }

    /** A failure is only logged, since the copies are sound anyway. */
    private void addSums(List<RecordChange> sums) throws FsException {
        try {
            Set<Long> _ = writes && !sums.isEmpty() ? context.volume().replaceRecords(sums) : Set.of();
        } catch (FsException e) {
            if (!context.volume().isAlive()) {
                throw e;
            }
            context.log().problem("cannot add the SHA-256 to files that lack it: " + Failures.reason(e));
        }
    }

    private void compare(List<Row> rows) throws FsException, IOException {
        Map<String, Optional<ObjectException>> objects = new HashMap<>();
        for (Row row : rows) {
            // Each copy on tape has pieces of its own.
            String object = store.layout().needsDrives() ? row.key() : row.at().object();
            if (!objects.containsKey(object)) {
                objects.put(object, compare(row));
            }
            ObjectException failure =
                    Objects.requireNonNull(objects.get(object)).orElse(null);
            if (failure == null || failure instanceof RewrittenObjectException) {
                findings.compared(row, failure);
            } else {
                findings.damaged(row.failed(failure));
            }
        }
    }

    private Optional<ObjectException> compare(Row row) throws IOException {
        try {
            if (!store.layout().needsDrives()) {
                store.tables().compareRefused(row.at());
                return Optional.empty();
            }
            ObjectStorage.Info _ = store.inspect(row.at());
            try {
                store.requireTrusted(row.at());
            } catch (ObjectException e) {
                // A sound index does not cancel an earlier failure to read the copy.
                if (findings.hadDamage(row.want().ino())) {
                    throw e;
                }
                findings.onSuspectMedium();
            }
            return Optional.empty();
        } catch (ObjectException e) {
            return Optional.of(e);
        }
    }

    /** Returns the objects that need a new copy of their table once they have been read. */
    private Map<CopyLocation, ObjectStorage.Info> findStaleTables(List<Row> rows) throws IOException {
        Set<String> objects = new HashSet<>();
        boolean remote = store.hasRemoteContents();
        List<CopyLocation> first = rows.stream()
                .filter(row -> writes
                        && (remote
                                || options.repair()
                                        && (row.at().isInPack() || row.record().size() > PackWriter.FILE_BYTES)))
                .map(Row::at)
                .filter(at -> objects.add(at.object()) && !examined.contains(at.object()))
                .toList();
        examined = objects;
        Map<CopyLocation, ObjectStorage.Info> stale = new LinkedHashMap<>();
        try (OrderedRequests<CopyLocation, Optional<ObjectStorage.Info>> found = new OrderedRequests<>(
                store.storage().requestLink(),
                first,
                at -> Optional.ofNullable(store.tables().findStale(at, options.repair())))) {
            for (int i = 0; i < first.size(); i++) {
                CopyLocation at = first.get(i);
                try {
                    found.get(i).ifPresent(object -> stale.put(at, object));
                } catch (IOException e) {
                    // Reading the copy shows what is wrong with it.
                    store.check(Need.READ);
                }
            }
        }
        return stale;
    }

    /** The server's checksum vouches for all of a pack, so its other copies are read too. */
    private void renewTable(CopyLocation at, ObjectStorage.Info object) throws IOException {
        try {
            List<CopyLocation> index = at.isInPack() ? PackIndex.readFromPack(store.storage(), object) : List.of();
            if (object.checksum().isEmpty()
                    || Checked.read(context.stores(), store, index, CopyAccess.EXACT, _ -> false).values().stream()
                            .allMatch(copy -> copy.failure() == null)) {
                store.tables().renew(object, at, index);
            }
        } catch (ObjectException | NoSuchFileException e) {
            // The object was pruned just now, or is damaged where no wanted copy is.
        } catch (IOException e) {
            store.check(Need.READ);
            writes = false;
            context.log().problem("cannot renew the copies of tables in " + store.location() + ": " + Reason.of(e));
        }
    }

    /** Returns whether any copy is left for {@link #awaitCold}. */
    boolean isWaiting() {
        return cold.count() > 0;
    }

    /** Reads the copies whose restore was ordered, as they arrive. */
    void awaitCold() throws FsException, IOException, InterruptedException {
        if (isWaiting()) {
            context.log()
                    .info("waiting for " + Counted.of(cold.count(), "copy", "copies")
                            + " in cold storage; the restores are ordered, and continue even if this command"
                            + " is stopped");
        }
        Pauses pauses = new Pauses(context.clock(), context.stop());
        while (isWaiting()) {
            pauses.next();
            examined = Set.of();
            try (Rows again = cold) {
                cold = new Rows(join.wants);
                again.forEach(this::read);
            }
        }
    }

    @Override
    public void close() throws IOException {
        cold.close();
    }
}
