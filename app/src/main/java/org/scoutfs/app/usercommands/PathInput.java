package org.scoutfs.app.usercommands;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.List;
import org.scoutfs.common.command.DashArgument;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** Reads the path arguments of a command. The argument {@code -} stands for a list of paths on standard input. */
public final class PathInput {
    private static final int MAX_PATH_BYTES = 32 << 10;

    private PathInput() {}

    /** Receives paths. */
    @FunctionalInterface
    public interface Visitor {
        /** @return whether to continue with the next path */
        boolean path(String path) throws FsException, IOException;
    }

    /**
     * Passes each path to a visitor.
     *
     * @param nul whether the paths on standard input end with NUL rather than with a newline
     */
    public static void forEach(List<String> arguments, boolean nul, InputStream in, Visitor visitor)
            throws FsException, IOException {
        forEach(arguments, nul, in, visitor, visitor);
    }

    /**
     * Works like {@link #forEach}, for a visitor that walks each directory itself. A listed path below a directory that
     * the list has just named, as in the output of find, is skipped.
     */
    static void forEachTree(List<String> arguments, boolean nul, InputStream in, Visitor visitor)
            throws FsException, IOException {
        ListedTrees trees = new ListedTrees();
        forEach(arguments, nul, in, visitor, path -> !trees.add(path) || visitor.path(path));
    }

    private static void forEach(List<String> arguments, boolean nul, InputStream in, Visitor typed, Visitor listed)
            throws FsException, IOException {
        DashArgument.requireUnambiguous(arguments);
        for (String path : arguments) {
            if (!(path.equals("-") ? read(in, nul, listed) : typed.path(path))) {
                return;
            }
        }
    }

    private static boolean read(InputStream in, boolean nul, Visitor visitor) throws FsException, IOException {
        InputStream list = new BufferedInputStream(nul ? in : PastedText.utf8(in));
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = 0; next >= 0; ) {
            next = list.read();
            if (next >= 0 && next != (nul ? 0 : '\n')) {
                requirePath(next, line.size());
                line.write(next);
                continue;
            }
            String entry = NameText.decode(line.toByteArray());
            String path = nul ? entry : pathOfLine(entry);
            if (!path.isEmpty() && !visitor.path(path)) {
                return false;
            }
            line.reset();
        }
        return true;
    }

    private static void requirePath(int next, int length) throws FsException, IOException {
        if (next == 0) {
            throw new FsException(
                    Errno.EINVAL,
                    "standard input has NUL bytes: use --null for a list from find -print0, and save a list in UTF-16"
                            + " with a byte order mark, or as UTF-8");
        }
        if (length == MAX_PATH_BYTES) {
            throw new LimitedInput.TooLongException(
                    "standard input is no list of paths with a newline after each: an entry", MAX_PATH_BYTES);
        }
    }

    /**
     * Returns the path on a line; empty for a line of blanks. A carriage return at the end belongs to the line end,
     * unless a file has that name, as the {@code Icon} files of macOS do.
     */
    private static String pathOfLine(String line) {
        boolean crlf = line.endsWith("\r") && !Files.exists(NameText.path(line), LinkOption.NOFOLLOW_LINKS);
        return line.isBlank() ? "" : line.substring(0, line.length() - (crlf ? 1 : 0));
    }
}
