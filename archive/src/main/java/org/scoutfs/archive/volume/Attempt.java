package org.scoutfs.archive.volume;

import org.scoutfs.error.FsException;

/**
 * A call on a volume whose failure says what it was to do: "Operation not permitted" alone does not tell an
 * administrator what is not.
 */
final class Attempt {
    private Attempt() {}

    /** Calls that have a result. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws FsException;
    }

    /** Calls that have none. */
    @FunctionalInterface
    interface Step {
        void run() throws FsException;
    }

    /**
     * Runs it.
     *
     * @param what completes "cannot ..."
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

    /** As the other. */
    static void to(String what, Step step) throws FsException {
        Attempt.<Boolean>to(what, () -> {
            step.run();
            return true;
        });
    }
}
