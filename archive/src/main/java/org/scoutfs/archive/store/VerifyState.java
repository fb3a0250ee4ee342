package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.common.output.Amounts;

/**
 * How far the verification of a store is: the object {@code verification-state}. A damaged one counts as missing, which
 * at worst repeats a round. A round reads all copies once, first those of the present files. All times are Unix times.
 *
 * @param firstSeconds when the store was made, or first verified
 * @param run the last run that has ended
 * @param pastSeconds when a run last looked for the copies that only earlier states need
 * @param reading the round that is under way; null if there is none
 * @param cursor the last copy that this round has read; empty at its beginning
 * @param complete the last complete round
 * @param pace what the last run with a budget was told, and has found
 */
public record VerifyState(
        long firstSeconds,
        @Nullable Round run,
        long pastSeconds,
        @Nullable Round reading,
        String cursor,
        @Nullable Round complete,
        Pace pace) {
    /** The lifecycle rule that the manual gives for buckets expires the old versions of this name. */
    private static final String NAME = "verification-state";

    /** An agent verifies each day. */
    private static final long MAX_IDLE_SECONDS = TimeUnit.DAYS.toSeconds(7);

    /**
     * @param maxAgeSeconds how long a copy may stay unverified before that is reported; 0 for no limit
     * @param allBytes what reading all copies takes of the budget
     */
    public record Pace(long budgetBytes, long maxAgeSeconds, long allBytes) {}

    /**
     * What a run or a round has found so far.
     *
     * @param copies the number of copies that were read and are sound
     * @param bytes the size of those copies, without holes
     * @param cold the number of copies that were only compared by length and checksum
     * @param damaged the number of damaged or missing copies
     */
    public record Round(long beganSeconds, long copies, long bytes, long cold, long damaged) {
        public Round(long beganSeconds) {
            this(beganSeconds, 0, 0, 0, 0);
        }

        public Round plus(Round more) {
            return new Round(
                    beganSeconds, copies + more.copies, bytes + more.bytes, cold + more.cold, damaged + more.damaged);
        }

        /** Returns this round after a further run. Each run finds all known damage again, so that does not add up. */
        public Round after(Round run) {
            return new Round(beganSeconds, copies + run.copies, bytes + run.bytes, cold + run.cold, run.damaged);
        }

        @Override
        public String toString() {
            return beganSeconds + " " + copies + " " + bytes + " " + cold + " " + damaged;
        }

        private static @Nullable Round of(Fields fields, String name) {
            long[] n = fields.has(name)
                    ? Stream.of(fields.text(name).split(" ", -1))
                            .mapToLong(Long::parseLong)
                            .toArray()
                    : null;
            return n == null ? null : new Round(n[0], n[1], n[2], n[3], n[4]);
        }
    }

    /** Returns the state of a store that nothing has verified yet. */
    public static VerifyState begunAt(long seconds) {
        return new VerifyState(seconds, null, 0, null, "", null, new Pace(0, 0, 0));
    }

    /** Returns when a run last began; 0 if none has ended. */
    public long activeSeconds() {
        return run == null ? 0 : run.beganSeconds;
    }

    /** Returns a phrase that says why an administrator has to act; empty if verification keeps up. */
    public String problem(long nowSeconds) {
        long idle = nowSeconds - Math.max(firstSeconds, activeSeconds());
        if (idle > MAX_IDLE_SECONDS) {
            return "verification has not run for " + Amounts.longDuration(idle);
        }
        long age = nowSeconds - oldestReadSeconds();
        String limit = ", and the limit is " + Amounts.longDuration(pace.maxAgeSeconds);
        long days = Math.max(1, TimeUnit.SECONDS.toDays(pace.maxAgeSeconds));
        if (pace.maxAgeSeconds > 0 && age > pace.maxAgeSeconds) {
            return "some copies were not verified for " + Amounts.longDuration(age) + limit;
        }
        return pace.maxAgeSeconds == 0 || pace.budgetBytes == 0 || Math.ceilDiv(pace.allBytes, pace.budgetBytes) <= days
                ? ""
                : "with a budget of " + Amounts.bytes(pace.budgetBytes) + ", reading all "
                        + Amounts.bytes(pace.allBytes)
                        + " takes " + Math.ceilDiv(pace.allBytes, pace.budgetBytes) + " days" + limit
                        + ": raise the budget to at least " + Amounts.bytes(Math.ceilDiv(pace.allBytes, days));
    }

    /** Estimates when the copy that is read next was read last, as if the last round had read at an even pace. */
    private long oldestReadSeconds() {
        if (complete == null || reading == null) {
            return complete == null ? firstSeconds : complete.beganSeconds;
        }
        double done = Math.min(
                1, (double) (reading.bytes + reading.cold) / (double) Math.max(1, complete.bytes + complete.cold));
        return complete.beganSeconds + Math.round(done * (double) (reading.beganSeconds - complete.beganSeconds));
    }

    /** Returns null if the store was never verified. */
    public static @Nullable VerifyState read(ObjectStorage storage) throws IOException {
        Fields note = Fields.read(storage, NAME);
        return note == null
                ? null
                : new VerifyState(
                        note.number("first"),
                        Round.of(note, "run"),
                        note.number("past"),
                        Round.of(note, "reading"),
                        note.text("cursor"),
                        Round.of(note, "complete"),
                        new Pace(note.number("budget"), note.number("max_age"), note.number("bytes")));
    }

    public void write(ObjectStorage storage) throws IOException {
        Fields note = new Fields()
                .with("first", firstSeconds)
                .with("past", pastSeconds)
                .with("cursor", cursor)
                .with("budget", pace.budgetBytes)
                .with("max_age", pace.maxAgeSeconds)
                .with("bytes", pace.allBytes);
        Optional.ofNullable(run).ifPresent(round -> note.with("run", round));
        Optional.ofNullable(reading).ifPresent(round -> note.with("reading", round));
        Optional.ofNullable(complete).ifPresent(round -> note.with("complete", round));
        storage.put(NAME, note.encode());
    }
}
