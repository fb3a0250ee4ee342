package org.scoutfs.common.ioctl;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Gives the failures of ioctls the lines of the reference's commands (spec/interfaces/command-output.md). */
public final class IoctlErrors {
    private IoctlErrors() {}

    /** Asks something of a mount. */
    @FunctionalInterface
    public interface Question<T> {
        T ask() throws FsException;
    }

    /** Has a mount do something. */
    @FunctionalInterface
    public interface Order {
        void give() throws FsException;
    }

    /** Says in the words of a command why it was refused; empty if that is not known. */
    @FunctionalInterface
    public interface Explanation {
        String of(Errno errno) throws FsException;
    }

    /** A failure says {@code WHAT: TEXT (ERRNO)}. */
    public static <T> T ask(String what, Question<T> question) throws FsException {
        return ask(what, question, errno -> "");
    }

    /** As {@link #ask(String, Question)}, and why. */
    public static <T> T ask(String what, Question<T> question, Explanation why) throws FsException {
        try {
            return waitFor(question);
        } catch (FsException e) {
            throw new FsException(e.errno(), what + ": " + Failures.text(e.errno()), cause(e, why));
        }
    }

    private static Exception cause(FsException e, Explanation why) {
        try {
            String known = e.errno() == Errno.ENOTTY ? "" : why.of(e.errno());
            String reason = known.isEmpty() ? MountAdvice.of(e.errno()) : known;
            return reason.isEmpty() ? e : new Advice(reason);
        } catch (FsException again) {
            // whoever cannot be asked does not say why
            return e;
        }
    }

    /** A mount without a leader, or one that hangs, answers late: then the command says what it waits for. */
    private static <T> T waitFor(Question<T> question) throws FsException {
        return WaitLine.during(
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                "waits for the file system",
                () -> "scoutfs: waits for the file system; 'scoutfs status' says what is in its way",
                question::ask);
    }

    /** As {@link #ask}, for what takes its time. */
    public static void order(String what, Order order, Explanation why) throws FsException {
        ask(
                what,
                () -> {
                    order.give();
                    return true;
                },
                why);
    }

    /** A failure says {@code WHAT: error TEXT (ERRNO)} and ends the command with EIO, whatever it was. */
    public static <T> T askOrEio(String what, Question<T> question) throws FsException {
        return askOrEio(what, question, errno -> "");
    }

    /** As {@link #askOrEio(String, Question)}, and why. */
    public static <T> T askOrEio(String what, Question<T> question, Explanation why) throws FsException {
        try {
            return waitFor(question);
        } catch (FsException e) {
            throw new FsException(Errno.EIO, what + ": error " + Failures.text(e.errno()), cause(e, why));
        }
    }
}
