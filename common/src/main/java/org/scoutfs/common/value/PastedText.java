package org.scoutfs.common.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;
import org.scoutfs.libc.NameText;

/**
 * Text as people paste and save it: with no-break spaces from a web page, line ends and a byte order mark from Windows,
 * dashes and quotes from a word processor. Where only ASCII means anything, as in numbers, what cannot be seen is left
 * out of account; where any character may be meant, as in names, a message tells which one it is.
 */
public final class PastedText {
    /** Blanks, dashes and quotes other than those of ASCII. */
    private static final Pattern LOOK_ALIKE =
            Pattern.compile("[\\p{Zs}\\p{Pd}\\p{Pi}\\p{Pf}\u201a\u201e\u2212&&[^ -]]");

    private PastedText() {}

    /**
     * Returns a text as UTF-8, without its byte order mark. Input without a mark passes unchanged, so names that are no
     * UTF-8 keep their bytes, and messages spell those out.
     */
    public static InputStream utf8(InputStream saved) throws IOException {
        BOMInputStream in = BOMInputStream.builder()
                .setInputStream(saved)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
        if (!in.hasBOM() || in.hasBOM(ByteOrderMark.UTF_8)) {
            return in;
        }
        Reader text = new InputStreamReader(in, Charset.forName(in.getBOMCharsetName()));
        return ReaderInputStream.builder().setReader(text).setCharset(UTF_8).get();
    }

    /** Returns the text of a file by {@link #utf8}, as {@link NameText} decodes it. */
    public static String decode(byte[] bytes) {
        try {
            return NameText.decode(utf8(new ByteArrayInputStream(bytes)).readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without blanks and anything else that cannot be seen at both ends. */
    public static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    /** With a plain blank for every character that cannot be seen. */
    public static String withPlainBlanks(String text) {
        StringBuilder plain = new StringBuilder(text);
        for (int i = 0; i < plain.length(); i++) {
            if (isBlank(plain.charAt(i))) {
                plain.setCharAt(i, ' ');
            }
        }
        return plain.toString();
    }

    /** Whether nothing of it can be seen: blanks of any kind, control and format characters. */
    private static boolean isBlank(char c) {
        return switch (Character.getType(c)) {
            case Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.CONTROL,
                    Character.FORMAT -> true;
            default -> false;
        };
    }

    /**
     * Names the first character that only looks like one of ASCII; empty if there is none. Invisible characters need no
     * remark, because all messages spell them out.
     */
    public static String remark(String text) {
        Matcher found = LOOK_ALIKE.matcher(text);
        if (!found.find()) {
            return "";
        }
        int c = text.codePointAt(found.start());
        return "'%c' is U+%04X, %s".formatted(c, c, Character.getName(c));
    }

    /** A text with its {@link #remark} behind it. */
    public static String explained(String text) {
        String remark = remark(text);
        return remark.isEmpty() ? text : text + " (" + remark + ")";
    }
}
