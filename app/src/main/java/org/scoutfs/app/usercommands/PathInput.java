package org.scoutfs.app.usercommands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.HexFormat;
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
    private static final String BYTE_ORDER_MARK = "\ufeff";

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
        PushbackInputStream bytes = new PushbackInputStream(in, 2);
        byte[] start = bytes.readNBytes(2);
        bytes.unread(start);
        boolean utf16 = !nul && HexFormat.of().formatHex(start).matches("fffe|feff");
        // ISO 8859-1 gives a character for each byte, so names need not be UTF-8.
        Reader text = new BufferedReader(new InputStreamReader(bytes, utf16 ? UTF_16 : ISO_8859_1));
        StringBuilder line = new StringBuilder();
        for (int next = 0; next >= 0; ) {
            next = text.read();
            if (next >= 0 && next != (nul ? 0 : '\n')) {
                requirePath(next, line.length());
                line.append((char) next);
                continue;
            }
            String entry =
                    utf16 ? line.toString() : NameText.decode(line.toString().getBytes(ISO_8859_1));
            String path = nul ? entry : meantPath(entry);
            if (!path.isEmpty() && !visitor.path(path)) {
                return false;
            }
            line.setLength(0);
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
     * Returns the path that a line means; empty for a line of blanks. A file with exactly that name comes first. Blanks
     * around a path are dropped only if that finds a file, because the line may name one that was removed.
     */
    private static String meantPath(String line) {
        String stripped = PastedText.strip(line);
        if (stripped.equals(line) || exists(line)) {
            return line;
        }
        String plain = line.substring(line.startsWith(BYTE_ORDER_MARK) ? 1 : 0);
        plain = plain.endsWith("\r") ? plain.substring(0, plain.length() - 1) : plain;
        return exists(plain) || !(stripped.isEmpty() || exists(stripped)) ? plain : stripped;
    }

    private static boolean exists(String path) {
        return Files.exists(NameText.path(path), LinkOption.NOFOLLOW_LINKS);
    }
}
