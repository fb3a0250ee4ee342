package org.scoutfs.common.output;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import org.scoutfs.libc.NameText;

/** Text with names in it that may not be UTF-8, and back to bytes without loss, as {@link NameText} has it. */
public final class ByteText {
    private ByteText() {}

    public static String decode(byte[] bytes) {
        return NameText.decode(bytes);
    }

    public static byte[] encode(String text) {
        return NameText.encode(text);
    }

    /** A writer of such text, whatever the locale. Nothing splits a character of two halves over two calls. */
    public static Writer writer(OutputStream to) {
        return new Writer() {
            @Override
            public void write(char[] chars, int offset, int length) throws IOException {
                to.write(encode(new String(chars, offset, length)));
            }

            @Override
            public void flush() throws IOException {
                to.flush();
            }

            @Override
            public void close() throws IOException {
                to.close();
            }
        };
    }
}
