package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.Checked;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * Gives a store the copies that it lacks or has damaged. Each comes from another object of that store, else from its
 * file, else from other stores. It is read back, and then gets its record and its row in the table. Not thread-safe.
 */
final class Fill implements AutoCloseable {
    /**
     * The most bytes that one pass orders from cold storage or tape. Contents from tape take up room in their store.
     */
    private static final long MAX_ORDERED_BYTES = 256L << 30;

    private static final int MAX_ATTEMPTS = 10;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final Join join;
    private final ArchiveStore store;
    private final Outcomes outcomes;
    private final Copier copier;
    private final NewPack<Row> pack;

    /** The copies of the sought inodes to which no row leads, each after its {@link Wants#key}. */
    private final SortedLines strays = new SortedLines(Wants.MEMORY_BYTES);

    /** The other stores that may have copies without a record of their own. */
    private final List<ArchiveStore> withTables = new ArrayList<>();

    /** The copies for the next pass. */
    private Rows waiting;

    private boolean hasSearchedPacks;
    private long orderedBytes;

    /** Receives the result for each copy. */
    interface Outcomes {
        /** @param written false if the store had a sound copy already */
        void filled(Row row, boolean written) throws FsException, IOException;

        void failed(Row row, IOException why) throws FsException, IOException;

        /** Returns why the job should no longer wait for a copy on tape; empty if it should. */
        default String whyNotWait(UnloadedException where) throws IOException {
            return "";
        }
    }

    /** What reading one copy has given: one of a small object, a written one, and a failure. */
    private record Step(
            PackWriter.@Nullable Encoded small,
            @Nullable CopyLocation written,
            @Nullable IOException failure) {}

    Fill(ArchiveContext context, Join join, Outcomes outcomes) {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.join = join;
        this.store = join.store;
        this.outcomes = outcomes;
        this.copier = new Copier(store, context.stop());
        this.pack = new NewPack<>(context, store, false);
        this.waiting = new Rows(join.wants);
    }

    /** Fills in all these copies, and waits for those that have to come from cold storage or tape. */
    void run(Rows lacking) throws FsException, IOException, InterruptedException {
        if (lacking.count() == 0) {
            return;
        }
        store.raiseVersion();
        context.stamps(store).prove();
        for (ArchiveStore other : stores.answering(StoreSet.TIMEOUT_NANOS)) {
            if (other.id() != store.id() && other.table().refresh()) {
                withTables.add(other);
            }
        }
        findStrays(lacking, LargeName.PREFIX);
        // A search opens each pack that the rows do not fill, so a few copies are first sought in cheaper places.
        if (join.isListed() && !lacking.forEach("", this::isPacked, this::areLocated)) {
            findStrays(lacking, PackWriter.PREFIX);
        }
        pass(lacking);
        if (waiting.count() > 0 && !hasSearchedPacks) {
            findStrays(waiting, PackWriter.PREFIX);
            passAgain();
        }
        Pauses pauses = new Pauses(context.clock(), context.stop());
        while (waiting.count() > 0) {
            long before = waiting.count();
            context.log()
                    .progress("waiting for " + Counted.of(before, "copy", "copies") + " from cold storage or tape");
            pauses.next();
            passAgain();
            if (waiting.count() < before) {
                pauses.reset();
            }
        }
    }

    private boolean areLocated(List<Row> rows) throws IOException {
        for (Row row : rows) {
            if (join.locate(row.want()) == null) {
                return false;
            }
        }
        return true;
    }

    /**
     * This is how a lost table is rebuilt: a copy that is not where it was sought can only be among the others.
     *
     * @param prefix selects the packs, or the other objects
     */
    private void findStrays(Rows lacking, String prefix) throws FsException, IOException {
        InodeSet inos = new InodeSet();
        Set<String> folders = new TreeSet<>();
        boolean inPacks = prefix.equals(PackWriter.PREFIX);
        lacking.forEach(rows -> rows.forEach(row -> {
            inos.add(row.want().ino());
            folders.add(inPacks ? prefix : LargeName.folder(row.want().ino()));
        }));
        hasSearchedPacks |= inPacks;
        join.list(folders);
        join.forEachObject(prefix, (object, _, others) -> {
            for (CopyLocation copy : Objects.requireNonNullElse(others, List.<CopyLocation>of())) {
                CopyLocation named = inos.contains(copy.name().ino()) ? store.identify(object, copy) : null;
                if (named != null && !named.name().digest().isEmpty()) {
                    strays.add(Wants.key(copy.name().ino(), copy.name().version()) + named);
                }
            }
        });
    }

    private void passAgain() throws FsException, IOException {
        try (Rows again = waiting) {
            waiting = new Rows(join.wants);
            pass(again);
        }
    }

    private void fail(Row row, IOException why) throws FsException, IOException {
        if (isPacked(row) && !hasSearchedPacks) {
            waiting.add(row);
        } else {
            outcomes.failed(row, why);
        }
    }

    private void pass(Rows rows) throws FsException, IOException {
        orderedBytes = 0;
        rows.forEach(batch -> {
            Verification.requireRunning(context);
            Map<Row, CopyLocation> found = findInStore(batch);
            save(found, false);
            Map<Row, CopyLocation> written = new LinkedHashMap<>();
            List<Row> left = new ArrayList<>();
            for (Row row : batch) {
                Step step = found.containsKey(row) ? null : fromFile(row);
                if (step != null) {
                    take(row, step, written);
                } else if (!found.containsKey(row)) {
                    left.add(row);
                }
            }
            fromStores(left, written);
            save(written, true);
        });
        save(pack.finish(), true);
    }

    /** Returns the copies that the store has in another object, or by a record of its own. */
    private Map<Row, CopyLocation> findInStore(List<Row> batch) throws FsException, IOException {
        Map<Long, FileFacts> files = files(batch);
        Map<Row, Map<CopyLocation, Boolean>> candidates = new LinkedHashMap<>();
        Map<CopyLocation, Boolean> all = new LinkedHashMap<>();
        for (Row row : batch) {
            Map<CopyLocation, Boolean> twins =
                    twinsInStore(row, files.get(row.want().ino()));
            twins.forEach((at, isTwin) -> all.merge(at, isTwin, Boolean::logicalAnd));
            candidates.put(row, twins);
        }
        Map<CopyLocation, Checked> read =
                Checked.read(stores, store, all.keySet(), CopyAccess.EXACT, at -> !all.getOrDefault(at, false));
        Map<Row, CopyLocation> found = new LinkedHashMap<>();
        for (Map.Entry<Row, Map<CopyLocation, Boolean>> row : candidates.entrySet()) {
            String sum = row.getKey().record().sha256();
            for (Map.Entry<CopyLocation, Boolean> twin : row.getValue().entrySet()) {
                Checked copy = Objects.requireNonNull(read.get(twin.getKey()));
                boolean sound = copy.failure() == null
                        || (copy.failure() instanceof ColdObjectException
                                && store.tables().isIntact(twin.getKey()));
                if (sound && (twin.getValue() || (!sum.isEmpty() && sum.equals(copy.sha256())))) {
                    found.putIfAbsent(row.getKey(), twin.getKey());
                }
            }
        }
        return found;
    }

    /** Returns the files whose present contents are wanted, by their inode numbers. */
    private Map<Long, FileFacts> files(Collection<Row> rows) throws FsException {
        List<Long> inos = rows.stream()
                .filter(row -> row.want().isPresent())
                .map(row -> row.want().ino())
                .distinct()
                .toList();
        return volume.indexes().facts(inos, false, (_, _) -> {}).stream()
                .collect(Collectors.toMap(FileFacts::ino, file -> file));
    }

    /** Returns the copies in this store that may have the wanted contents, each with whether that is known. */
    private Map<CopyLocation, Boolean> twinsInStore(Row row, @Nullable FileFacts file) throws IOException {
        Map<CopyLocation, Boolean> twins = new LinkedHashMap<>();
        for (Want other : join.wants.of(row.want().ino(), row.record().version())) {
            CopyLocation at = other.isTwin(row.want()) ? join.locate(other) : null;
            if (at != null) {
                twins.put(at, true);
            }
        }
        // An agent may have copied the file since the job began.
        ArchiveRecord own = file == null ? null : ArchiveRecord.of(file, store);
        if (own != null && own.version() == row.record().version() && !own.equals(row.record())) {
            twins.putIfAbsent(own.location(), own.object().equals(row.record().object()));
        }
        // A killed prune leaves the same contents in several packs. The latest pack is used.
        String key = Wants.key(row.want().ino(), row.record().version());
        for (String line : strays.startingWith(key).reversed()) {
            CopyLocation at = CopyLocation.parse(line.substring(key.length()));
            twins.putIfAbsent(at, at.name().equals(row.record().object()));
        }
        if (isDamagedHere(row)) {
            twins.remove(row.at());
        }
        return twins;
    }

    /** Objects in two stores may have the same name, so the address alone does not show that. */
    private boolean isDamagedHere(Row row) throws IOException {
        return !row.failure().isEmpty() && row.at().equals(join.locate(row.want()));
    }

    /** A copy with another sum is of bytes that have decayed on disk, or the record is wrong. */
    private static boolean hasSum(Row row, String sha256) {
        return row.record().sha256().isEmpty()
                || sha256.isEmpty()
                || sha256.equals(row.record().sha256());
    }

    /** Copies a file that is online and unchanged. Returns null if it is not, or if its bytes have decayed on disk. */
    private @Nullable Step fromFile(Row row) throws FsException, IOException {
        if (!row.want().isPresent()) {
            return null;
        }
        ArchiveRecord record = row.record();
        try (VolumeFile file = volume.open(row.want().ino(), Volume.Access.READ_DEVICE)) {
            VolumeFile.State state = file.state();
            if (state.offline() > 0 || !record.covers(state)) {
                return null;
            }
            if (isPacked(row)) {
                PackWriter.Encoded small = copier.encode(row.want().ino(), file, state, true);
                return small != null && small.name().equals(record.object()) && hasSum(row, small.sha256())
                        ? new Step(small, null, null)
                        : null;
            }
            Copier.Copied copy = copier.copy(Copier.version(row.want().ino(), state), file, true, false);
            return copy != null && hasSum(row, copy.sha256()) ? readBack(copy.location()) : null;
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            return null;
        }
    }

    private boolean isPacked(Row row) {
        return store.isPacked() && row.record().size() <= PackWriter.FILE_BYTES;
    }

    private Step readBack(CopyLocation written) throws IOException {
        NewPack.readBack(stores, store, List.of(written));
        return new Step(null, written, null);
    }

    private void fromStores(List<Row> rows, Map<Row, CopyLocation> written) throws FsException, IOException {
        SequencedMap<Row, BatchReader.Item> items = new LinkedHashMap<>();
        for (Row row : rows) {
            List<Copy> sources = sources(row);
            if (sources.isEmpty()) {
                fail(row, new DamagedObjectException("no other store has a copy"));
            } else if (orderedBytes >= MAX_ORDERED_BYTES) {
                waiting.add(row);
            } else {
                items.put(row, new BatchReader.Item(sources, row.record().size()));
            }
        }
        try (BatchReader<Row, Step> reader = BatchReader.using(stores, CopyAccess.EARLIER, items, this::copy)) {
            for (Row row : items.keySet()) {
                take(row, reader.take(row), written);
            }
        }
    }

    private List<Copy> sources(Row row) throws IOException {
        Set<Copy> sources = new LinkedHashSet<>();
        for (Want other : join.wants.of(row.want().ino(), row.record().version())) {
            ArchiveStore from = stores.store(other.record().store());
            if (from != null && from.id() != store.id() && other.isTwin(row.want())) {
                sources.add(new Copy(from, other.record().location()));
            }
        }
        for (ArchiveStore from : withTables) {
            CopyLocation at = sources.stream().anyMatch(source -> source.store().equals(from))
                    ? null
                    : from.table().lookUp(row.record().object());
            if (at != null) {
                sources.add(new Copy(from, at));
            }
        }
        // The damaged copy may have the parts that are damaged in the others.
        if (!sources.isEmpty() && row.record().size() > ArchiveStore.PART_BYTES && isDamagedHere(row)) {
            sources.add(new Copy(store, row.at()));
        }
        return List.copyOf(sources);
    }

    /** Any thread may call it. A failure of the sources is wrapped, so that it is not taken for one of this store. */
    private Step copy(Row row, Read read) {
        try {
            CopyReader source;
            try {
                source = read.orThrow();
                source.requireLoaded();
                if (isPacked(row)) {
                    MemorySegment contents = source.readPart(0, MemorySegment.ofArray(new byte[(int) source.size()]));
                    PackWriter.Encoded small = PackWriter.encode(row.record().object(), contents);
                    return hasSum(row, small.sha256()) ? new Step(small, null, null) : otherSum();
                }
            } catch (IOException e) {
                throw new Copier.SourceException(e);
            }
            Copier.Copied copy =
                    copier.copy(row.want().ino(), source, row.record().mtime(), null);
            if (copy == null) {
                throw new InterruptedIOException("the process is ending");
            }
            return hasSum(row, copy.sha256()) ? readBack(copy.location()) : otherSum();
        } catch (IOException e) {
            return new Step(null, null, e);
        }
    }

    private static Step otherSum() {
        IOException why = new DamagedObjectException("the other copy does not have the SHA-256 of the record");
        return new Step(null, null, new Copier.SourceException(why));
    }

    private void take(Row row, Step step, Map<Row, CopyLocation> written) throws FsException, IOException {
        if (step.small != null) {
            pack.add(row, step.small);
            written.putAll(pack.isFull() ? pack.finish() : Map.of());
        } else if (step.written != null) {
            written.put(row, step.written);
        } else if (!(step.failure instanceof Copier.SourceException source)) {
            throw Objects.requireNonNull(step.failure);
        } else if (!(source.why() instanceof ColdObjectException cold)) {
            fail(row, source.why());
        } else {
            String why = cold instanceof UnloadedException unloaded ? outcomes.whyNotWait(unloaded) : "";
            if (why.isEmpty()) {
                waiting.add(row);
                orderedBytes += row.record().size();
            } else {
                outcomes.failed(row, new DamagedObjectException(why));
            }
        }
    }

    /** The records come first, because a copy with a row is not filled in again. */
    private void save(Map<Row, CopyLocation> copies, boolean written) throws FsException, IOException {
        if (copies.isEmpty()) {
            return;
        }
        // If this process has hung since it wrote the copies, prune may have removed them.
        store.check(Need.RECORD);
        Set<String> objects = new HashSet<>();
        for (CopyLocation at : written ? copies.values() : List.<CopyLocation>of()) {
            if (objects.add(at.object()) && store.storage().info(at.object()) == null) {
                throw new IOException(Storages.where(store.location(), at.object())
                        + " was removed before it got its records: repeat this");
            }
        }
        setRecords(copies);
        try (Table.Rows rows = new Table.Rows()) {
            for (Map.Entry<Row, CopyLocation> copy : copies.entrySet()) {
                rows.add(copy.getKey().record().object(), copy.getValue());
            }
            store.table().add(rows, context.nowSeconds());
        }
        for (Row row : copies.keySet()) {
            outcomes.filled(row, written);
        }
    }

    /** Gives each file that still has the wanted record one of this store, unless it has a later one. */
    private void setRecords(Map<Row, CopyLocation> copies) throws FsException {
        Map<Long, FileFacts> files = files(copies.keySet());
        Map<RecordChange, Row> changes = new LinkedHashMap<>();
        copies.forEach((row, at) -> Optional.ofNullable(
                        change(row, at, files.get(row.want().ino())))
                .ifPresent(change -> changes.put(change, row)));
        Set<Long> done = changes.isEmpty() ? Set.of() : volume.replaceRecords(List.copyOf(changes.keySet()));
        for (Row row : changes.values()) {
            if (!done.contains(row.want().ino())) {
                setRecord(row, Objects.requireNonNull(copies.get(row)));
            }
        }
    }

    private void setRecord(Row row, CopyLocation at) throws FsException {
        long ino = row.want().ino();
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                RecordChange change = change(row, at, files(List.of(row)).get(ino));
                if (change == null || file.replaceRecord(change)) {
                    return;
                }
            }
            throw new FsException(
                    Errno.EAGAIN, "cannot set the record of " + volume.name(ino), new Advice("repeat this command"));
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                throw e;
            }
        }
    }

    /** Returns null if the file needs no record of this copy. */
    private @Nullable RecordChange change(Row row, CopyLocation at, @Nullable FileFacts file) {
        if (file == null
                || !row.want().isPresent()
                || ArchiveRecord.all(file).stream()
                        .noneMatch(record -> record.object().equals(row.record().object()))) {
            return null;
        }
        ArchiveRecord own = ArchiveRecord.of(file, store);
        if (own != null
                && (own.location().equals(at)
                        || Long.compareUnsigned(own.version(), at.name().version()) > 0)) {
            return null;
        }
        // A file whose online blocks are being changed still needs the record for its offline blocks.
        return row.record()
                .copiedTo(store, at, context.nowSeconds())
                .replacing(file.attribute(store.recordName()), store, RecordChange.ANY_VERSION);
    }

    @Override
    public void close() throws IOException {
        try (pack;
                strays) {
            waiting.close();
        }
    }
}
