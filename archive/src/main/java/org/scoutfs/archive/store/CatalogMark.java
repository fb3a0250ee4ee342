package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * The volume's mark of its catalog. It tells the agents which store is written and which state to copy, and it shows
 * the loss of the latest states together with their notes.
 *
 * @param history the history to which the volume's next state belongs
 * @param repair the volume's mark of its last repair when that history began
 * @param writer the id of the store into which the states are written; 0 if any agent may begin to write
 * @param beat grows while the writer works on a state that takes long
 * @param state the last state that was published in that history; null if there is none yet
 */
public record CatalogMark(
        HistoryId history,
        String repair,
        long writer,
        long beat,
        @Nullable CatalogState state) {
    private static final String NAME = CatalogKeeper.ROOT_MARKS + "catalog";
    private static final String DROPPED = CatalogKeeper.ROOT_MARKS + "dropped.";
    private static final Pattern TEXT =
            Pattern.compile("(\\p{XDigit}{16}-\\p{XDigit}{16}) (\\S+) (\\p{XDigit}{16}) (\\d{1,18}) (\\S+)");

    /** Returns null if no agent has begun a catalog for this volume. */
    public static @Nullable CatalogMark read(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return parse(root.record(NAME));
        }
    }

    /**
     * Returns the volume's copy of the numbers that prune has dropped in a store, for
     * {@link ExpectedStates#addOfVolume}.
     */
    public static String dropped(Volume volume, ArchiveStore store) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return Objects.requireNonNullElse(root.record(droppedName(store)), "");
        }
    }

    private static String droppedName(ArchiveStore store) {
        return DROPPED + HexFormat.of().toHexDigits(store.id());
    }

    /** Adds to the numbers of {@link #dropped}, durably. */
    public static void saveDropped(Volume volume, ArchiveStore store, ExpectedStates expected) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            while (true) {
                String former = root.record(droppedName(store));
                String before = Objects.requireNonNullElse(former, "");
                String text = new ExpectedStates()
                        .addDropped(expected.droppedText() + before)
                        .droppedText();
                if (text.equals(before)) {
                    return;
                }
                if (root.replaceRecord(new RecordChange(Volume.ROOT, droppedName(store), former, text))) {
                    volume.sync();
                    return;
                }
            }
        }
    }

    private static @Nullable CatalogMark parse(@Nullable String text) {
        Matcher m = TEXT.matcher(Objects.requireNonNullElse(text, ""));
        return m.matches()
                ? new CatalogMark(
                        HistoryId.parse(m.group(1)),
                        m.group(2),
                        HexFormat.fromHexDigitsToLong(m.group(3)),
                        Long.parseLong(m.group(4)),
                        CatalogState.parse(m.group(5)))
                : null;
    }

    private String text() {
        return String.join(
                " ",
                history.toString(),
                repair,
                HexFormat.of().toHexDigits(writer),
                Long.toString(beat),
                state == null ? "-" : state.name());
    }

    /** Returns the number of the {@link #state}, or -1. */
    public int number() {
        return state == null ? -1 : state.number();
    }

    /** Returns whether the mark names a state that was published after another one, or after none. */
    public boolean isAfter(@Nullable CatalogState other) {
        return state != null && (other == null || state.follows(other));
    }

    private static CatalogMark change(Volume volume, Function<@Nullable CatalogMark, CatalogMark> change)
            throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            while (true) {
                String text = root.record(NAME);
                CatalogMark next = change.apply(parse(text));
                if (next.text().equals(text)
                        || root.replaceRecord(new RecordChange(Volume.ROOT, NAME, text, next.text()))) {
                    return next;
                }
            }
        }
    }

    /**
     * Makes a store the writer, or none. Returns false, and changes nothing, if the mark has changed since it was read.
     */
    public boolean setWriter(Volume volume, long store) throws FsException {
        CatalogMark next = new CatalogMark(history, repair, store, beat + 1, state);
        return change(volume, now -> now == null || equals(now) ? next : now).equals(next);
    }

    /** Notes that a store has published a state, unless another one is further. */
    public void published(Volume volume, long store, CatalogState latest) throws FsException {
        CatalogMark _ = change(
                volume,
                now -> now == null || now.history.equals(latest.history()) && now.number() < latest.number()
                        ? new CatalogMark(latest.history(), repair, store, 0, latest)
                        : now);
    }

    /**
     * Begins a new history if the volume has none, was repaired, or has lost changes that a store has seen. Call it
     * before the store gets a new token, and before its states are copied.
     */
    public static CatalogMark follow(Volume volume, ArchiveStore store, Host host) throws FsException, IOException {
        CatalogMark mark = read(volume);
        boolean goesOn = mark != null && mark.repair.equals(History.repair(volume));
        if (mark != null && goesOn && History.whyBroken(volume, store) == null) {
            return mark;
        }
        CatalogState last = store.catalog(host).latest();
        if (mark != null && goesOn && (last == null || mark.allows(last, History.confirmedSeq(volume, store)))) {
            return mark;
        }
        return begin(volume, mark, last, host) ? Objects.requireNonNull(read(volume)) : follow(volume, store, host);
    }

    /**
     * Returns whether this history may go on, although a store with this latest state lacks the volume's token. Then
     * either the store has gone back, or the volume did so while the store was away. In the first case, the volume has
     * got a token for the store after that state was read.
     */
    private boolean allows(CatalogState last, long confirmedSeq) {
        return last.history().compareTo(history) < 0
                || last.equals(state)
                || isAfter(last) && last.seq() <= confirmedSeq;
    }

    /** Names a state that a purge has written, if it replaces the last one. */
    public void purged(Volume volume, CatalogState purged) throws FsException {
        CatalogMark _ = change(
                volume,
                now -> now == null || !purged.replaces(now.state)
                        ? Objects.requireNonNullElse(now, this)
                        : new CatalogMark(now.history, now.repair, now.writer, now.beat, purged));
    }

    /** Begins a new history, unless another process has ended this one. */
    public void endHistory(Volume volume, Host host) throws FsException {
        boolean _ = begin(volume, this, null, host);
    }

    /** Begins a history after those of a mark and a state. Returns false if another process was faster. */
    private static boolean begin(Volume volume, @Nullable CatalogMark mark, @Nullable CatalogState last, Host host)
            throws FsException {
        HistoryId next = HistoryId.after(
                Stream.concat(
                                Stream.ofNullable(mark).map(CatalogMark::history),
                                Stream.ofNullable(last).map(CatalogState::history))
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                host);
        CatalogMark begun = new CatalogMark(next, History.repair(volume), 0, 0, null);
        return change(volume, now -> now == null || mark != null && now.history.equals(mark.history) ? begun : now)
                .equals(begun);
    }
}
