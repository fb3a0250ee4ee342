package org.scoutfs.archive.volume;

import org.scoutfs.error.FsException;

/**
 * Runs a call on a volume, and adds the attempted action to the message if it fails. "Operation not permitted" alone
 * would not tell an administrator which operation.
 */
final class Attempt {
    private Attempt() {}

    /** A call that has a result. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws FsException;
    }

    /** A call that has no result. */
    @FunctionalInterface
    interface Step {
        void run() throws FsException;
    }

    /**
     * Runs a call and returns its result.
     *
     * @param what the action, as words that complete "cannot ..."
     * @throws FsException with the errno of the call
     */
    static <T> T to(String what, Call<T> call) throws FsException {
        try {
            return call.run();
        } catch (FsException e) {
            boolean explained =
                    e.getMessage() != null && !e.getMessage().equals(e.errno().text());
            throw explained
                    ? e
                    : new FsException(
                            e.errno(), "cannot " + what + ": " + e.errno().text(), e);
        }
    }

    /** Runs a call that has no result, like {@link #to(String, Call)}. */
    static void to(String what, Step step) throws FsException {
        Attempt.<Boolean>to(what, () -> {
            step.run();
            return true;
        });
    }
}
