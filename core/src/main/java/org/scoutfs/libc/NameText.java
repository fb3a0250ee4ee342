package org.scoutfs.libc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Names of files as text, and back without loss. Names are bytes, mostly UTF-8 but not always; a byte that is no part
 * of UTF-8 becomes the lone surrogate U+DC00 + byte, which no proper text contains, and that byte again on the way out.
 *
 * <p>A {@link Path} keeps the bytes of its names, but makes text of them as the locale says, and refuses text that the
 * locale does not have. So whoever has a name as text and wants a path, or the other way round, does it here, whatever
 * the locale. {@code path.toString()} and {@code path.toFile()} are for names that are known to be ASCII.
 */
public final class NameText {
    private static final char ESCAPE = 0xDC00;

    /** Nothing can be below it: asking for a URI of what is there reaches no file system that might not answer. */
    private static final Path NOWHERE = Path.of("/dev/null");

    private NameText() {}

    public static String decode(byte[] bytes) {
        String valid = new String(bytes, UTF_8);
        if (valid.indexOf('\ufffd') < 0) {
            return valid;
        }
        CharsetDecoder decoder = UTF_8.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (true) {
            CoderResult result = decoder.decode(in, out, true);
            if (!result.isError()) {
                return out.flip().toString();
            }
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (ESCAPE + Byte.toUnsignedInt(in.get())));
            }
        }
    }

    public static byte[] encode(String text) {
        byte[] valid = text.getBytes(UTF_8);
        // A lone surrogate has become a question mark.
        if (!hasQuestionMark(valid)) {
            return valid;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length() + 16);
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            if (isByte(text, i)) {
                bytes.writeBytes(text.substring(from, i).getBytes(UTF_8));
                bytes.write(text.charAt(i) - ESCAPE);
                from = i + 1;
            }
        }
        bytes.writeBytes(text.substring(from).getBytes(UTF_8));
        return bytes.toByteArray();
    }

    private static boolean hasQuestionMark(byte[] bytes) {
        for (byte b : bytes) {
            if (b == '?') {
                return true;
            }
        }
        return false;
    }

    private static boolean isByte(String text, int at) {
        char c = text.charAt(at);
        return c >= ESCAPE + 0x80 && c <= ESCAPE + 0xff && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
    }

    public static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /**
     * The path with these names.
     *
     * @throws java.nio.file.InvalidPathException for text with a NUL, which no name can have
     */
    public static Path path(String text) {
        Path path = isAscii(text) ? Path.of(text) : fromBytes(text);
        return WorkingDirectory.LOST == null || path.isAbsolute() ? path : WorkingDirectory.LOST.resolve(path);
    }

    private static Path fromBytes(String text) {
        StringBuilder uri = new StringBuilder("file:///");
        for (byte b : encode(text)) {
            if (b == '/' || b >= '0' && b <= '9' || b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z') {
                uri.append((char) b);
            } else if (b == 0) {
                return Path.of("\0");
            } else {
                uri.append('%').append(Character.forDigit(b >> 4 & 0xf, 16)).append(Character.forDigit(b & 0xf, 16));
            }
        }
        // a URI's path is absolute and its bytes are taken as they are
        Path absolute = Path.of(URI.create(uri.toString()));
        return text.startsWith("/") ? absolute : absolute.subpath(0, absolute.getNameCount());
    }

    /** What {@link #path} makes this path of again. */
    public static String of(Path path) {
        String text = path.toString();
        if (isAscii(text)) {
            return text;
        }
        StringBuilder exact = new StringBuilder(path.isAbsolute() ? "/" : "");
        for (int i = 0; i < path.getNameCount(); i++) {
            exact.append(i == 0 ? "" : "/").append(decode(name(path.getName(i))));
        }
        return exact.toString();
    }

    /**
     * The JVM keeps the name of the directory in which it was started as text, and leads relative paths to nowhere if
     * that is not the same.
     */
    private static final class WorkingDirectory {
        /** What to put before relative paths; null if they need nothing. */
        static final @Nullable Path LOST = lost();

        private static @Nullable Path lost() {
            Path known = Path.of("").toAbsolutePath();
            // a question mark may stand for what the locale does not have
            if (isAscii(known.toString()) && known.toString().indexOf('?') < 0) {
                return null;
            }
            try {
                Path real = Files.readSymbolicLink(ProcessFiles.path(ProcessFiles.SELF, "cwd"));
                return real.equals(known) ? null : real;
            } catch (IOException e) {
                // no /proc
                return null;
            }
        }
    }

    /** The bytes of one name. */
    private static byte[] name(Path name) {
        String uri = NOWHERE.resolve(name).toUri().getRawPath();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = uri.lastIndexOf('/') + 1; i < uri.length(); i++) {
            char c = uri.charAt(i);
            if (c == '%') {
                bytes.write(Integer.parseInt(uri, i + 1, i + 3, 16));
                i += 2;
            } else {
                bytes.write(c);
            }
        }
        return bytes.toByteArray();
    }

    /** A name as system calls take it, ended by a NUL. */
    public static MemorySegment allocate(Arena arena, String name) {
        byte[] bytes = encode(name);
        MemorySegment memory = arena.allocate(bytes.length + 1L);
        MemorySegment.copy(bytes, 0, memory, ValueLayout.JAVA_BYTE, 0, bytes.length);
        return memory;
    }

    /** Each byte as printf(1) takes it: so a shell gets text that the JVM cannot put on a command line. */
    public static String octal(String text) {
        StringBuilder octal = new StringBuilder();
        for (byte b : encode(text)) {
            octal.append('\\').append(Integer.toOctalString(0x200 | b & 0xff).substring(1));
        }
        return octal.toString();
    }
}
