package org.scoutfs.filelock;

import java.util.HexFormat;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.libc.NameText;

/**
 * A holder or a waiter, as {@code scoutfs locks} lists it (spec/cluster/requests.md#file_lock_list).
 *
 * @param range its owner means nothing
 * @param local whether it holds on its host only
 * @param pid 0 if it is not known
 * @param uid {@link #NO_USER} if it is not known
 * @param program users' text; empty if it is not known
 */
public record ListedLock(long ino, RangeLock range, boolean waiting, boolean local, int pid, int uid, String program) {
    public static final int NO_USER = -1;

    private static final int MAX_PROGRAM_BYTES = 64;

    public static ListedLock of(FileLockEntry entry, boolean local) {
        Locker locker = entry.locker();
        return new ListedLock(entry.ino(), entry.lock(), entry.waiting(), local, locker.pid(), locker.uid(), "");
    }

    public ListedLock withProcess(int newUid, String newProgram) {
        return new ListedLock(ino, range, waiting, local, pid, newUid, newProgram);
    }

    public String state() {
        return waiting ? "waits" : "holds";
    }

    public String kind() {
        return range.flock() ? "flock" : "fcntl";
    }

    public String mode() {
        return range.exclusive() ? "write" : "read";
    }

    String line() {
        return state() + " " + Long.toUnsignedString(ino) + " " + kind() + " " + mode() + " " + range.start() + " "
                + range.end() + " " + (local ? "local" : "cluster") + " " + pid + " " + Integer.toUnsignedString(uid)
                + " " + hex(program) + "\n";
    }

    /** @throws IllegalArgumentException if these are not the words of a {@link #line} */
    static ListedLock parse(String[] words) {
        if (words.length < 10 || words[9].length() > 2 * MAX_PROGRAM_BYTES) {
            throw new IllegalArgumentException("a damaged line of a lock");
        }
        RangeLock range = new RangeLock(
                RangeLock.FOREIGN,
                words[2].equals("flock"),
                words[3].equals("write"),
                Long.parseLong(words[4]),
                Long.parseLong(words[5]));
        return new ListedLock(
                Long.parseUnsignedLong(words[1]),
                range,
                words[0].equals("waits"),
                words[6].equals("local"),
                Integer.parseInt(words[7]),
                Integer.parseUnsignedInt(words[8]),
                unhex(words[9]));
    }

    /** A name of any bytes as one word. */
    public static String hex(String name) {
        return HexFormat.of().formatHex(NameText.encode(name));
    }

    /** @throws IllegalArgumentException if it is not of {@link #hex} */
    public static String unhex(String word) {
        return NameText.decode(HexFormat.of().parseHex(word));
    }
}
