package org.scoutfs.app.facts;

import org.scoutfs.archive.hosts.OtherCopyException;
import org.scoutfs.archive.store.Timeouts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Why a question to a store or a volume has no answer.
 *
 * @param action what was tried, such as "reading the state of the store"
 * @param reason the text of the error, which may name the files of users; empty if no answer has come yet
 */
public record Unanswered(String action, Kind kind, String reason) {
    /** The action that involves only the store, and no volume. */
    public static final String READING_STORE = "reading the state of the store";

    /** Each kind needs other advice. */
    public enum Kind {
        TIMEOUT,
        FORBIDDEN,
        ERROR,
        /** This host sees a copy of the store that lacks the last writes, so no answer from it counts. */
        OTHER_COPY,
        /** Nothing has failed, but there is nobody to ask. The action is a sentence that says why. */
        UNAVAILABLE
    }

    /** Classifies the failure of an action. */
    public static Unanswered of(String action, Exception failure) {
        if (failure instanceof OtherCopyException) {
            return new Unanswered(action, Kind.OTHER_COPY, Reason.of(failure));
        }
        boolean forbidden =
                failure instanceof FsException error && (error.errno() == Errno.EPERM || error.errno() == Errno.EACCES);
        Kind kind = forbidden ? Kind.FORBIDDEN : Timeouts.isTimeout(failure) ? Kind.TIMEOUT : Kind.ERROR;
        return new Unanswered(action, kind, Reason.of(failure));
    }

    /** Says what has happened, in words that everybody may see. */
    String text() {
        return switch (kind) {
            case TIMEOUT -> action + " has timed out";
            case FORBIDDEN -> action + " needs root";
            case ERROR -> action + " has failed";
            case OTHER_COPY -> "this host sees a copy of the store that lacks the last writes";
            case UNAVAILABLE -> action;
        };
    }
}
