package org.scoutfs.app.support;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * The file that is made, for its owner alone. Parts are taken one after the other; one that goes on after its time was
 * over adds nothing more. The monitor guards the file.
 */
final class SupportArchive implements AutoCloseable {
    /** Of one text: the end of it. Threads, logs and the like are far smaller. */
    private static final int MAX_CHARS = 16 << 20;

    private static final int BLOCK = 512;
    private static final int NAME_BYTES = 100;
    private static final int PREFIX_BYTES = 155;

    private static final Pattern SECRET = Pattern.compile(
            "((?:pass(?:word|wd|phrase)?|pwd|secret|token|credential|api.?key|private.?key)"
                    + "\\w*[\"']?\\h*[=:\\h]\\h*)(\"[^\"\\n]*\"|'[^'\\n]*'|\\S+)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern LOGIN_IN_URL = Pattern.compile("(?<=://)[^\\s/]+(?=@)");

    private final Path file;
    private final String folder;
    private final long seconds;
    private final UnaryOperator<String> obscured;
    private final FileChannel channel;
    private final GZIPOutputStream tar;
    private final List<String> report = new ArrayList<>();

    /** Something that is taken. What was added within its time stays. */
    record Part(String name, long limitMs, Source source) {}

    /** Gets the texts of a part. */
    @FunctionalInterface
    interface Source {
        void take(Target to) throws IOException, InterruptedException;
    }

    /**
     * @param file must not exist
     * @param folder that all files in it have above them
     * @param seconds Unix time that all files in it have
     * @param obscured puts other words for names
     */
    SupportArchive(Path file, String folder, long seconds, UnaryOperator<String> obscured) throws IOException {
        this.file = file;
        this.folder = folder;
        this.seconds = seconds;
        this.obscured = obscured;
        this.channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        this.tar = new GZIPOutputStream(Channels.newOutputStream(channel), 1 << 16);
    }

    /** Where a part puts its texts, until its time is over. */
    final class Target {
        private final List<String> missed = new ArrayList<>();
        private boolean over;
        private int texts;

        /** @param path within the archive */
        void add(String path, String text) throws IOException {
            synchronized (SupportArchive.this) {
                if (!over) {
                    SupportArchive.this.add(path, text);
                    texts++;
                }
            }
        }

        /** Tells what could not be had, and why. */
        void miss(String what) {
            synchronized (SupportArchive.this) {
                if (!over) {
                    missed.add(what);
                }
            }
        }

        private boolean take(Source source) {
            try {
                source.take(this);
            } catch (Exception e) {
                miss(Reason.of(e));
            }
            return true;
        }
    }

    /** @return what was taken and what was not, a line for each */
    List<String> take(Part part) throws InterruptedException {
        Target to = new Target();
        if (new TimedCalls<Boolean>()
                .ask(Map.of(part.name, () -> to.take(part.source)), part.limitMs)
                .isEmpty()) {
            to.miss("the rest did not come within " + part.limitMs / 1000 + " s");
        }
        synchronized (this) {
            to.over = true;
        }
        List<String> lines = new ArrayList<>();
        if (to.texts > 0) {
            lines.add("taken      " + part.name);
        }
        to.missed.forEach(what -> lines.add("not taken  " + part.name + ": " + what));
        report.addAll(lines);
        return lines;
    }

    private synchronized void add(String path, String text) throws IOException {
        String end = text.length() <= MAX_CHARS
                ? text
                : "(only the end is here)\n" + text.substring(text.length() - MAX_CHARS);
        String withoutLogins = LOGIN_IN_URL.matcher(end).replaceAll("taken-out");
        byte[] clean =
                NameText.encode(obscured.apply(SECRET.matcher(withoutLogins).replaceAll("$1(taken out)")));
        tar.write(header(folder + "/" + path, clean.length, seconds));
        tar.write(clean);
        tar.write(new byte[Math.floorMod(-clean.length, BLOCK)]);
    }

    /** What stands before a regular file in the format of POSIX.1-1988, which every tar reads. */
    private static byte[] header(String path, long size, long seconds) throws IOException {
        String name = new String(NameText.encode(path), StandardCharsets.ISO_8859_1);
        int slash = name.length() <= NAME_BYTES ? -1 : name.indexOf('/', name.length() - NAME_BYTES - 1);
        if (name.length() - slash - 1 > NAME_BYTES || slash > PREFIX_BYTES) {
            throw new IOException("too long for an archive: " + path);
        }
        String before = filled(name.substring(slash + 1), NAME_BYTES) + "0000600\0" + "0000000\0".repeat(2)
                + "%011o\0%011o\0".formatted(size, seconds);
        // type and link, magic, owners and devices, prefix
        String after =
                filled("0", 101) + filled("ustar\0" + "00", 88) + filled(name.substring(0, Math.max(0, slash)), 167);
        int sum = (before + " ".repeat(8) + after).chars().sum();
        return (before + "%06o\0 ".formatted(sum) + after).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String filled(String text, int length) {
        return text + "\0".repeat(length - text.length());
    }

    /** Completes the file, and syncs it. */
    @Override
    public synchronized void close() throws IOException {
        add("report.txt", String.join("\n", report) + "\n");
        tar.write(new byte[2 * BLOCK]);
        try (tar) {
            tar.finish();
            channel.force(true);
        }
    }

    /** Nothing is left of it. */
    void remove() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            // its owner sees it
        }
    }
}
