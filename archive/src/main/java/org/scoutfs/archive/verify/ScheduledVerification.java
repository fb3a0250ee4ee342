package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Need;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.JobProgress;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.RewriteLimit;
import org.scoutfs.archive.store.VerifyPace;
import org.scoutfs.archive.store.VerifyRound;
import org.scoutfs.archive.store.VerifyRound.Counts;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.store.VerifyState.Part;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * One run of verification in one store, as started by a timer. It first searches the listings of the store for missing
 * objects, in the order of inode numbers. Then it reads copies until its budget is spent, in rounds through the index
 * of contents. Both positions are saved in the store after each step, or in a bucket as often as its
 * {@link RewriteLimit} allows, so a run may be killed at any time. After the files, the reading covers the copies that
 * only earlier states need. Once a week, a run also searches for those. Two simultaneous runs only duplicate work. Not
 * thread-safe.
 */
public final class ScheduledVerification {
    private static final int STEP_FILES = 4096;
    private static final long STEP_BYTES = 256L << 20;

    /**
     * The bytes per host in one step, if several hosts share the reading. They wait for each other at the end of each
     * step.
     */
    private static final long SHARED_STEP_BYTES = 4L << 30;

    private static final long DAY_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /** That search reads the whole catalog, so only each seventh daily run makes it. */
    private static final long EARLIER_SEARCH_SECONDS = 6 * DAY_SECONDS + DAY_SECONDS / 2;

    private final Volume volume;
    private final ArchiveStore store;
    private final HostClock clock;
    private final Options options;
    private final Verifier verifier;
    private final RewriteLimit limit;
    private final JobProgress progress;
    private final long beganSeconds;
    private VerifyState state;

    /**
     * The options of a run.
     *
     * @param budgetBytes how many bytes it may read
     * @param everySeconds the minimum time between the starts of two rounds of reading
     * @param maxAgeSeconds the value to store in {@link VerifyState}; null keeps the stored one
     * @param restoreCold if false, cold copies are only compared by length and checksum
     */
    public record Options(
            long budgetBytes, long everySeconds, @Nullable Long maxAgeSeconds, boolean restoreCold, boolean repair) {}

    /** @throws FsException if the store belongs to another volume or another history */
    public ScheduledVerification(ArchiveContext context, ArchiveStore store, Options options)
            throws FsException, IOException {
        this.volume = context.volume();
        Ownership.requireOwner(volume, List.of(store));
        String broken = History.whyBroken(volume, store);
        if (broken != null) {
            throw new FsException(
                    Errno.ESTALE,
                    "the store " + store.location() + " is not verified on schedule, since " + broken
                            + ". If this is the volume in use, start its archive agent first");
        }

        this.store = store;
        this.clock = context.clock();
        this.options = options;
        this.limit = new RewriteLimit(store, clock);
        this.progress = new JobProgress(context.log(), clock);
        this.verifier = new Verifier(context, store, new Verifier.Options(options.repair, options.restoreCold));
        this.beganSeconds = clock.wallTime().seconds();
        VerifyState saved = saved(store);
        long maxAge = options.maxAgeSeconds != null ? options.maxAgeSeconds : saved == null ? 0 : saved.maxAgeSeconds();
        this.state = saved == null || saved.firstSeconds() == 0 || saved.activeSeconds() == 0
                ? new VerifyState(store.historyId(), maxAge, beganSeconds, beganSeconds, Map.of())
                        .with(Part.READ, saved == null ? null : saved.round(Part.READ))
                : new VerifyState(
                        store.historyId(),
                        maxAge,
                        saved.firstSeconds(),
                        saved.activeSeconds(),
                        saved.rounds(),
                        saved.pace());
        // The timer runs it each day, unless the last run shows that it runs more often.
        VerifyRound last = state.round(Part.RUN);
        long period = last == null ? DAY_SECONDS : Math.clamp(beganSeconds - last.beganSeconds(), 1, DAY_SECONDS);
        state = state.with(state.pace().withBudget(options.budgetBytes, period));
    }

    /**
     * Returns the saved verification state of a store; null if there was no run yet. If the history has changed, its
     * rounds start over.
     */
    public static @Nullable VerifyState saved(ArchiveStore store) throws IOException {
        VerifyState saved = VerifyState.read(store.storage());
        if (saved == null || saved.history().equals(store.historyId())) {
            return saved;
        }
        VerifyRound complete = saved.round(Part.READ);
        long since = complete == null ? saved.firstSeconds() : complete.beganSeconds();
        return new VerifyState(saved.history(), saved.maxAgeSeconds(), since, saved.activeSeconds(), Map.of())
                .with(Part.RUN, saved.round(Part.RUN));
    }

    /** Saves a pass over all copies that was made without a budget. It takes the place of the current round. */
    static void saveCompleteRound(ArchiveStore store, VerifyRound round) throws IOException {
        VerifyState old = Objects.requireNonNullElse(saved(store), new VerifyState("", 0, 0, 0, Map.of()));
        VerifyPace pace =
                VerifyPace.NONE.withBudget(old.pace().budgetBytes(), old.pace().periodSeconds());
        new VerifyState(
                        store.historyId(),
                        old.maxAgeSeconds(),
                        old.firstSeconds(),
                        old.activeSeconds(),
                        old.rounds(),
                        pace)
                .with(Part.READ, round)
                .with(Part.READING, null)
                .with(Part.EARLIER, null)
                .write(store.storage());
    }

    /**
     * Searches and reads within the limits of one run.
     *
     * @return true if nothing was found damaged or missing
     */
    public boolean run() throws FsException, IOException, InterruptedException {
        searchMissing();
        boolean complete = isDue() && read();
        verifier.finish();
        if (!complete) {
            searchEarlierIfDue();
        }
        verifier.checkOtherNotes();
        state = state.activeAt(clock.wallTime().seconds());
        save();
        verifier.verifyCatalog(complete || verifier.earlier().lacksStates());
        return verifier.damaged() == 0;
    }

    public String summary() {
        return verifier.summary()
                + (state.round(Part.READING) == null ? "; the round is complete" : "; the next run goes on");
    }

    private VerifyRound resume(Part part) throws FsException {
        VerifyRound round = state.round(part);
        return round == null ? new VerifyRound(clock.wallTime().seconds(), volume.stableSeq()) : round;
    }

    /**
     * Returns the next files to check in a round (one pass over all files), as entries of the index of changed files;
     * empty at the round's end.
     */
    private List<SeqEntry> next(VerifyRound round) throws FsException {
        return volume.changed(round.next(), STEP_FILES).stream()
                .filter(entry -> entry.seq() <= round.lastSeq())
                .toList();
    }

    private static List<Long> inos(List<SeqEntry> entries) {
        return entries.stream().map(SeqEntry::ino).toList();
    }

    private static SeqEntry after(List<SeqEntry> entries) {
        return ChangeIndex.after(entries.getLast().seq(), entries.getLast().ino());
    }

    private void searchMissing() throws FsException, IOException, InterruptedException {
        VerifyRound round = resume(Part.SEARCH);
        if (round.next().seq() != 0) {
            // A stored position with a seq belongs to a search in the order of changes, which begins again.
            round = new VerifyRound(clock.wallTime().seconds(), volume.stableSeq());
        }
        InodeSet files = new InodeSet();
        long all = 0;
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START, STEP_FILES);
        long lastSeq = volume.stableSeq();
        for (List<SeqEntry> entries = index.next();
                !entries.isEmpty() && entries.getFirst().seq() <= lastSeq;
                entries = index.next()) {
            for (SeqEntry entry : entries) {
                all += entry.ino() >= round.next().ino() && files.add(entry.ino()) ? 1 : 0;
            }
        }
        long done = 0;
        for (List<Long> inos = files.list(0, STEP_FILES);
                !inos.isEmpty();
                inos = files.list(inos.getLast() + 1, STEP_FILES)) {
            progress.at("files searched for missing objects", done, all);
            round = round.advance(new SeqEntry(0, inos.getLast() + 1), search(inos));
            state = state.with(Part.SEARCH, round);
            saveIfAllowed();
            done += inos.size();
        }
        state = state.with(Part.SEARCH, null).with(Part.SEARCHED, round);
        saveIfAllowed();
    }

    /** Searches for the copies that only earlier states need. If some are missing, the next run searches again. */
    private void searchEarlierIfDue() throws FsException, IOException, InterruptedException {
        VerifyRound last = state.round(Part.SEARCHED_EARLIER);
        if (last != null && Math.abs(beganSeconds - last.beganSeconds()) < EARLIER_SEARCH_SECONDS) {
            return;
        }
        EarlierVerifier earlier = verifier.earlier();
        Counts before = earlier.counts();
        earlier.searchMissing();
        VerifyRound searched = Objects.requireNonNull(state.round(Part.SEARCHED));
        Counts missing = new Counts(0, 0, 0, earlier.counts().minus(before).damaged(), 0);
        state = state.with(Part.SEARCHED, searched.advance(searched.next(), missing))
                .with(Part.SEARCHED_EARLIER, earlier.counts().damaged() == 0 ? new VerifyRound(beganSeconds, 0) : null);
    }

    /** Returns what the search has found, with the bytes that reading these copies would take of the budget. */
    private Counts search(List<Long> inos) throws FsException, IOException, InterruptedException {
        long damaged = verifier.damaged();
        ObjectSearch.Found<CurrentCopy> found = verifier.searchListings(
                CurrentCopy.of(verifier.facts(inos), store).values());
        ReadBudget cost = new ReadBudget(Long.MAX_VALUE);
        found.warm().forEach(copy -> cost.tryCharge(copy.file(), copy, false));
        found.cold()
                .forEach(copy -> cost.tryCharge(
                        copy.file(),
                        copy,
                        !options.restoreCold || store.layout().needsDrives()));
        return new Counts(found.warm().size(), cost.spentBytes(), found.cold().size(), verifier.damaged() - damaged, 0);
    }

    /**
     * Returns whether this run should read copies. It also should if the last round seems to have begun in the future,
     * because the clock was wrong then or is wrong now.
     */
    private boolean isDue() {
        VerifyRound last = state.round(Part.READ);
        return last == null
                || state.round(Part.READING) != null
                || beganSeconds < last.beganSeconds()
                || beganSeconds - last.beganSeconds() >= options.everySeconds;
    }

    /**
     * Reads copies until the budget is spent.
     *
     * @return whether the round is complete
     */
    private boolean read() throws FsException, IOException, InterruptedException {
        ReadBudget budget = new ReadBudget(options.budgetBytes);
        state = state.with(Part.READING, resume(Part.READING));
        state = state.with(state.pace()
                .withStep(new VerifyPace.Step(
                        reading().next().seq(), clock.wallTime().seconds())));
        List<SeqEntry> entries = next(reading());
        while (!entries.isEmpty() && read(entries, budget)) {
            entries = next(reading());
        }
        Counts before = verifier.counts();
        verifier.finish();
        addFoundSince(before);
        if (!entries.isEmpty() || !readEarlier(budget)) {
            return false;
        }
        state = state.with(Part.READ, reading())
                .with(Part.READING, null)
                .with(Part.EARLIER, null)
                .with(state.pace().afterRound());
        return true;
    }

    private void addFoundSince(Counts before) {
        state = state.with(
                Part.READING,
                reading().advance(reading().next(), verifier.counts().minus(before)));
    }

    /**
     * Continues with the copies that only earlier states need. Returns false if the budget ran out before the last one.
     */
    private boolean readEarlier(ReadBudget budget) throws FsException, IOException, InterruptedException {
        EarlierVerifier earlier = verifier.earlier();
        boolean complete = true;
        try (Inventory inventory = new Inventory(EarlierBatches.ORDER)) {
            earlier.list(inventory);
            EarlierBatches copies = new EarlierBatches(inventory, earlierRound().next());
            for (List<Need> step = copies.next(); complete && !step.isEmpty(); step = copies.next()) {
                int count = affordable(step, earlier, budget);
                complete = count == step.size();
                if (count > 0) {
                    stepEarlier(step.subList(0, count));
                }
            }
        }
        Counts before = verifier.counts();
        earlier.finish();
        addFoundSince(before);
        return complete;
    }

    /**
     * Returns how far the reading has got among the copies that only earlier states need. A saved position is valid
     * only for the round (the pass over all copies) in which it was saved.
     */
    private VerifyRound earlierRound() {
        VerifyRound saved = state.round(Part.EARLIER);
        return saved != null && saved.beganSeconds() == reading().beganSeconds()
                ? saved
                : new VerifyRound(reading().beganSeconds(), 0);
    }

    /**
     * Returns how many copies from the start of the list the budget covers. A run cannot stop between two copies with
     * the same position.
     */
    private static int affordable(List<Need> step, EarlierVerifier earlier, ReadBudget budget) throws IOException {
        Set<Need> unread = new HashSet<>();
        for (int i = 0, asked = 0; i < step.size(); i++) {
            if (i == asked) {
                asked = askedNext(i, step.size());
                unread.addAll(earlier.unread(step.subList(i, asked)));
            }
            Need copy = step.get(i);
            if (!budget.tryCharge(copy, unread.contains(copy))
                    && (i == 0 || !EarlierBatches.position(copy).equals(EarlierBatches.position(step.get(i - 1))))) {
                return i;
            }
        }
        return step.size();
    }

    /**
     * Returns up to which index the store is asked which copies are cold. A listing does not show that for all storage
     * classes, and the budget may end soon.
     */
    private static int askedNext(int asked, int all) {
        return Math.min(all, 2 * asked + 1);
    }

    private void stepEarlier(List<Need> copies) throws IOException {
        Counts before = verifier.counts();
        verifier.earlier().verify(copies);
        addFoundSince(before);
        SeqEntry last = EarlierBatches.position(copies.getLast());
        state = state.with(Part.EARLIER, earlierRound().advance(new SeqEntry(last.seq(), last.ino() + 1), Counts.NONE));
        if (!verifier.earlier().isWaiting()) {
            state = state.activeAt(clock.wallTime().seconds());
            saveIfAllowed();
        }
    }

    private VerifyRound reading() {
        return Objects.requireNonNull(state.round(Part.READING));
    }

    /**
     * Verifies the files of some index entries.
     *
     * @return false if the budget ran out before the last one
     */
    private boolean read(List<SeqEntry> entries, ReadBudget budget)
            throws FsException, IOException, InterruptedException {
        List<FileFacts> facts = verifier.facts(inos(entries));
        Map<Long, FileFacts> files = new HashMap<>();
        facts.stream().filter(file -> !isLeftOut(file)).forEach(file -> files.put(file.ino(), file));
        Map<Long, CurrentCopy> copies = CurrentCopy.of(facts, store);
        Set<Long> cold = new HashSet<>();
        for (int first = 0, end = 0, asked = 0; first < entries.size(); first = end) {
            long spent = budget.spentBytes();
            long stepBytes = verifier.hosts() == 1 ? STEP_BYTES : verifier.hosts() * SHARED_STEP_BYTES;
            for (; end < entries.size() && budget.spentBytes() - spent < stepBytes; end++) {
                if (end == asked) {
                    asked = askedNext(end, entries.size());
                    cold.addAll(verifier.unread(inos(entries.subList(end, asked)).stream()
                            .map(copies::get)
                            .filter(Objects::nonNull)
                            .toList()));
                }
                long ino = entries.get(end).ino();
                if (!budget.tryCharge(
                        verifier.isReported(ino) ? null : files.get(ino), copies.get(ino), cold.contains(ino))) {
                    break;
                }
            }
            if (end == first) {
                return false;
            }
            step(entries.subList(first, end), copies, first > 0);
        }
        return true;
    }

    private boolean isLeftOut(FileFacts file) {
        return Exclusion.isMarked(file, store.id()) && ArchiveRecord.of(file, store) == null;
    }

    /**
     * Verifies one batch of files, and advances the position of the reading past them.
     *
     * @param stale whether the copies must be looked up again, because an earlier batch may have taken hours
     */
    private void step(List<SeqEntry> entries, Map<Long, CurrentCopy> copies, boolean stale)
            throws FsException, IOException, InterruptedException {
        List<Long> inos = inos(entries);
        Counts before = verifier.counts();
        Counts reported =
                new Counts(0, 0, 0, inos.stream().filter(verifier::isReported).count(), 0);
        verifier.verify(inos, stale ? CurrentCopy.of(verifier.facts(inos), store) : copies);
        Counts found = verifier.counts().minus(before);
        state = state.with(Part.READING, reading().advance(after(entries), found.plus(reported)));
        // Copies that wait for a restore are read at the end. Until then, the saved position stays before them.
        if (!verifier.isWaiting()) {
            state = state.activeAt(clock.wallTime().seconds());
            saveIfAllowed();
        }
    }

    private void saveIfAllowed() throws IOException {
        if (limit.allows(false)) {
            save();
        }
    }

    private void save() throws IOException {
        verifier.writeTimes();
        state = state.with(Part.RUN, new VerifyRound(beganSeconds, 0, ChangeIndex.START, verifier.counts()));
        state.write(store.storage());
        limit.countWrite();
    }
}
