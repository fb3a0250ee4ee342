package org.scoutfs.app.requests;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.List;
import org.scoutfs.cli.command.DashArgument;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** Paths as arguments, of which {@code -} stands for a list on standard input. */
public final class PathInput {
    private static final int MAX_PATH_BYTES = 32 << 10;
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private PathInput() {}

    /** Receives paths. */
    @FunctionalInterface
    public interface Visitor {
        /** @return whether to go on */
        boolean path(String path) throws FsException, IOException;
    }

    /** @param nul whether the paths of a list end with NUL, and not with the line */
    public static void forEach(List<String> arguments, boolean nul, InputStream in, Visitor visitor)
            throws FsException, IOException {
        DashArgument.requireUnambiguous(arguments);
        for (String path : arguments) {
            if (!(path.equals("-") ? read(in, nul, visitor) : visitor.path(path))) {
                return;
            }
        }
    }

    private static boolean read(InputStream in, boolean nul, Visitor visitor) throws FsException, IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = 0; next >= 0; ) {
            next = in.read();
            if (next >= 0 && next != (nul ? 0 : '\n')) {
                if (next == 0 || bytes.size() == MAX_PATH_BYTES) {
                    throw new FsException(
                            Errno.EINVAL, "standard input is no list of paths; with NUL bytes, use --null");
                }
                bytes.write(next);
                continue;
            }
            String entry = NameText.decode(bytes.toByteArray());
            String path = nul ? entry : withoutEditorMarks(entry);
            if (!path.isEmpty() && !visitor.path(path)) {
                return false;
            }
            bytes.reset();
        }
        return true;
    }

    /** A byte order mark and a carriage return stay only if a file has them in its name. */
    private static String withoutEditorMarks(String line) {
        String plain = line.substring(line.startsWith(BYTE_ORDER_MARK) ? 1 : 0);
        plain = plain.endsWith("\r") ? plain.substring(0, plain.length() - 1) : plain;
        return plain.equals(line) || Files.exists(NameText.path(line), LinkOption.NOFOLLOW_LINKS) ? line : plain;
    }
}
