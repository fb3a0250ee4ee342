package org.scoutfs.app.remote;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Set;
import org.scoutfs.cli.output.ByteText;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * The answer to a request, which only its owner may read. It is {@code NAME.working} while it grows, and then
 * {@code NAME.answer.txt}, also if a signal or its limit ends the process.
 */
final class AnswerFile implements AutoCloseable {
    private static final long MAX_BYTES = 16 << 20;

    /** Leaves room for the endings in a name of 255 bytes. */
    private static final int MAX_STEM_BYTES = 200;

    private static final int MAX_ATTEMPTS = 100;

    private final Path folder;
    private final String stem;
    private final Path working;
    private final OutputStream file;
    private final PrintWriter writer = new PrintWriter(ByteText.writer(new Limited()), true);
    private long bytes;
    private boolean ended;

    AnswerFile(Path folder, String stem) throws IOException {
        byte[] name = NameText.encode(stem);
        this.folder = folder;
        this.stem = NameText.decode(Arrays.copyOf(name, Math.min(name.length, MAX_STEM_BYTES)));
        this.working = named("." + ProcessHandle.current().pid() + ".working");
        this.file = new BufferedOutputStream(Channels.newOutputStream(Files.newByteChannel(
                working,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))));
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> endEarly("The request was stopped. Save it again to go on.")));
    }

    private Path named(String ending) {
        return folder.resolve(NameText.path(stem + ending));
    }

    PrintWriter writer() {
        return writer;
    }

    void line(String text) {
        writer.println(text);
    }

    synchronized void discard() throws IOException {
        ended = true;
        file.close();
        Files.delete(working);
    }

    private synchronized void endEarly(String why) {
        try {
            if (!ended) {
                file.write(NameText.encode("\n" + why + "\n"));
                end();
            }
        } catch (IOException e) {
            System.err.println(Reason.of(e));
        }
    }

    @Override
    public void close() throws IOException {
        writer.flush();
        end();
    }

    /** The folder is sticky, so a name that another user has taken cannot be replaced. */
    private synchronized void end() throws IOException {
        if (ended) {
            return;
        }
        ended = true;
        file.close();
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(
                        working,
                        named((attempt == 1 ? "" : "." + attempt) + ".answer.txt"),
                        StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private synchronized void append(byte[] more, int from, int count) throws IOException {
        if (ended) {
            return;
        }
        try {
            file.write(more, from, count);
        } catch (IOException e) {
            // A PrintWriter would hide it, and the answer would seem complete.
            System.err.println("cannot write the answer: " + Reason.of(e));
            Runtime.getRuntime().halt(1);
        }
        bytes += count;
        if (bytes > MAX_BYTES) {
            endEarly("The request was stopped, since its answer has 16 MiB. Ask for less at a time.");
            Runtime.getRuntime().halt(0);
        }
    }

    private final class Limited extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            append(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] more, int from, int count) throws IOException {
            append(more, from, count);
        }
    }
}
