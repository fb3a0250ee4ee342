package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.ProcessFiles;

/**
 * Identifies one process among those of all hosts, so that other processes on its host can check whether it has ended.
 *
 * @param place the boot id of the kernel, and the namespace in which the pid is valid
 * @param start when the process started, in ticks since boot. It is needed because pids are reused.
 */
public record ProcessIdentity(String place, long pid, String start) {

    /** Returns the identity of this process, or null if there is no /proc. */
    public static @Nullable ProcessIdentity ofThis() {
        long pid = ProcessHandle.current().pid();
        try {
            return new ProcessIdentity(bootAndNamespace(), pid, start(pid));
        } catch (IOException e) {
            return null;
        }
    }

    private static String bootAndNamespace() throws IOException {
        String boot = ProcessFiles.host("sys/kernel/random/boot_id");
        String namespace = Files.readSymbolicLink(ProcessFiles.path(ProcessFiles.SELF, "ns/pid"))
                .toString()
                .replaceAll("[^0-9]", "");
        return boot + "/" + namespace;
    }

    private static String start(long pid) throws IOException {
        return ProcessFiles.PROC.stat(pid).get(ProcessFiles.START_TICKS);
    }

    public String text() {
        return place + " " + pid + " " + start;
    }

    /** Parses what {@link #text} has written. Returns null if the text is malformed. */
    public static @Nullable ProcessIdentity parse(String text) {
        String[] words = text.split(" ", -1);
        return words.length == 3 && words[1].matches("[0-9]{1,18}")
                ? new ProcessIdentity(words[0], Long.parseLong(words[1]), words[2])
                : null;
    }

    /**
     * Whether the identified process is visible from here: it has the same kernel boot and process namespace as this
     * one.
     */
    boolean isOfThisHost() {
        try {
            return place.equals(bootAndNamespace());
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether the process is known to have ended. Returns false for a process on another host, whose fate is unknown.
     */
    public boolean hasEnded() {
        try {
            return isOfThisHost() && !start.equals(start(pid));
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
