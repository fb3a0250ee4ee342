package org.scoutfs.common.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.device.DeviceException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * How commands fail: one line from the command, then {@code scoutfs: COMMAND failed: TEXT (ERRNO)}, exit code 1; a
 * mistake in the call exits with 64 (spec/interfaces/commands.md). The errno is left out where it would mislead. A
 * stack trace is shown only if SCOUTFS_DEBUG is set.
 */
public final class Failures {
    /** A command failed; also an unknown command. */
    public static final int FAILED = 1;

    /** The call was wrong. */
    public static final int USAGE = 64;

    private static final int COLUMNS = 79;

    /** These commands refuse for many reasons that have no errno, and then throw the nearest one. */
    private static final Set<String> WITH_OWN_REASONS = Set.of("archive", "tape");

    /** These errnos are never thrown for another reason than their text gives. */
    private static final Set<Errno> LITERAL = EnumSet.of(
            Errno.EACCES,
            Errno.EPERM,
            Errno.EEXIST,
            Errno.ENOSPC,
            Errno.EDQUOT,
            Errno.EROFS,
            Errno.ENOTDIR,
            Errno.ENAMETOOLONG,
            Errno.ENOTCONN);

    private Failures() {}

    public static int usage(ParameterException e, String[] args) {
        CommandLine line = e.getCommandLine();
        PrintWriter err = line.getErr();
        String name = name(line);
        if (line.getParent() == null) {
            if (e instanceof UnmatchedArgumentException unmatched
                    && !unmatched.getUnmatched().isEmpty()) {
                err.println(PastedText.explained("scoutfs: unrecognized command: '"
                        + EmptyWords.given(unmatched.getUnmatched().getFirst()) + "'"));
                line.usage(ShownWriter.exact(err));
            } else if (!String.valueOf(e.getMessage()).isEmpty()) {
                err.println("scoutfs: " + EmptyWords.given(String.valueOf(e.getMessage())));
            }
            return FAILED;
        }
        mistake(e, name).forEach(text -> err.println(PastedText.explained(EmptyWords.given(text))));
        wrapped("Try `" + name + " --help' or `" + name + " --usage' for more information.")
                .lines()
                .forEach(err::println);
        return USAGE;
    }

    /**
     * A value that cannot be read has a line of its own, as the reference's commands print it, before the line of the
     * command.
     */
    private static List<String> mistake(ParameterException e, String name) {
        if (e.getCause() instanceof TypeConversionException value && e.getArgSpec() != null) {
            ArgSpec argument = e.getArgSpec();
            String which = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
            String expected = value instanceof BadValue bad ? ", expected " + bad.expected() : "";
            List<String> lines = new ArrayList<>(
                    value instanceof BadValue bad ? bad.lines() : List.of(String.valueOf(value.getMessage())));
            lines.add(name + ": invalid value for " + which + expected);
            return lines;
        }
        String advice = Advice.of(e);
        String text = name + ": " + e.getMessage();
        return advice.isEmpty() ? List.of(text) : List.of(text, name + ": " + advice);
    }

    /**
     * As it is typed after {@code scoutfs}: of a command within a command, such as {@code archive state}, both words.
     */
    static String name(CommandLine line) {
        CommandLine parent = line.getParent();
        return parent == null || parent.getParent() == null
                ? line.getCommandName()
                : name(parent) + " " + line.getCommandName();
    }

    /** Broken at a blank if it does not fit {@link #COLUMNS}. */
    static String wrapped(String text) {
        int end = text.length() < COLUMNS ? -1 : text.lastIndexOf(' ', COLUMNS);
        return end < 0 ? text : text.substring(0, end) + "\n" + text.substring(end + 1);
    }

    /** Returns a failure that is printed in several lines. In any other message, a newline is part of a name. */
    public static FsException ofLines(Errno errno, List<String> lines, @Nullable Advice advice) {
        String text = String.join("\n", lines.stream().map(ShownText::of).toList());
        return new FsException(errno, text, new SeveralLines(advice));
    }

    private static final class SeveralLines extends Exception {
        private static final long serialVersionUID = 1L;

        SeveralLines(@Nullable Advice advice) {
            super(advice);
        }
    }

    public static int failed(Exception e, CommandLine line, ParseResult parsed) {
        PrintWriter err = line.getErr();
        Errno errno = errno(e);
        String text = e.getMessage();
        if (text != null && e.getCause() instanceof SeveralLines) {
            text.lines().forEach(err::println);
        } else if (text != null && !text.isEmpty() && !text.equals(errno.text())) {
            err.println(isAboutNames(errno) ? PastedText.explained(text) : text);
        }
        String advice = Advice.of(e);
        if (!advice.isEmpty()) {
            err.println(name(line) + ": " + advice);
        }
        err.println("scoutfs: " + name(line) + " failed" + (showsErrno(e, name(line)) ? ": " + text(errno) : ""));
        if (System.getenv("SCOUTFS_DEBUG") != null) {
            e.printStackTrace(err);
        }
        return line.getCommandSpec().exitCodeOnExecutionException();
    }

    /**
     * Whether the last line of a failed command ends in the errno. It does if the errno is a cause, or the only one
     * known.
     */
    private static boolean showsErrno(Exception e, String command) {
        Errno errno = errno(e);
        if (e instanceof FsException) {
            return !WITH_OWN_REASONS.contains(command.split(" ", 2)[0])
                    || LITERAL.contains(errno)
                    || comesFromAFile(e, errno)
                    || (errno.text().equals(e.getMessage()) && e.getCause() == null);
        }
        // Other exceptions get EIO for lack of a better errno.
        return errno != Errno.EIO || e instanceof DeviceException || e.getMessage() == null;
    }

    /** Whether a failure has its errno from a call on a file. */
    private static boolean comesFromAFile(Exception e, Errno errno) {
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof FileSystemException file && errno != Errno.EIO && errno(file) == errno) {
                return true;
            }
        }
        return false;
    }

    /** Whether it may come from a name or value that is not what it looks like. */
    private static boolean isAboutNames(Errno errno) {
        return switch (errno) {
            case ENOENT, ENOTDIR, EINVAL, ENODATA -> true;
            default -> false;
        };
    }

    /**
     * Returns one line for a failure: its message, and behind that the errno unless the message has its text already.
     */
    public static String line(FsException e) {
        return line(e, true);
    }

    /**
     * Returns one line for a failure of the archive. It is like {@link #line}, but leaves out an errno that may
     * mislead.
     */
    public static String reason(FsException e) {
        return line(e, LITERAL.contains(e.errno()));
    }

    private static String line(FsException e, boolean withErrno) {
        Errno errno = e.errno();
        String text = String.valueOf(e.getMessage());
        String whole = !withErrno || text.contains(errno.text()) ? text : text + " [" + text(errno) + "]";
        return isAboutNames(errno) ? PastedText.explained(whole) : whole;
    }

    /** {@code TEXT (NUMBER)}. */
    public static String text(Errno errno) {
        return errno.text() + " (" + errno.number() + ")";
    }

    /** The errno that an exception stands for. */
    public static Errno errno(Exception e) {
        return switch (e) {
            case FsException fs -> fs.errno();
            case UnsyncedException unsynced -> unsynced.errno();
            case DeviceException device -> device.errno();
            case NoSuchFileException _ -> Errno.ENOENT;
            case NotDirectoryException _ -> Errno.ENOTDIR;
            case AccessDeniedException _ -> Errno.EACCES;
            case FileAlreadyExistsException _ -> Errno.EEXIST;
            case IOException _ -> Errno.EIO;
            case InterruptedException _ -> Errno.EINTR;
            default -> Errno.EIO;
        };
    }
}
