package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.common.output.Amounts;

/**
 * The progress of a store's scheduled verification, kept in the object {@code verification} as lines of a name and a
 * value. A damaged line counts as missing, which at worst repeats a round.
 *
 * @param history the history of the volume to which the positions of the rounds belong
 * @param maxAgeSeconds how long a copy may stay unverified before that is reported; 0 for no limit
 * @param firstSeconds the Unix time of the first run
 * @param activeSeconds the Unix time at which a run last made progress in reading, or ended normally; 0 if the store
 *     was only verified by {@code verify --all}
 */
public record VerifyState(
        String history,
        long maxAgeSeconds,
        long firstSeconds,
        long activeSeconds,
        Map<Part, VerifyRound> rounds,
        VerifyPace pace) {
    private static final String NAME = "verification";

    /** How long verification may be idle before that is reported. Its timer normally runs it each day. */
    private static final long MAX_IDLE_SECONDS = TimeUnit.DAYS.toSeconds(7);

    /** How long a store without a limit of its own may go without any verification. */
    private static final long DEFAULT_MAX_AGE_SECONDS = TimeUnit.DAYS.toSeconds(365);

    /** The kinds of rounds whose progress is saved. */
    public enum Part {
        /** The current search for missing objects. */
        SEARCH,
        /** The last complete search for missing objects. */
        SEARCHED,
        /** The current round of reading copies. */
        READING,
        /**
         * How far the current round has read the copies that only earlier states need. It reads them after those of the
         * current files. Only the position of this entry is used.
         */
        EARLIER,
        /** The last complete round of reading copies. */
        READ,
        /** The last run of the verification. Only its time and counts are used. */
        RUN,
        /** The last search that found all copies that only earlier states need. Only its time is used. */
        SEARCHED_EARLIER;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public VerifyState {
        rounds = Map.copyOf(rounds);
    }

    public VerifyState(
            String history, long maxAgeSeconds, long firstSeconds, long activeSeconds, Map<Part, VerifyRound> rounds) {
        this(history, maxAgeSeconds, firstSeconds, activeSeconds, rounds, VerifyPace.NONE);
    }

    public VerifyState with(VerifyPace other) {
        return new VerifyState(history, maxAgeSeconds, firstSeconds, activeSeconds, rounds, other);
    }

    public @Nullable VerifyRound round(Part part) {
        return rounds.get(part);
    }

    /**
     * Returns a copy of this state with one round replaced.
     *
     * @param round null removes the round
     */
    public VerifyState with(Part part, @Nullable VerifyRound round) {
        Map<Part, VerifyRound> all = new HashMap<>(rounds);
        all.compute(part, (_, _) -> round);
        return new VerifyState(history, maxAgeSeconds, firstSeconds, activeSeconds, all, pace);
    }

    public VerifyState activeAt(long seconds) {
        return new VerifyState(history, maxAgeSeconds, firstSeconds, seconds, rounds, pace);
    }

    /** Returns a phrase that says why an administrator has to act; empty if verification keeps up. */
    public String problem(long nowSeconds) {
        long age = nowSeconds - oldestSeconds();
        if (maxAgeSeconds == 0) {
            long idle = Math.min(age, nowSeconds - activeSeconds);
            return idle > DEFAULT_MAX_AGE_SECONDS ? "it has not run for " + Amounts.longDuration(idle) : "";
        }
        if (nowSeconds - activeSeconds > MAX_IDLE_SECONDS) {
            return "it has not run for " + Amounts.longDuration(nowSeconds - activeSeconds);
        }
        if (age > maxAgeSeconds) {
            return "some copies were not verified for " + Amounts.longDuration(age) + ", and the limit is "
                    + Amounts.longDuration(maxAgeSeconds);
        }
        VerifyRound search = round(Part.SEARCH);
        if (search != null && nowSeconds - search.beganSeconds() > MAX_IDLE_SECONDS) {
            return "the search for missing objects has not got to its end for "
                    + Amounts.longDuration(nowSeconds - search.beganSeconds()) + ": let a run finish";
        }
        return budgetProblem();
    }

    /**
     * Returns when the copy was read that has waited longest: the one that is next, unless the current round has taken
     * longer.
     */
    private long oldestSeconds() {
        VerifyRound complete = round(Part.READ);
        VerifyRound reading = round(Part.READING);
        if (complete == null) {
            return firstSeconds;
        }
        return reading == null
                ? complete.beganSeconds()
                : Math.min(
                        reading.beganSeconds(),
                        pace.reachedSeconds(complete, reading.next().seq()));
    }

    private String budgetProblem() {
        VerifyRound searched = round(Part.SEARCHED);
        VerifyRound read = rounds.getOrDefault(Part.READ, round(Part.READING));
        // Some storage classes do not show in a listing that they are cold, and then the search overrates what has to
        // be read.
        if (searched == null
                || pace.budgetBytes() == 0
                || pace.periodSeconds() == 0
                || read != null && read.counts().cold() > searched.counts().cold()) {
            return "";
        }
        long bytes = searched.counts().bytes();
        long runs = Math.ceilDiv(bytes, pace.budgetBytes());
        long allowed = Math.max(1, maxAgeSeconds / pace.periodSeconds());
        return runs <= allowed
                ? ""
                : "with a budget of " + Amounts.bytes(pace.budgetBytes()) + ", reading all " + Amounts.bytes(bytes)
                        + " takes " + runs + " runs, and the limit is " + Amounts.longDuration(maxAgeSeconds)
                        + ": raise --budget to at least " + Amounts.bytes(Math.ceilDiv(bytes, allowed));
    }

    /** Reads the progress from a store. Returns null if verification has never run. */
    public static @Nullable VerifyState read(ObjectStorage storage) throws IOException {
        Map<String, String> lines = new HashMap<>();
        try {
            new String(storage.get(NAME), US_ASCII)
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> words.length == 2)
                    .forEach(words -> lines.put(words[0], words[1]));
        } catch (NoSuchFileException e) {
            return null;
        }
        Map<Part, VerifyRound> rounds = new EnumMap<>(Part.class);
        for (Part part : Part.values()) {
            rounds.compute(part, (_, _) -> VerifyRound.parse(lines.get(part.word())));
        }
        return new VerifyState(
                lines.getOrDefault("history", ""),
                number(lines, "max_age"),
                number(lines, "first"),
                number(lines, "active"),
                rounds,
                VerifyPace.parse(lines));
    }

    static long number(Map<String, String> lines, String name) {
        String value = lines.getOrDefault(name, "");
        return value.matches("\\d{1,15}") ? Long.parseLong(value) : 0;
    }

    public void write(ObjectStorage storage) throws IOException {
        StringBuilder text = new StringBuilder("scoutfs-verification 1\nhistory " + history + "\nmax_age "
                + maxAgeSeconds + "\nfirst " + firstSeconds + "\nactive " + activeSeconds + "\n");
        for (Part part : Part.values()) {
            VerifyRound round = round(part);
            if (round != null) {
                text.append(part.word() + " " + round.text() + "\n");
            }
        }
        storage.put(NAME, (text + pace.text()).getBytes(US_ASCII));
    }
}
