package org.scoutfs.app.control;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.format.wire.RangeLock;

/**
 * The file locks that the kernel keeps for one mount, from {@code /proc/locks}. Reading them does not touch the mount.
 *
 * @param locks without user and program. Those of open file descriptions have no process either
 * @param cut whether there may be more
 */
record KernelLocks(List<ListedLock> locks, boolean cut) {
    static final Path FILE = Path.of("/proc/locks");

    /** For each page of the file the kernel walks its list from the start, while no program can take a lock. */
    static final int MAX_LINES = 50_000;

    /** As {@code 2: -> POSIX ADVISORY WRITE 699 00:2f:28457 0 EOF}; the arrow marks a waiter. Leases do not match. */
    private static final Pattern LINE = Pattern.compile(
            "\\d+: +(-> +)?(FLOCK|POSIX|OFDLCK) +\\S+ +(READ|WRITE) +(-?\\d+) \\w+:\\w+:(\\d+) (\\d+) (\\d+|EOF)");

    static KernelLocks read(Path file, DeviceNumber device) {
        String ofDevice = " %02x:%02x:".formatted(device.major(), device.minor());
        List<ListedLock> locks = new ArrayList<>();
        try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            for (int count = 0; count < MAX_LINES; count++) {
                String line = in.readLine();
                if (line == null) {
                    return new KernelLocks(locks, false);
                }
                Matcher words = LINE.matcher(line);
                if (line.contains(ofDevice) && words.matches()) {
                    locks.add(lock(words));
                }
            }
        } catch (IOException e) {
            // A container may hide the file.
            return new KernelLocks(locks, true);
        }
        return new KernelLocks(locks, true);
    }

    private static ListedLock lock(Matcher words) {
        RangeLock range = new RangeLock(
                RangeLock.FOREIGN,
                words.group(2).equals("FLOCK"),
                words.group(3).equals("WRITE"),
                Long.parseLong(words.group(6)),
                words.group(7).equals("EOF") ? Long.MAX_VALUE : Long.parseLong(words.group(7)));
        int pid = Math.max(0, Integer.parseInt(words.group(4)));
        return new ListedLock(
                Long.parseUnsignedLong(words.group(5)),
                range,
                words.group(1) != null,
                true,
                pid,
                ListedLock.NO_USER,
                "");
    }
}
