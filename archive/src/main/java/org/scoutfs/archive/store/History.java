package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;
import org.scoutfs.format.RepairMark;
import org.scoutfs.host.Host;

/**
 * Ties what a store knows about a volume to one history of that volume. Seqs, inode numbers and data versions repeat
 * when a volume goes back to a snapshot, so they cannot reveal that. A random token does: the volume gets a new token
 * durably, then the store gets it too, together with the position. A volume that lacks the store's token lacks changes
 * that the store has seen. Then a new history begins: all files are checked, and the catalog starts with a complete
 * state.
 *
 * <p>Setting a token locks the root directory for all hosts, so it is {@linkplain #confirm renewed} only before each
 * state, or else every 90 seconds, and not with each position. An agent that takes over continues from the position of
 * the last token.
 *
 * <p>The store may go back too, for example after a failover to a replica. A token says when it was made. So each agent
 * that starts checks the records that were set after the store's token, and an agent that finds an earlier token or
 * position than it has written starts again.
 *
 * <p>Only the agent that holds the store's lock creates an instance. Thread-safe.
 */
public final class History {
    /**
     * The prefix of the root directory's attribute that holds the latest tokens for a store: random values that tie the
     * store to this history of the volume. The store's id follows the prefix.
     */
    private static final String TOKENS = CatalogKeeper.ROOT_MARKS + "history.";

    /**
     * How many of its latest history tokens the volume keeps; the store must have one of them. One is not enough: an
     * agent may die between writing the volume and the store, and two agents may both believe that they hold the lock.
     */
    private static final int KEPT_TOKENS = 4;

    /** It is longer than the usual time between two states, each of which renews the token too. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(90);

    /** The largest assumed difference between the clocks of the hosts that set records. */
    private static final long SKEW_SECONDS = 300;

    /**
     * If the records of more files than this were dropped because their copies are missing, the whole index of changes
     * is read again instead of listing each file for a retry.
     */
    private static final int MAX_DROPPED = 10_000;

    /**
     * The form of the token that volume and store share to prove a common history: random number, seq and time. A token
     * may also be the random number alone.
     */
    private static final Pattern TOKEN = Pattern.compile("\\p{XDigit}{16}\\.(\\d{1,18})\\.(\\d{1,18})");

    private final Volume volume;
    private final ArchiveStore store;
    private final Host host;
    private final ReentrantLock lock = new ReentrantLock();

    /**
     * The history that this agent last wrote to the store; null before {@link #begin}, and once it is no longer this
     * agent's. Changed under the lock.
     */
    private volatile @Nullable StoreHistory confirmed;

    private volatile StorePosition position = StorePosition.START;
    private volatile long confirmedNanos;

    /**
     * Whether the store has lost recent writes while this agent was running, as after a failover to a replica. The
     * agent's own position in the index of changes is then still valid.
     */
    private volatile boolean wentBack;

    private volatile int dropped;

    /** A position that the {@link RewriteLimit} has kept out of the store so far. Changed under the lock. */
    private volatile @Nullable StorePosition unsaved;

    private final RewriteLimit limit;
    private final Runnable onToken;

    public History(Volume volume, ArchiveStore store, Host host) {
        this(volume, store, host, () -> {});
    }

    /** @param onToken is called after each new token of a history that goes on */
    public History(Volume volume, ArchiveStore store, Host host, Runnable onToken) {
        this.limit = new RewriteLimit(store, host.clock());
        this.onToken = onToken;
        this.volume = volume;
        this.store = store;
        this.host = host;
    }

    /**
     * Returns a phrase that says why a store does not follow the current history of its volume; null if it does.
     * Changes nothing.
     */
    public static @Nullable String whyBroken(Volume volume, ArchiveStore store) throws FsException, IOException {
        // The volume keeps only its last tokens, so a process that has hung between its two reads must repeat them.
        return whyBroken(volume, store, StoreHistory.read(store.storage())) == null
                ? null
                : whyBroken(volume, store, StoreHistory.read(store.storage()));
    }

    private static @Nullable String whyBroken(Volume volume, ArchiveStore store, @Nullable StoreHistory stored)
            throws FsException, IOException {
        List<String> tokens = tokens(rootAttribute(volume, attribute(store)));
        if (stored != null && stored.token().equals(StoreHistory.REBUILT)) {
            return "the store was rebuilt from its cartridges";
        }
        if (!repair(volume).equals(stored == null ? "none" : stored.repair())) {
            return "the volume was repaired";
        }
        if (StoreHistory.DAMAGED.equals(stored)) {
            return "the store's record of its history is damaged";
        }
        // The volume may have one token that the store lacks, from an agent that died in its first minute.
        if (stored == null && tokens.size() > 1) {
            return "the store has no record of its history, so it probably lacks what was last written to it";
        }
        // Volume and store share a history if they share a token. If the store has no token, compare the seqs instead.
        boolean follows = stored == null
                ? Long.compareUnsigned(store.position().seq(), volume.stableSeq()) <= 0
                : tokens.contains(stored.token());
        if (follows) {
            return null;
        }
        long storedSeq = stored == null ? -1 : seqOf(stored.token());
        if (storedSeq < 0 || storedSeq >= confirmedSeq(volume, store)) {
            return "the volume went back to a snapshot, or was restored";
        }
        // An agent that begins a new history gives the volume its only token a moment before the store gets it.
        return tokens.size() == 1
                ? "the volume went back, or the store went back in time"
                : "the store went back in time";
    }

    /**
     * Returns those of a store's states in which the inode numbers mean what they mean in the volume, oldest first.
     * Before the states of the volume's history come those that the store and its retired forerunners have written for
     * themselves, if the volume has not gone back since.
     */
    public static List<CatalogState> statesOfVolume(Volume volume, ArchiveStore store, Catalog catalog)
            throws FsException, IOException {
        CatalogMark mark = CatalogMark.read(volume);
        StoreHistory stored = StoreHistory.read(store.storage());
        if (!Ownership.isOwner(volume, store)
                || whyBroken(volume, store, stored) != null && whyBroken(volume, store) != null) {
            return List.of();
        }
        Map<Long, List<CatalogState>> former = new TreeMap<>();
        List<CatalogState> row = new ArrayList<>();
        boolean wentBack = false;
        for (List<CatalogState> states : catalog.histories()) {
            HistoryId history = states.getFirst().history();
            if (history.store() != 0) {
                former.put(history.store(), states);
            } else if (mark != null && history.equals(mark.history())) {
                row.addAll(states);
            } else {
                wentBack = true;
            }
        }
        List<CatalogState> own = former.remove(store.id());
        if (own == null
                ? wentBack || row.isEmpty()
                : stored != null && own.getLast().number() < stored.firstState()) {
            return row;
        }
        row.addAll(0, own == null ? List.of() : own);
        long sinceSeconds = own == null || own.getFirst().history().number() == 0
                ? 0
                : own.getFirst().unixSeconds();
        List<List<CatalogState>> others = new ArrayList<>(former.values());
        others.sort(Comparator.comparingLong(states -> -states.getLast().seq()));
        for (List<CatalogState> other : others) {
            long firstSeq = row.getFirst().seq();
            if (hasLived(volume, other.getLast(), sinceSeconds)) {
                row.addAll(
                        0,
                        other.stream().filter(state -> state.seq() < firstSeq).toList());
            }
        }
        return row;
    }

    /**
     * Returns whether the last state that a store has written for itself is in the past of the volume.
     *
     * @param sinceSeconds when the volume last went back. For an earlier state, it must have a token of that time
     */
    private static boolean hasLived(Volume volume, CatalogState last, long sinceSeconds) throws FsException {
        List<String> tokens = tokens(rootAttribute(
                volume, TOKENS + HexFormat.of().toHexDigits(last.history().store())));
        if (tokens.isEmpty() || last.unixSeconds() >= sinceSeconds) {
            return !tokens.isEmpty();
        }
        Matcher token = TOKEN.matcher(tokens.getFirst());
        long seconds = token.matches() ? Long.parseLong(token.group(2)) : -1;
        return seconds >= last.unixSeconds() && seconds < sinceSeconds;
    }

    /**
     * Returns how far the running agent has archived in the index of changes, or the position from which the next agent
     * would continue. Changes nothing.
     */
    public static StorePosition position(Volume volume, ArchiveStore store) throws FsException, IOException {
        StoreHistory stored = StoreHistory.read(store.storage());
        if (whyBroken(volume, store, stored) != null) {
            return StorePosition.START;
        }
        return stored == null || store.isLocked() ? store.position() : resumed(store, stored);
    }

    private static StorePosition resumed(ArchiveStore store, StoreHistory stored) throws IOException {
        StorePosition saved = store.position();
        return saved.isBefore(stored.position()) ? saved : stored.position();
    }

    static boolean hasToken(Volume volume, long store, String token) throws FsException {
        return tokens(rootAttribute(volume, TOKENS + HexFormat.of().toHexDigits(store)))
                .contains(token);
    }

    /** Returns the seq up to which the volume had come when it got its latest token for a store; -1 if it has none. */
    static long confirmedSeq(Volume volume, ArchiveStore store) throws FsException {
        List<String> tokens = tokens(rootAttribute(volume, attribute(store)));
        return tokens.isEmpty() ? -1 : seqOf(tokens.getFirst());
    }

    private static long seqOf(String token) {
        Matcher parts = TOKEN.matcher(token);
        return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }

    private static String attribute(ArchiveStore store) {
        return TOKENS + HexFormat.of().toHexDigits(store.id());
    }

    private static List<String> tokens(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" ", -1));
    }

    static String repair(Volume volume) throws FsException {
        String text = rootAttribute(volume, RepairMark.NAME);
        return text == null ? "none" : "=" + text.replaceAll("\\W", "_");
    }

    private static @Nullable String rootAttribute(Volume volume, String name) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return root.record(name);
        }
    }

    /**
     * Continues the store's history, or begins a new one. An agent calls it after it has acquired the store's lock.
     *
     * @return why a new history begins; null if the last one continues
     */
    public @Nullable String begin() throws FsException, IOException {
        lock.lock();
        try {
            confirmed = null;
            unsaved = null;
            store.check(Need.WRITE);
            String tokens = rootAttribute(volume, attribute(store));
            store.raiseVersion();
            StoreHistory stored = StoreHistory.read(store.storage());
            String broken = whyBroken(volume, store, stored);
            CatalogMark _ = CatalogMark.follow(volume, store, host);
            List<Integer> begins =
                    broken != null ? StoreHistory.nextBegins(stored) : stored == null ? List.of() : stored.begins();
            StorePosition from = broken != null
                    ? StorePosition.START
                    : stored == null ? store.position() : wentBack ? position : resumed(store, stored);
            dropped = 0;
            from = broken == null && stored != null ? checkRecords(stored, from) : from;
            wentBack = false;
            // When a new history begins, all records need checking: prune may have removed the copies that the records
            // in a snapshot refer to.
            long checksSeq = broken != null ? volume.stableSeq() : stored == null ? 0 : stored.checksSeq();
            position = from;
            write(tokens, broken == null && stored != null ? stored.token() : null, repair(volume), begins, checksSeq);
            if (!from.equals(store.position())) {
                store.savePosition(from);
            }
            return broken;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Checks whether the store has lost recent copies by going back in time. Returns a position from which their files
     * are archived again.
     */
    private StorePosition checkRecords(StoreHistory stored, StorePosition from) throws FsException, IOException {
        Matcher token = TOKEN.matcher(stored.token());
        boolean dated = token.matches();
        RecordCheck check = new RecordCheck(volume, store);
        Set<Long> lost = check.checkSince(
                dated ? Long.parseLong(token.group(1)) : stored.position().seq(),
                dated ? Long.parseLong(token.group(2)) - SKEW_SECONDS : 0,
                stored.position().again(),
                host.threads());
        dropped = lost.size();
        // The archiver tries the unreadable files again, and reports those that still fail.
        lost.addAll(check.unreadable());
        boolean many = lost.size() > MAX_DROPPED;
        lost.addAll(from.again());
        return many ? StorePosition.START : from.with(new TreeSet<>(lost), from.skipped());
    }

    /** Returns for how many files the last {@link #begin} found that the copy in their record was missing. */
    public int dropped() {
        return dropped;
    }

    /**
     * Checks that the store still has the position in the index of changes that this agent saved last.
     *
     * @throws IOException if it has an earlier one; the agent must then call {@link #begin} again
     */
    public void checkPosition() throws IOException {
        lock.lock();
        try {
            StorePosition stored = store.position();
            if (isBegun() && !stored.equals(position) && !position.isBefore(stored)) {
                store.check(Need.READ);
                throw wentBack();
            }
        } finally {
            lock.unlock();
        }
    }

    private IOException wentBack() {
        wentBack = true;
        confirmed = null;
        return new IOException(
                store.location() + " has lost what this agent has written to it: the agent checks its recent copies");
    }

    /**
     * Whether this agent has a valid history of the store, and so may save its progress. False before {@link #begin},
     * and after another agent has begun a history of another volume.
     */
    public boolean isBegun() {
        return confirmed != null;
    }

    /**
     * Forgets the store's history, so that this agent saves no progress until the next {@link #begin}. Call it when
     * this agent no longer holds the store's lock.
     */
    public void end() {
        confirmed = null;
        wentBack = false;
    }

    private StoreHistory requireConfirmed() throws IOException {
        StoreHistory present = confirmed;
        if (present == null) {
            throw new IOException("this agent has lost track of " + store.location()
                    + ", as happens after an outage; it checks the store before it archives again");
        }
        return present;
    }

    /**
     * Returns the seq up to which records need checking: those of files last changed by then may refer to objects that
     * are gone.
     */
    public long checksSeq() throws IOException {
        return requireConfirmed().checksSeq();
    }

    /** Returns the position in the index of changes that was saved last. */
    public StorePosition position() {
        return position;
    }

    /**
     * Saves in the store how far archiving has followed the index of changes. In a bucket that may be left to a later
     * {@link #confirmPosition}.
     */
    public void save(StorePosition next) throws FsException, IOException {
        unsaved = next.equals(position) ? null : next;
        savePosition(false);
    }

    private void savePosition(boolean now) throws FsException, IOException {
        StorePosition next = unsaved;
        if (next == null || !now && !limit.allows(true)) {
            return;
        }
        // The position relies on the records being durable.
        volume.sync();
        lock.lock();
        try {
            StoreHistory _ = requireConfirmed();
            checkPosition();
            store.savePosition(next);
            limit.countWrite();
            position = next;
            unsaved = null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Ties the position in the index of changes to the volume's history with {@link #confirm}, if the position has
     * moved and the last such call was long enough ago.
     *
     * @param now saves and confirms the position at once, for an agent that is about to end
     */
    public void confirmPosition(boolean now) throws FsException, IOException {
        savePosition(now);
        if (!position.equals(requireConfirmed().position())
                && (now || host.clock().nanoTime() - confirmedNanos >= CONFIRM_NANOS)) {
            confirm();
        }
    }

    /**
     * Writes a new random token to the volume and the store. If the volume later loses anything that was read from it
     * before this call, it loses the token too, which reveals the loss.
     */
    public void confirm() throws FsException, IOException {
        lock.lock();
        try {
            StoreHistory own = requireConfirmed();
            store.check(Need.WRITE);
            String former = rootAttribute(volume, attribute(store));
            StoreHistory stored = StoreHistory.read(store.storage());
            if (stored == null || whyBroken(volume, store, stored) != null || stored.firstState() != own.firstState()) {
                confirmed = null;
                throw new IOException(store.location() + " no longer follows the history of this volume");
            }
            List<String> tokens = tokens(former);
            if (tokens.contains(own.token()) && tokens.indexOf(own.token()) < tokens.indexOf(stored.token())) {
                throw wentBack();
            }
            checkPosition();
            write(former, stored.token(), own.repair(), own.begins(), own.checksSeq());
            onToken.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Writes a new random token, which proves a common history, first to the volume and then to the store.
     *
     * @param former the tokens that the volume had before the store's history was read
     * @param before the store's token if its history continues, otherwise null. The volume keeps that token, however
     *     often this call fails.
     */
    private void write(
            @Nullable String former, @Nullable String before, String repair, List<Integer> begins, long checksSeq)
            throws FsException, IOException {
        String token = HexFormat.of().toHexDigits(host.random().nextLong()) + "." + volume.stableSeq() + "."
                + Math.max(0, host.clock().wallTime().seconds());
        String tokens = Stream.concat(
                        Stream.of(token),
                        before == null ? Stream.empty() : Stream.concat(Stream.of(before), tokens(former).stream()))
                .distinct()
                .limit(KEPT_TOKENS)
                .collect(Collectors.joining(" "));
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            store.checkLocks();
            if (!root.replaceRecord(new RecordChange(Volume.ROOT, attribute(store), former, tokens))) {
                throw new IOException("another agent has archived into " + store.location() + " meanwhile");
            }
            HeaderKeeper.remember(root, store);
        }
        volume.sync();
        StoreHistory next = new StoreHistory(token, repair, begins, checksSeq, position);
        next.write(store.storage());
        confirmed = next;
        confirmedNanos = host.clock().nanoTime();
    }
}
