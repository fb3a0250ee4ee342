package org.scoutfs.app.requestfiles;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Set;
import org.scoutfs.common.command.ShownWriter;
import org.scoutfs.common.output.ByteText;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * The answer to a request, which only its owner may read. It has its name from the start and grows line by line, so it
 * shows what was done however the process ends.
 */
final class AnswerFile implements AutoCloseable {
    private static final long MAX_BYTES = 16 << 20;

    /** Leaves room for the ending in a name of 255 bytes. */
    private static final int MAX_STEM_BYTES = 200;

    private static final int MAX_ATTEMPTS = 100;

    private final OutputStream file;
    private final PrintWriter writer = new ShownWriter(new PrintWriter(ByteText.writer(new Limited()), true));
    private long bytes;

    /** @throws IOException unless the file exists with its first line */
    AnswerFile(Path folder, String stem, String firstLine) throws IOException {
        byte[] name = NameText.encode(stem);
        this.file = create(folder, NameText.decode(Arrays.copyOf(name, Math.min(name.length, MAX_STEM_BYTES))));
        file.write(NameText.encode(ShownText.ofLines(firstLine) + "\n"));
    }

    /** The folder is sticky, so only an earlier answer of the same user can be replaced. */
    private static OutputStream create(Path folder, String stem) throws IOException {
        for (int attempt = 1; ; attempt++) {
            Path path = folder.resolve(NameText.path(stem + (attempt == 1 ? "" : "." + attempt) + ".answer.txt"));
            try {
                Files.deleteIfExists(path);
                return Channels.newOutputStream(Files.newByteChannel(
                        path,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    PrintWriter writer() {
        return writer;
    }

    void line(String text) {
        writer.println(text);
    }

    @Override
    public void close() throws IOException {
        writer.flush();
        file.close();
    }

    /** Ends the process where the answer cannot go on: a PrintWriter would hide that from the command. */
    private final class Limited extends OutputStream {
        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] more, int from, int count) {
            try {
                file.write(more, from, count);
                bytes += count;
                if (bytes > MAX_BYTES) {
                    file.write(NameText.encode(
                            "\nNot everything was done: the answer has 16 MiB. Ask for less at a time.\n"));
                    Runtime.getRuntime().halt(0);
                }
            } catch (IOException e) {
                System.err.println("cannot write the answer: " + Reason.of(e));
                Runtime.getRuntime().halt(1);
            }
        }
    }
}
