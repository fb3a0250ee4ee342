package org.scoutfs.archive.verify;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.movers.Job;
import org.scoutfs.archive.movers.SharedQueue;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.KnownStore;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.FileRun;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.VerifyRound;
import org.scoutfs.archive.transfer.Ahead;
import org.scoutfs.archive.transfer.ListAhead;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Verifies one store. It reads back the copies of the volume's files, the catalog, and the copies that only earlier
 * states need, and compares their checksums. Records that lack their SHA-256 get it. Copies on tape are only compared
 * with the indexes. Not thread-safe.
 */
public final class Verifier {
    /** The number of files that are verified together; about as many as a pack holds. */
    private static final int BATCH = 16_384;

    private static final int MAX_REPAIRS = 3;
    private static final int MAX_REPORTED = 100_000;

    private final Volume volume;
    private final ArchiveStore store;
    private final StoreSet stores;
    private final Sources sources;
    private final FileStatuses statuses;
    private final boolean needsDrives;
    private final HostClock clock;
    private final AgentLog log;
    private final @Nullable Repairer repairer;
    private final Options options;
    private final FileRun run;
    private final SoundCopies sound;
    private final ObjectSearch search;
    private final TableRenewal tables;
    private final NoteKeeper notes;
    private final EarlierVerifier earlier;
    private final ListRebuilder moves;
    private final PresentCopies present;
    private final SharedQueue<CurrentCopy> queue;

    /**
     * The files that a repair verifies again after it has searched all packs for their copies; null during that second
     * pass.
     */
    private @Nullable InodeSet notFound = new InodeSet();

    /** The files for which the store has damage notes. */
    private final Set<Long> noted;

    /** The files that have a mark of damage. Their notes may be gone, or may never have been written. */
    private final InodeSet marked = new InodeSet();

    /** The files that wait to be verified in the next batch. */
    private final List<Long> added = new ArrayList<>();

    /** The files whose copies a search has reported as damaged. They are neither read nor counted again. */
    private final Set<Long> reported = new HashSet<>();

    /** The damage that a search has just found for the current file, so that the store need not be asked again. */
    private ObjectSearch.@Nullable Lost<CurrentCopy> lost;

    /** The result of reading the current file's copy ahead of time; null if it was not read ahead. */
    private PresentCopies.@Nullable Read readEarly;

    private boolean waiting;

    /** The round that {@link #verifyAll} has begun, and that {@link #finish} completes; null if there is none. */
    private @Nullable VerifyRound round;

    private long unarchived;
    private long excluded;
    private long repaired;
    private long contradictions;
    private int damagedStates;

    /**
     * What is done besides reading.
     *
     * @param repair whether damaged copies are replaced
     * @param restoreCold if false, cold copies are only compared by length and checksum
     */
    record Options(boolean repair, boolean restoreCold) {}

    /** @param repair whether damaged copies are replaced, from any store of the context */
    public Verifier(ArchiveContext context, ArchiveStore store, boolean repair) throws FsException, IOException {
        this(context, store, new Options(repair, true));
    }

    Verifier(ArchiveContext context, ArchiveStore store, Options options) throws FsException, IOException {
        Staging staging = new Staging(context);
        this.volume = context.volume();
        this.store = store;
        this.stores = context.stores();
        this.sources = staging.sources();
        this.statuses = staging.files();
        this.clock = context.clock();
        this.log = context.log();
        this.needsDrives = store.layout().needsDrives();
        this.options = needsDrives ? new Options(options.repair, false) : options;
        this.repairer = options.repair ? new Repairer(staging) : null;
        this.run = new FileRun(volume, clock, log, this::verifyNow);
        this.sound = new SoundCopies(volume, store, clock, log);
        this.search = new ObjectSearch(store);
        this.tables = new TableRenewal(store, log, options.repair, Ownership.isOwner(volume, store));
        this.notes = new NoteKeeper(volume, store);
        this.earlier = new EarlierVerifier(context, store, options, tables, notes);
        this.moves = new ListRebuilder(store, log);
        this.noted = Ownership.isOwner(volume, store) ? store.damage().inos() : Set.of();
        this.present = new PresentCopies(store, sound, tables, this::hadDamage, this.options.restoreCold);
        this.queue = new SharedQueue<>(
                context,
                new Job(Job.Kind.VERIFY, store.id()),
                new BatchReads.Items(BatchReads.isShared(stores, store), this::hadDamage));
    }

    private boolean hadDamage(long ino) {
        return noted.contains(ino) || marked.contains(ino);
    }

    /**
     * Verifies the catalog, and all files of the volume in the order of their changes. {@link #finish} then verifies
     * the copies that only earlier states need, and saves the round for {@code status}.
     */
    public void verifyAll() throws FsException, IOException, InterruptedException {
        round = new VerifyRound(clock.wallTime().seconds(), 0);
        verifyCatalog(true);
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            for (long ino : inos) {
                add(ino);
            }
        }
        verifyAdded();
    }

    EarlierVerifier earlier() {
        return earlier;
    }

    /** Checks what all notes report that are not about present copies, and removes those that no longer hold. */
    void checkOtherNotes() throws FsException, IOException, InterruptedException {
        checkNotes(notes.toCheck(noted), false);
    }

    /** @param earlierAreRead whether the copies of earlier states have just been read */
    private void checkNotes(Map<Long, DamageNotes.Note> checked, boolean earlierAreRead)
            throws FsException, IOException, InterruptedException {
        InodeSet inos = notes.takeSound();
        for (long ino : checked.keySet()) {
            boolean _ = inos.add(ino);
        }
        if (inos.next(0) == 0) {
            return;
        }
        CurrentCopy.of(facts(List.copyOf(checked.keySet())), store).values().forEach(this::compareWithFirstCopy);
        if (!earlierAreRead) {
            earlier.verifyOf(inos::contains);
        }
        for (DamageNotes.Note note : checked.values()) {
            if (earlier.hasReadAllOf(note.ino())) {
                tryToWrite(() -> notes.remove(note));
            }
        }
        if (earlier.hasReadAll()) {
            notes.removeStandIn(false);
        }
    }

    /** @param readsAll if false, only the latest state is read */
    void verifyCatalog(boolean readsAll) throws FsException, IOException {
        CatalogVerifier catalog = new CatalogVerifier(store, clock, log, options.repair);
        damagedStates = catalog.verify(volume, readsAll);
        if (!catalog.isLatestLost() && noted.contains(DamageNotes.CATALOG)) {
            tryToWrite(() -> store.damage().remove(DamageNotes.CATALOG));
        }
    }

    @FunctionalInterface
    private interface Write {
        void run() throws FsException, IOException;
    }

    /**
     * Writes a result into the store. A failure of the store is only logged, so that a read-only store can be verified.
     */
    private void tryToWrite(Write write) throws FsException {
        try {
            write.run();
        } catch (IOException e) {
            log.problem("cannot save the result of the verification in " + store.location() + ": " + Reason.of(e));
        }
    }

    /**
     * Verifies the copy that a file would be staged from. For a cold copy it only orders the restore, and
     * {@link #finish} reads it. {@link #finish} also repairs a copy whose pack is gone.
     */
    public void verify(long ino) throws FsException, IOException, InterruptedException {
        verifyAlone(ino);
        checkNotes(notes.toCheck(Set.of()), false);
    }

    private void verifyAlone(long ino) throws FsException, IOException, InterruptedException {
        run.run(ino, null);
        if (run.isFull()) {
            writeTimes();
            run.awaitCold();
        }
    }

    /**
     * Queues a file to be verified like {@link #verify(long)}, but in a batch with others, at the latest in
     * {@link #finish}.
     */
    public void add(long ino) throws FsException, IOException, InterruptedException {
        added.add(ino);
        if (added.size() >= BATCH) {
            verifyAdded();
        }
    }

    /** Verifies the files that were {@linkplain #add added}. For cold copies it only orders the restore. */
    public void verifyAdded() throws FsException, IOException, InterruptedException {
        List<Long> inos = List.copyOf(added);
        added.clear();
        verify(inos, CurrentCopy.of(facts(inos), store));
    }

    /**
     * Returns the facts of files. A damaged file is skipped here, and reported when it is verified by itself. The files
     * that have a mark of damage are remembered.
     */
    List<FileFacts> facts(List<Long> inos) throws FsException, IOException {
        List<FileFacts> files = volume.indexes().facts(inos, false, (_, _) -> {});
        for (FileFacts file : files) {
            if (DamagedCopies.hasMark(file, store)) {
                boolean _ = marked.add(file.ino());
            }
        }
        return files;
    }

    /**
     * Verifies files. Neighbours in a pack are read together. All other files, and those that show any fault, are read
     * one by one.
     *
     * @param current the current copies of these files; may contain others, too
     */
    void verify(List<Long> inos, Map<Long, CurrentCopy> current) throws FsException, IOException, InterruptedException {
        List<CurrentCopy> copies = inos.stream()
                .filter(ino -> !reported.contains(ino))
                .map(current::get)
                .filter(Objects::nonNull)
                .toList();
        copies.forEach(this::compareWithFirstCopy);
        Set<Long> done = new HashSet<>();
        if (!options.restoreCold) {
            ObjectSearch.Found<CurrentCopy> found = report(search.find(copies, CurrentCopy::place));
            found.lost().forEach(one -> done.add(one.copy().ino()));
            for (ObjectSearch.Lost<CurrentCopy> one : found.rewritten()) {
                tables.countUnverified(one.why());
                done.add(one.copy().ino());
            }
            for (CurrentCopy copy : found.cold()) {
                if (hadDamage(copy.ino()) || present.isSuspect(copy.place())) {
                    continue;
                }
                sound.countCompared(copy.place());
                sound.compareGivenSum(copy.file().attribute(FileFacts.GIVEN_SUM), copy.record());
                done.add(copy.ino());
            }
            copies = found.warm();
        }
        List<CurrentCopy> unread =
                copies.stream().filter(copy -> done.add(copy.ino())).toList();
        queue.runAll(unread, own -> read(own, current), this::noteReadElsewhere);
        verifyEach(inos.stream().filter(ino -> !done.contains(ino)).toList(), List.of());
    }

    /**
     * Reports a copy whose sum differs from that of an older copy of its version. Such a copy was made of bytes that
     * had decayed on disk.
     */
    private void compareWithFirstCopy(CurrentCopy copy) {
        ArchiveRecord own = copy.record();
        ArchiveRecord.copies(copy.file()).stream()
                .filter(other -> own.contradicts(other) && other.archivedSeconds() <= own.archivedSeconds())
                .findFirst()
                .ifPresent(first -> {
                    contradictions++;
                    String text = volume.name(copy.ino()) + ": its copy in " + store.location() + " has the SHA-256 "
                            + own.sha256() + ", but the first copy of that version, in " + stores.shown(first.store())
                            + ", has " + first.sha256()
                            + "; get the file from that store with 'scoutfs archive restore --path', and replace it";
                    log.problem(text);
                    notes.add(new DamageNotes.Note(copy.ino(), DamagedCopies.NO_PLACE, text));
                });
    }

    /** Returns how many hosts read copies for this verification, as far as is known. */
    int hosts() {
        return queue.hosts();
    }

    private void noteReadElsewhere(List<CurrentCopy> copies) throws FsException, IOException, InterruptedException {
        for (CurrentCopy copy : copies) {
            if (options.repair && tables.isStale(copy.place())) {
                verify(copy.ino());
                continue;
            }
            if (copy.place().isInPack()) {
                tables.afterReadInPack(copy.place());
            }
            sound.countRead(copy.place(), copy.record().size(), copy.record().size());
            sound.compareGivenSum(copy.file().attribute(FileFacts.GIVEN_SUM), copy.record());
        }
        sound.showProgress(0);
    }

    private void read(List<CurrentCopy> copies, Map<Long, CurrentCopy> current)
            throws FsException, IOException, InterruptedException {
        Set<Long> done = new HashSet<>();
        List<SmallObjects> groups = SmallObjects.group(
                copies.stream().map(CurrentCopy::place).distinct().toList());
        try (Ahead<List<SmallObjects.Contents>> ahead =
                new Ahead<>(link(), new ListAhead<>(groups, SmallObjects::bytes, group -> group.read(store)))) {
            for (int i = 0; i < groups.size(); i++) {
                List<SmallObjects.Contents> read = ahead.take(i);
                checkGroup(groups.get(i), read == null ? groups.get(i).read(store) : read, current, done);
            }
        }
        verifyEach(
                copies.stream()
                        .map(CurrentCopy::ino)
                        .filter(ino -> !done.contains(ino))
                        .toList(),
                copies);
    }

    private StoreLink link() {
        return needsDrives ? StoreLink.serial() : store.links().down();
    }

    /**
     * Verifies files one by one.
     *
     * @param copies the copies that may be read ahead
     */
    private void verifyEach(List<Long> inos, List<CurrentCopy> copies)
            throws FsException, IOException, InterruptedException {
        Map<Long, CurrentCopy> early = new HashMap<>();
        copies.stream()
                .filter(copy -> !copy.record().sha256().isEmpty() && !SmallObjects.isGrouped(copy.place()))
                .forEach(copy -> early.put(copy.ino(), copy));
        ListAhead<Long, Optional<PresentCopies.Read>> steps = new ListAhead<>(
                inos,
                ino -> early.containsKey(ino) ? early.get(ino).record().size() : 0,
                ino -> PresentCopies.readEarly(store, tables, Objects.requireNonNull(early.get(ino))));
        try (Ahead<Optional<PresentCopies.Read>> ahead = new Ahead<>(link(), steps)) {
            for (int i = 0; i < inos.size(); i++) {
                Optional<PresentCopies.Read> read = ahead.take(i);
                readEarly = read == null ? null : read.orElse(null);
                if (!reported.contains(inos.get(i))) {
                    verifyAlone(inos.get(i));
                }
            }
        } finally {
            readEarly = null;
        }
    }

    private void checkGroup(
            SmallObjects group, List<SmallObjects.Contents> read, Map<Long, CurrentCopy> current, Set<Long> done)
            throws FsException, IOException {
        List<ArchiveRecord> completed = new ArrayList<>();
        tables.afterGroupRead(group, read);
        for (SmallObjects.Contents contents : read) {
            CurrentCopy copy = Objects.requireNonNull(
                    current.get(contents.location().name().ino()));
            ArchiveRecord record = copy.record();
            String sum = ContentsSum.of(MemorySegment.ofArray(contents.bytes()));
            if (record.sha256().isEmpty() || record.sha256().equals(sum)) {
                ArchiveRecord complete = record.withSums(sum, record.earlierSum());
                if (record.sha256().isEmpty()) {
                    completed.add(complete);
                }
                sound.countRead(copy.place(), contents.bytes().length, contents.bytes().length);
                sound.compareGivenSum(copy.file().attribute(FileFacts.GIVEN_SUM), complete);
                markSound(copy.ino());
                done.add(copy.ino());
            }
        }
        sound.addSums(completed);
        sound.showProgress(0);
    }

    /**
     * Finds the copies whose damage shows without reading them, reports them, and repairs them if a repair was
     * requested.
     */
    ObjectSearch.Found<CurrentCopy> searchListings(Collection<CurrentCopy> copies)
            throws FsException, IOException, InterruptedException {
        return report(search.findInListings(copies, CurrentCopy::place));
    }

    private ObjectSearch.Found<CurrentCopy> report(ObjectSearch.Found<CurrentCopy> found)
            throws FsException, IOException, InterruptedException {
        for (ObjectSearch.Lost<CurrentCopy> one : found.lost()) {
            long ino = one.copy().ino();
            long before = run.failed();
            lost = one;
            run.run(ino, null);
            lost = null;
            if (run.failed() > before && reported.size() < MAX_REPORTED) {
                reported.add(ino);
            }
        }
        if (run.isFull()) {
            run.awaitCold();
        }
        return found;
    }

    /**
     * Returns the files whose copies are cold, and will be checked only by length and checksum instead of being read.
     */
    Set<Long> unread(Collection<CurrentCopy> copies) throws IOException {
        return options.restoreCold
                ? Set.of()
                : search.find(copies, CurrentCopy::place)
                        .unread()
                        .map(CurrentCopy::ino)
                        .collect(Collectors.toSet());
    }

    /** Returns whether a search has counted the copy of a file as damaged. */
    boolean isReported(long ino) {
        return reported.contains(ino);
    }

    /**
     * Verifies the files that are still queued, waits for the cold copies and verifies them, and saves the verification
     * times.
     */
    public void finish() throws FsException, IOException, InterruptedException {
        verifyAdded();
        writeTimes();
        run.awaitCold();
        verifyAfterPackSearch();
        waiting = false;
        writeTimes();
        VerifyRound all = round;
        round = null;
        if (all != null) {
            // This comes last, because after a repair only the earlier states refer to a file's old location.
            earlier.verifyAll();
            checkNotes(notes.toCheck(noted), true);
            if (noted.contains(DamageNotes.UNCHECKED) && earlier.hasReadAll()) {
                notes.removeStandIn(true);
            }
            if (Ownership.isOwner(volume, store)) {
                tryToWrite(() -> ScheduledVerification.saveCompleteRound(store, all.advance(all.next(), counts())));
            }
        } else {
            checkNotes(notes.toCheck(Set.of()), false);
        }
    }

    /**
     * Searches all packs for the copies whose own packs are gone, records where they are, and verifies their files
     * again. A file whose copy is still not found is repaired like any other.
     */
    private void verifyAfterPackSearch() throws FsException, IOException, InterruptedException {
        InodeSet inos = Objects.requireNonNull(notFound);
        notFound = null;
        try {
            moves.rebuild();
            for (long ino = inos.next(0); ino != 0; ino = ino == -1 ? 0 : inos.next(ino + 1)) {
                add(ino);
            }
            verifyAdded();
            run.awaitCold();
        } finally {
            notFound = new InodeSet();
        }
    }

    /** Postpones a file until {@link #finish} and returns true, if a repair may find its copy in another pack. */
    private boolean postponeForPackSearch(@Nullable ArchiveRecord record) throws IOException {
        InodeSet inos = notFound;
        if (repairer == null
                || inos == null
                || record == null
                || !moves.isGone(record.location().object())
                || !moves.addMoved(record)) {
            return false;
        }
        boolean _ = inos.add(record.object().ino());
        waiting = true;
        return true;
    }

    /**
     * Returns whether any file was postponed until {@link #finish}, because its copy is cold or must be searched for in
     * all packs.
     */
    boolean isWaiting() {
        return waiting;
    }

    void writeTimes() {
        sound.writeTimes();
    }

    private void verifyNow(long ino) throws FsException, IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                verifyOnce(ino);
                return;
            } catch (Repairer.ChangedException e) {
                if (attempt == MAX_REPAIRS) {
                    throw new DamagedObjectException("the file or its record keeps changing; verify it again");
                }
            }
        }
    }

    private void verifyOnce(long ino) throws FsException, IOException {
        // The file is opened as the archiver opens it, because a repair may copy it.
        try (VolumeFile file = volume.open(ino, Volume.Access.READ_DEVICE)) {
            VolumeFile.State state = file.state();
            if (!state.regular() || state.size() == 0) {
                return;
            }
            String text = file.record(store.recordName());
            ArchiveRecord record = ArchiveRecord.parseIfOwn(text, ino, store);
            boolean current = record != null && record.covers(state);
            if (state.offline() == 0 && !current) {
                if (isExcluded(ino)) {
                    excluded++;
                } else {
                    unarchived++;
                }
                return;
            }
            OfflineContents contents = sources.releasedContents(ino, file, state);
            boolean recorded = record != null && (record.version() == contents.version() || contents.grewSince(record));
            if (!recorded && isExcluded(ino) && isInUsableStore(ino)) {
                excluded++;
                return;
            }
            if (!recorded && isNameless(ino)) {
                return;
            }
            // A missing copy is no damage here: the agents have yet to copy released files to a new store, and copy
            // nothing to a retiring one.
            boolean copiesNow = repairer != null && !needsDrives && !stores.isRetiring(store);
            if (!recorded && !copiesNow && stores.settings().store(store.id()) != null && isInUsableStore(ino)) {
                unarchived++;
                return;
            }
            try {
                if (lost != null && lost.copy().record().equals(record)) {
                    throw lost.why();
                }
                CopyLocation location = sources.find(ino, file, contents, store);
                if (!present.readOrCompare(
                        file,
                        location,
                        record != null && record.location().equals(location) ? record : null,
                        current,
                        readEarly)) {
                    return;
                }
            } catch (ColdObjectException e) {
                throw e;
            } catch (RewrittenObjectException e) {
                tables.countUnverified(e);
                return;
            } catch (ObjectException e) {
                if (record != null && DamagedCopies.isReplaced(volume, store, record)) {
                    throw new Repairer.ChangedException();
                }
                if (postponeForPackSearch(record)) {
                    return;
                }
                if (record != null && Ownership.isOwner(volume, store)) {
                    DamagedCopies.note(volume, store, record, e);
                }
                repair(ino, file, state, text, e);
                notes.presentCopyIsSound(ino);
                return;
            }
            markSound(ino);
        } catch (ColdObjectException e) {
            waiting = true;
            throw e;
        }
    }

    private void markSound(long ino) throws FsException {
        if (hadDamage(ino)) {
            tryToWrite(() -> notes.presentCopyIsSound(ino));
        }
    }

    /**
     * Returns whether a file was removed but is still open in a program of this host, such as an NFS server. A new
     * store gets no copy of such a file.
     */
    private boolean isNameless(long ino) throws FsException {
        return volume.indexes()
                .facts(List.of(ino), false, VolumeIndexes.Failed.THROW)
                .isEmpty();
    }

    /** Returns whether a store that the volume still uses has the contents of a released file. */
    private boolean isInUsableStore(long ino) throws FsException, IOException {
        Set<Long> usable = stores.settings().ids(KnownStore.State::isUsable);
        stores.all().forEach(open -> usable.add(open.id()));
        return facts(List.of(ino)).stream()
                .flatMap(file -> FileStatus.seenByUser(file).offlineCopies().stream())
                .anyMatch(record -> usable.contains(record.store()));
    }

    /** Returns whether a rule excludes a file from this store. */
    private boolean isExcluded(long ino) throws FsException, IOException {
        // A new store's agent may not have marked the file yet, and a repair must not copy it meanwhile.
        return facts(List.of(ino)).stream().anyMatch(file -> Exclusion.isMarked(file, store.id()))
                || statuses.read(List.of(ino)).stream()
                        .anyMatch(file -> !file.rule().includes(store.id()));
    }

    private void repair(long ino, VolumeFile file, VolumeFile.State state, @Nullable String record, ObjectException why)
            throws IOException, FsException {
        if (needsDrives) {
            throw new DamagedObjectException(
                    why.getMessage() + "; copies on tape are made anew by 'scoutfs tape repack'");
        }
        if (repairer == null) {
            throw why;
        }
        try {
            repairer.repair(ino, file, state, store, record);
        } catch (ColdObjectException e) {
            throw e;
        } catch (ObjectException e) {
            VolumeFile.State now = file.state();
            if (now.version() != state.version() || now.offline() == 0 && state.offline() > 0) {
                // The records that the repair has read may be those of the file's next version.
                throw new Repairer.ChangedException();
            }
            throw new DamagedObjectException(why.getMessage() + "; not made anew: " + e.getMessage());
        }
        repaired++;
        log.plain(volume.name(ino) + ": " + why.getMessage() + "; made anew");
    }

    /** Returns the counts of the copies so far. The catalog is not included. */
    public VerifyRound.Counts counts() {
        return sound.counts(run.failed()).plus(earlier.counts());
    }

    /** Returns the number of damaged copies plus the number of damaged states of the catalog. */
    public long damaged() {
        return counts().damaged() + damagedStates + contradictions;
    }

    /** Returns whether copies were found damaged that a run with a repair would try to replace. */
    public boolean mayRepairHelp() {
        return repairer == null && !needsDrives && counts().damaged() > 0;
    }

    /** Returns the number of files that wait for an agent to copy them into the store. */
    public long unarchived() {
        return unarchived;
    }

    public String summary() {
        String compared = needsDrives ? "; on tape, compared with the indexes " : "; cold, compared by checksum ";
        VerifyRound.Counts counts = sound.counts(run.failed());
        return "verified " + counts.copies() + " objects, " + sound.sizeBytes() + " bytes; damaged or missing "
                + run.failed()
                + "; not archived at their present version " + unarchived
                + (repairer == null ? "" : "; made anew " + repaired)
                + (excluded == 0 ? "" : "; left out by a rule " + excluded)
                + (counts.cold() == 0 ? "" : compared + counts.cold())
                + (present.suspect() == 0 ? "" : ", on suspect cartridges " + present.suspect())
                + (counts.wrongSums() == 0 ? "" : "; with a wrong given sum " + counts.wrongSums())
                + (contradictions == 0 ? "" : "; different from their first copy " + contradictions)
                + (damagedStates == 0 ? "" : "; damaged states of the catalog " + damagedStates)
                + (tables.rewritten() == 0 ? "" : "; rewritten, not verified " + tables.rewritten())
                + earlier.summary();
    }
}
