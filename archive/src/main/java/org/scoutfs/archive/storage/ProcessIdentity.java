package org.scoutfs.archive.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Names one process among those of all hosts, so that others on the same host can tell that it has ended.
 *
 * @param place start of a kernel, and the namespace in which the process has its number
 * @param start when it began, in ticks since the kernel did: numbers are used again
 */
record ProcessIdentity(String place, long pid, String start) {
    private static final Path PROCESSES = Path.of("/proc");

    /** In /proc/PID/stat, counted from the state: proc(5). */
    private static final int START = 19;

    /** Null where there is no /proc. */
    static @Nullable ProcessIdentity ofThis() {
        long pid = ProcessHandle.current().pid();
        try {
            return new ProcessIdentity(placeOfThis(), pid, start(pid));
        } catch (IOException e) {
            return null;
        }
    }

    private static String placeOfThis() throws IOException {
        String boot =
                Files.readString(PROCESSES.resolve("sys/kernel/random/boot_id")).strip();
        String namespace = Files.readSymbolicLink(PROCESSES.resolve("self/ns/pid"))
                .toString()
                .replaceAll("[^0-9]", "");
        return boot + "/" + namespace;
    }

    private static String start(long pid) throws IOException {
        String line =
                Files.readString(PROCESSES.resolve(Long.toString(pid)).resolve("stat"), StandardCharsets.ISO_8859_1);
        // the command's name before may have blanks and brackets
        return line.substring(line.lastIndexOf(')') + 2).split(" ", -1)[START];
    }

    String text() {
        return place + " " + pid + " " + start;
    }

    /** Null if it is no such text. */
    static @Nullable ProcessIdentity parse(String text) {
        String[] words = text.split(" ", -1);
        return words.length == 3 && words[1].matches("[0-9]{1,18}")
                ? new ProcessIdentity(words[0], Long.parseLong(words[1]), words[2])
                : null;
    }

    /** Whether this process can see that one: both have the same kernel and the same namespace of processes. */
    boolean isOfThisHost() {
        try {
            return place.equals(placeOfThis());
        } catch (IOException e) {
            return false;
        }
    }

    /** Certain if true: of processes elsewhere nothing is known. */
    boolean hasEnded() {
        try {
            return isOfThisHost() && !start.equals(start(pid));
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
