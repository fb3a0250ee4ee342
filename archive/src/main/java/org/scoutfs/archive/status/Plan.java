package org.scoutfs.archive.status;

/**
 * What the agent does next with a file.
 *
 * @param whenSeconds Unix time of that step; 0 if it has none
 * @param text the same for people, without the advice to ask the administrator
 */
public record Plan(Explanation.Step step, long whenSeconds, String text, Hold hold) {
    /** Begins the text of a file that has no next step. */
    static final String NOTHING = "nothing: ";

    /** What keeps the file from that step. */
    public enum Hold {
        NONE,
        /** The data device has no room. */
        ROOM,
        /** Something that only an administrator can put right. */
        TROUBLE,
        /** The same, and the text says that it is the medium of a copy. */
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

    /** Returns the same step, which does not come until an administrator acts. */
    public Plan heldUp(String why) {
        return new Plan(step, 0, why, Hold.TROUBLE);
    }

    boolean needsAdministrator() {
        return hold == Hold.TROUBLE || hold == Hold.MEDIUM;
    }
}
