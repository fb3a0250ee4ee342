package org.scoutfs.archive.hosts;

import java.util.Locale;

/**
 * What one agent sees of one store.
 *
 * @param term the {@link Stamp#term} that the agent has last checked
 * @param lockedOut whether the agent has the role of archiving, and a process outside the roster has the store's lock
 * @param problem why the agent cannot use the store fully; empty if it can
 */
public record StoreView(Access access, long term, boolean lockedOut, String problem) {
    public static final StoreView UNCHECKED = new StoreView(Access.UNCHECKED, 0, false, "");

    private static final int MAX_PROBLEM_CHARS = 500;

    /** What an agent can do with a store. */
    public enum Access {
        UNCHECKED,
        WRITES,

        /** The store refuses writes, or the agent only stages. */
        READS,

        /** The agent sees a copy that lacks the latest stamp, and does not write to it. */
        REPLICA,

        /** The agent sees a copy that lacks the latest stamp, and can write to it. That copy may be the real store. */
        CLONE,

        /** The store cannot be opened, or does not answer. */
        NONE;

        /** Whether the agent sees the store, with all that was written to it. */
        public boolean reaches() {
            return this == WRITES || this == READS;
        }

        public boolean isOtherCopy() {
            return this == REPLICA || this == CLONE;
        }
    }

    public StoreView {
        problem = problem.substring(0, Math.min(problem.length(), MAX_PROBLEM_CHARS));
    }

    public static StoreView none(String why) {
        return new StoreView(Access.NONE, 0, false, why);
    }

    public StoreView withLockedOut(boolean locked) {
        return new StoreView(access, term, locked, problem);
    }

    String encode() {
        return access.name().toLowerCase(Locale.ROOT) + " " + term + " " + (lockedOut ? "locked" : "-") + " " + problem;
    }

    static StoreView decode(String text) {
        String[] words = text.split(" ", 4);
        if (words.length < 4) {
            throw new IllegalArgumentException("the view of a store is incomplete");
        }
        return new StoreView(
                Access.valueOf(words[0].toUpperCase(Locale.ROOT)),
                Long.parseLong(words[1]),
                words[2].equals("locked"),
                words[3]);
    }
}
