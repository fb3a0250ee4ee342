package org.scoutfs.device;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.libc.ProcessFiles;

/**
 * File locks of this machine's kernel, also those of other containers. Reading them touches no file system. Asking a
 * file for its locks shows only those that were taken through the same inode, and one block device has an inode for
 * each of its nodes: a container has a node of its own.
 *
 * @param cut whether there may be more
 */
public record KernelLocks(List<Lock> locks, boolean cut) {
    public static final Path FILE = ProcessFiles.ROOT.resolve("locks");

    /** As {@code 2: -> POSIX ADVISORY WRITE 699 00:2f:28457 0 EOF}; the arrow marks a waiter. Leases do not match. */
    private static final Pattern LINE = Pattern.compile(
            "\\d+: +(-> +)?(FLOCK|POSIX|OFDLCK) +\\S+ +(READ|WRITE) +(-?\\d+) (\\w+):(\\w+):(\\d+) (\\d+) (\\d+|EOF)");

    /**
     * One line.
     *
     * @param kind FLOCK, POSIX or OFDLCK
     * @param pid 0 for the lock of an open file description
     * @param last the last byte, or {@link Long#MAX_VALUE}
     */
    public record Lock(
            boolean waits,
            String kind,
            boolean exclusive,
            int pid,
            DeviceNumber device,
            long ino,
            long first,
            long last) {}

    /** @param maxLines for each page of the file the kernel walks its list anew, while no program can take a lock */
    public static KernelLocks read(Path file, long maxLines, Predicate<Lock> wanted) {
        List<Lock> locks = new ArrayList<>();
        try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            String line;
            for (long count = 0; (line = in.readLine()) != null && count < maxLines; count++) {
                Matcher words = LINE.matcher(line);
                if (words.matches() && wanted.test(lock(words))) {
                    locks.add(lock(words));
                }
            }
            return new KernelLocks(locks, line != null);
        } catch (IOException e) {
            // A container may hide the file.
            return new KernelLocks(locks, true);
        }
    }

    /** Whether an open file somewhere has the lock on just this byte; false also if the kernel shows no locks here. */
    static boolean isHeld(long offset) {
        Predicate<Lock> onByte =
                lock -> !lock.waits && lock.kind.equals("OFDLCK") && lock.first == offset && lock.last == offset;
        return !read(FILE, Long.MAX_VALUE, onByte).locks.isEmpty();
    }

    private static Lock lock(Matcher words) {
        return new Lock(
                words.group(1) != null,
                words.group(2),
                words.group(3).equals("WRITE"),
                Math.max(0, Integer.parseInt(words.group(4))),
                new DeviceNumber(Integer.parseInt(words.group(5), 16), Integer.parseInt(words.group(6), 16)),
                Long.parseUnsignedLong(words.group(7)),
                Long.parseLong(words.group(8)),
                words.group(9).equals("EOF") ? Long.MAX_VALUE : Long.parseLong(words.group(9)));
    }
}
