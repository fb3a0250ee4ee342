package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;

/**
 * How the last prune of a store has ended: the object {@code upkeep/prune}. All times are Unix times.
 *
 * @param doneSeconds when a prune last went through the whole store; 0 if none has
 * @param problem why the last one has not; empty if it has
 * @param condemned what a later prune deletes if it is still spare
 */
public record PruneState(long triedSeconds, long doneSeconds, String problem, Condemned condemned) {
    public static final PruneState NONE = new PruneState(0, 0, "", Condemned.NOTHING);

    private static final String NAME = "upkeep/prune";

    /** An agent prunes each week. */
    private static final long MAX_IDLE_SECONDS = TimeUnit.DAYS.toSeconds(15);

    /**
     * @param copies the number of copies of files
     * @param dueSeconds from when on the first of these may be deleted
     */
    public record Condemned(long states, long copies, long bytes, long dueSeconds) {
        public static final Condemned NOTHING = new Condemned(0, 0, 0, Long.MAX_VALUE);

        public Condemned plus(Condemned more) {
            return new Condemned(
                    states + more.states,
                    copies + more.copies,
                    bytes + more.bytes,
                    Math.min(dueSeconds, more.dueSeconds));
        }

        public boolean isEmpty() {
            return states + copies + bytes == 0;
        }

        /** Returns the amounts in words. */
        public String text() {
            return (states + copies == 0
                            ? "only control objects"
                            : Counted.of(states, "state") + " and " + Counted.of(copies, "object"))
                    + " with " + Amounts.bytes(bytes);
        }
    }

    /** Returns a phrase that says why an administrator has to act; empty if prune keeps up. */
    public String overdue(long firstSeconds, long nowSeconds) {
        long idle = nowSeconds - Math.max(firstSeconds, doneSeconds);
        return idle <= MAX_IDLE_SECONDS
                ? ""
                : "prune has not got to its end for " + Amounts.longDuration(idle)
                        + (problem.isEmpty() ? "" : ": " + problem);
    }

    public static PruneState read(ObjectStorage storage) throws IOException {
        Fields note = Fields.read(storage, NAME);
        return note == null
                ? NONE
                : new PruneState(
                        note.number("tried"),
                        note.number("done"),
                        note.text("problem"),
                        new Condemned(
                                note.number("states"),
                                note.number("copies"),
                                note.number("bytes"),
                                note.number("due")));
    }

    public void write(ObjectStorage storage) throws IOException {
        storage.put(
                NAME,
                new Fields()
                        .with("tried", triedSeconds)
                        .with("done", doneSeconds)
                        .with("problem", problem)
                        .with("states", condemned.states)
                        .with("copies", condemned.copies)
                        .with("bytes", condemned.bytes)
                        .with("due", condemned.dueSeconds)
                        .encode());
    }
}
