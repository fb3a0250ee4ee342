package org.scoutfs.app.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** The ways of Java to read a file, as a program for {@code wait_errors.py}. */
final class JavaReads {
    private interface Way {
        void run(Path source, Path target) throws IOException;
    }

    private static final Map<String, Way> WAYS = Map.of(
            "Files.copy", (source, target) -> Files.copy(source, target),
            "Files.move", (source, target) -> Files.move(source, target),
            "Files.readAllBytes", (source, _) -> Objects.requireNonNull(Files.readAllBytes(source)),
            "Files.readAllLines", (source, _) -> Objects.requireNonNull(Files.readAllLines(source)),
            "FileInputStream.transferTo", JavaReads::copyStreams,
            "FileChannel.transferTo", JavaReads::copyChannels,
            "FileChannel.read", JavaReads::readChannel);

    private JavaReads() {}

    public static void main(String[] arguments) throws IOException {
        System.out.println(String.join(" ", WAYS.keySet()));
        BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = questions.readLine(); line != null; line = questions.readLine()) {
            String[] words = line.split(" ", -1);
            try {
                Objects.requireNonNull(WAYS.get(words[0])).run(Path.of(words[1]), Path.of(words[2]));
                System.out.println("done");
            } catch (IOException e) {
                System.out.println("failed");
            }
        }
    }

    private static void copyStreams(Path source, Path target) throws IOException {
        try (FileInputStream in = new FileInputStream(source.toFile());
                FileOutputStream out = new FileOutputStream(target.toFile())) {
            in.transferTo(out);
        }
    }

    private static void copyChannels(Path source, Path target) throws IOException {
        try (FileChannel in = FileChannel.open(source);
                FileChannel out = FileChannel.open(target, CREATE, WRITE)) {
            in.transferTo(0, in.size(), out);
        }
    }

    private static void readChannel(Path source, Path unused) throws IOException {
        try (FileChannel in = FileChannel.open(source)) {
            in.read(ByteBuffer.allocate(4096));
        }
    }
}
