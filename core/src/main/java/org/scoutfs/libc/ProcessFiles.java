package org.scoutfs.libc;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads what {@code /proc} says of the host, processes and threads, in the formats of proc(5). Tests replace
 * {@link #PROC} by a model. Safe for all threads.
 */
public interface ProcessFiles {
    /** Stands for this process, whose number {@code /proc} may not know if it is that of another pid namespace. */
    long SELF = Long.MIN_VALUE;

    /** Stands for the calling thread, which may have left the namespaces of the others. */
    long THREAD = SELF + 1;

    Path ROOT = Path.of("/proc");

    /** Indexes into {@link #stat}. */
    int STATE = 0;

    int PARENT = 1;
    int USER_TICKS = 11;
    int THREADS = 17;
    int START_TICKS = 19;

    /** The files of this machine. */
    ProcessFiles PROC = (id, name) -> Files.readString(path(id, name), StandardCharsets.ISO_8859_1);

    /** Returns {@code /proc/ID/NAME}. */
    static Path path(long id, String name) {
        return ROOT.resolve(id == SELF ? "self" : id == THREAD ? "thread-self" : Long.toString(id), name);
    }

    /** Returns a path that leads to the file of a descriptor of this process, whatever its name is now. */
    static Path descriptor(int fd) {
        return path(SELF, "fd/" + fd);
    }

    /** Returns the text of a file about the whole host, such as {@code meminfo}, without blanks at its ends. */
    static String host(String name) throws IOException {
        return NameText.decode(Files.readAllBytes(ROOT.resolve(name))).strip();
    }

    /** Returns the effective user of a process. */
    static int uid(long id) throws IOException {
        return (Integer) Files.getAttribute(path(id, ""), "unix:uid");
    }

    /** Returns the text of the link {@code ns/KIND}, or nothing if it is hidden or the kernel has none of the kind. */
    static String namespace(long id, String kind) {
        try {
            return Files.readSymbolicLink(path(id, "ns/" + kind)).toString();
        } catch (IOException e) {
            return "";
        }
    }

    /** Whether this process is in the user namespace that the kernel begins with (PROC_USER_INIT_INO). */
    static boolean isInInitialUserNamespace() {
        return namespace(SELF, "user").equals("user:[4026531837]") || Files.notExists(path(SELF, "ns/user"));
    }

    /** Returns the value of a line {@code NAME: VALUE} of {@code status} or the like; empty if there is none. */
    static String field(String text, String name) {
        // Only a newline ends a line: the name of a program may contain a carriage return.
        String lines = "\n" + text + "\n";
        int at = lines.indexOf("\n" + name + ":");
        return at < 0
                ? ""
                : lines.substring(at + name.length() + 2, lines.indexOf('\n', at + 1))
                        .strip();
    }

    /**
     * Returns the text of {@code /proc/ID/NAME}, one character for each byte.
     *
     * @throws NoSuchFileException if the thread has ended
     */
    String read(long id, String name) throws IOException;

    /** Returns one {@link #field} of {@code status}. */
    default String status(long id, String name) throws IOException {
        return field(read(id, "status"), name);
    }

    /** Returns the words of {@code stat} from the state on. */
    default List<String> stat(long id) throws IOException {
        String line = read(id, "stat");
        // The program's name comes before, and may contain spaces and parentheses.
        return List.of(line.substring(line.lastIndexOf(')') + 2).split(" ", -1));
    }

    /** Returns the name that the thread gives itself, as text of {@link NameText}. */
    default String name(long id) throws IOException {
        return NameText.decode(read(id, "comm").replaceFirst("\n\\z", "").getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns the id of the calling thread, which is no virtual one; 0 if it is not shown. */
    default int ownThread() {
        try {
            // The link is PID/task/TID.
            Path link = Files.readSymbolicLink(path(THREAD, ""));
            return Integer.parseInt(link.getFileName().toString());
        } catch (IOException e) {
            return 0;
        }
    }

    /** Whether the thread is in the user namespace of this process. */
    default boolean sharesUserNamespace(int tid) {
        return namespace(SELF, "user").equals(namespace(tid, "user"));
    }
}
