package org.scoutfs.archive.agent;

/**
 * What the agent does next with a file.
 *
 * @param whenSeconds the Unix time of that step; 0 if no time is known
 * @param text the step, described for people, without the advice to ask the administrator
 */
public record Plan(Explanation.Step step, long whenSeconds, String text, Hold hold) {
    /** The prefix of the text for a file that has no next step. */
    static final String NOTHING = "nothing: ";

    /** What keeps the next step from happening. */
    public enum Hold {
        NONE,
        /** The data device has no room. */
        ROOM,
        /** A problem that only an administrator can fix. */
        TROUBLE,
        /**
         * A problem with the medium of a copy, which only an administrator can fix. The text already mentions the
         * medium.
         */
        MEDIUM
    }

    Plan(Explanation.Step step, long whenSeconds, String text) {
        this(step, whenSeconds, text, Hold.NONE);
    }

    static Plan nothing(String why) {
        return nothing(why, Hold.NONE);
    }

    static Plan nothing(String why, Hold hold) {
        return new Plan(Explanation.Step.NOTHING, 0, NOTHING + why, hold);
    }

    /** Returns the same step at another time. */
    public Plan with(long otherSeconds, String otherText) {
        return new Plan(step, otherSeconds, otherText, hold);
    }

    /** Returns the same step, blocked until an administrator acts. */
    public Plan blocked(String why) {
        return new Plan(step, 0, why, Hold.TROUBLE);
    }

    boolean needsAdministrator() {
        return hold == Hold.TROUBLE || hold == Hold.MEDIUM;
    }
}
