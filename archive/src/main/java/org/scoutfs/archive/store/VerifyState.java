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
import org.scoutfs.cli.output.Amounts;

/**
 * How far scheduled verification of a store is: the object {@code verification}, lines of a name and its value. A
 * damaged line counts as missing, which at worst repeats a round.
 *
 * @param history of the volume, which the positions belong to
 * @param maxAgeSeconds how long a copy may go unverified; 0 if nothing is to be reported
 * @param firstSeconds Unix time of the first run
 * @param activeSeconds Unix time at which a run has last made progress in reading, or has ended in order
 */
public record VerifyState(
        String history, long maxAgeSeconds, long firstSeconds, long activeSeconds, Map<Part, VerifyRound> rounds) {
    private static final String NAME = "verification";

    /** The timer runs each day. */
    private static final long MAX_IDLE_SECONDS = TimeUnit.DAYS.toSeconds(7);

    /** The rounds that it keeps. */
    public enum Part {
        /** The search for missing objects that is under way. */
        SEARCH,
        /** The last complete one. */
        SEARCHED,
        /** The reading that is under way. */
        READING,
        /** How far that reading is in the copies that only earlier states need, after the files; only its position. */
        EARLIER,
        /** The last complete one. */
        READ,
        /** The last run; only its time and counts. */
        RUN;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public VerifyState {
        rounds = Map.copyOf(rounds);
    }

    public @Nullable VerifyRound round(Part part) {
        return rounds.get(part);
    }

    /** @param round null for none */
    public VerifyState with(Part part, @Nullable VerifyRound round) {
        Map<Part, VerifyRound> all = new HashMap<>(rounds);
        all.compute(part, (_, _) -> round);
        return new VerifyState(history, maxAgeSeconds, firstSeconds, activeSeconds, all);
    }

    public VerifyState activeAt(long seconds) {
        return new VerifyState(history, maxAgeSeconds, firstSeconds, seconds, rounds);
    }

    /** Why an administrator has to act, as a phrase; empty if verification keeps up, or no limit was set. */
    public String problem(long nowSeconds) {
        VerifyRound complete = round(Part.READ);
        long age = nowSeconds - (complete == null ? firstSeconds : complete.beganSeconds());
        if (maxAgeSeconds == 0) {
            return "";
        }
        if (nowSeconds - activeSeconds > MAX_IDLE_SECONDS) {
            return "it has not run for " + Amounts.longDuration(nowSeconds - activeSeconds);
        }
        return age <= maxAgeSeconds
                ? ""
                : "some copies were not verified for " + Amounts.longDuration(age) + ", and the limit is "
                        + Amounts.longDuration(maxAgeSeconds);
    }

    /** Null if there was no run yet. */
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
                rounds);
    }

    private static long number(Map<String, String> lines, String name) {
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
        storage.put(NAME, text.toString().getBytes(US_ASCII));
    }
}
