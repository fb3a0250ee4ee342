package org.scoutfs.common.output;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import org.scoutfs.libc.NameText;

/** Writes text whose names may not be UTF-8 as the bytes that {@link NameText} makes of it. */
public final class ByteText {
    private ByteText() {}

    /** A writer of such text, whatever the locale. Nothing splits a character of two halves over two calls. */
    public static Writer writer(OutputStream to) {
        return new Writer() {
            @Override
            public void write(char[] chars, int offset, int length) throws IOException {
                to.write(NameText.encode(new String(chars, offset, length)));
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
