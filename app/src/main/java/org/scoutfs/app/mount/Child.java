package org.scoutfs.app.mount;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Errno;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;

/**
 * A process that gets open files of this one, which {@link ProcessBuilder} cannot give. Its standard input and output
 * are pipes to this process, and its standard error is this one's. Used by one thread at a time.
 */
final class Child implements AutoCloseable {
    /** The number that the first of the given descriptors has in the child. */
    static final int FIRST_GIVEN = 3;

    /** Other threads may open so many files between the look at the open ones and the start. */
    private static final int MORE_OPEN = 64;

    private static final int LOWEST_COPY = 16;
    private static final int F_DUPFD_CLOEXEC = 1030;
    private static final int WNOHANG = 1;
    private static final int SIGKILL = 9;
    private static final short POLLIN = 1;

    /** More than a {@code posix_spawn_file_actions_t} has. */
    private static final int ACTIONS_BYTES = 256;

    private static final CFunction PIPE2 = CFunction.ofInt("pipe2");
    private static final CFunction FCNTL = CFunction.ofInt("fcntl");
    private static final CFunction READ = CFunction.ofLong("read");
    private static final CFunction WRITE = CFunction.ofLong("write");
    private static final CFunction POLL = CFunction.ofInt("poll");
    private static final CFunction KILL = CFunction.ofInt("kill");
    private static final CFunction WAITPID = CFunction.ofInt("waitpid");
    private static final CFunction SPAWN = CFunction.ofInt("posix_spawn");
    private static final CFunction ACTIONS_INIT = CFunction.ofInt("posix_spawn_file_actions_init");
    private static final CFunction ACTIONS_DESTROY = CFunction.ofInt("posix_spawn_file_actions_destroy");
    private static final CFunction ADD_DUP2 = CFunction.ofInt("posix_spawn_file_actions_adddup2");
    private static final CFunction ADD_CLOSE = CFunction.ofInt("posix_spawn_file_actions_addclose");

    private final int pid;
    private final int output;
    private int input;
    private boolean ended;

    private Child(int pid, int input, int output) {
        this.pid = pid;
        this.input = input;
        this.output = output;
    }

    /**
     * @param words the first is the absolute path of the program
     * @param variables are set besides those of this process
     * @param given descriptors of this process
     */
    static Child start(List<String> words, Map<String, String> variables, List<Integer> given) throws IOException {
        List<Integer> temporary = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            int[] in = pipe(arena, temporary);
            int[] out = pipe(arena, temporary);
            List<Integer> all = new ArrayList<>(List.of(in[0], out[1], 2));
            all.addAll(given);
            // Copies above all numbers that the child gets: one step must not overwrite what the next one needs.
            List<Integer> copies = new ArrayList<>();
            for (int fd : all) {
                copies.add(check(FCNTL.call(fd, F_DUPFD_CLOEXEC, LOWEST_COPY), "dup"));
                temporary.add(copies.getLast());
            }
            int pid = spawn(arena, words, environment(variables), copies);
            temporary.removeAll(List.of(in[1], out[0]));
            return new Child(pid, in[1], out[0]);
        } finally {
            temporary.forEach(Descriptors::close);
        }
    }

    private static int[] pipe(Arena arena, List<Integer> opened) throws IOException {
        MemorySegment ends = arena.allocate(JAVA_INT, 2);
        check(PIPE2.call(ends.address(), OpenFlags.O_CLOEXEC), "pipe");
        IntStream.of(ends.toArray(JAVA_INT)).forEach(opened::add);
        return ends.toArray(JAVA_INT);
    }

    private static List<String> environment(Map<String, String> variables) {
        List<String> all =
                new ArrayList<>(ProcessText.environment(ProcessHandle.current().pid()));
        all.removeIf(entry -> variables.containsKey(entry.split("=", 2)[0]));
        variables.forEach((name, value) -> all.add(name + "=" + value));
        return all;
    }

    /** The child has these descriptors from 0 on, and no others: the JVM leaves its sockets open over an exec. */
    private static int spawn(Arena arena, List<String> words, List<String> environment, List<Integer> descriptors)
            throws IOException {
        long actions = arena.allocate(ACTIONS_BYTES, Long.BYTES).address();
        ACTIONS_INIT.call(actions);
        try {
            for (int i = 0; i < descriptors.size(); i++) {
                ADD_DUP2.call(actions, descriptors.get(i), i);
            }
            for (int fd = descriptors.size(), last = highestDescriptor() + MORE_OPEN; fd <= last; fd++) {
                ADD_CLOSE.call(actions, fd);
            }
            MemorySegment pid = arena.allocate(JAVA_INT);
            long program = NameText.allocate(arena, words.getFirst()).address();
            long error = SPAWN.call(
                    pid.address(), program, actions, 0, strings(arena, words), strings(arena, environment), 0);
            check(-error, words.getFirst());
            return pid.get(JAVA_INT, 0);
        } finally {
            ACTIONS_DESTROY.call(actions);
        }
    }

    private static int highestDescriptor() throws IOException {
        try (Stream<Path> open = Files.list(ProcessFiles.path(ProcessFiles.SELF, "fd"))) {
            return open.mapToInt(path -> Integer.parseInt(String.valueOf(path.getFileName())))
                    .max()
                    .orElse(0);
        }
    }

    private static long strings(Arena arena, List<String> texts) {
        MemorySegment array = arena.allocate(JAVA_LONG, texts.size() + 1L);
        for (int i = 0; i < texts.size(); i++) {
            array.setAtIndex(
                    JAVA_LONG, i, NameText.allocate(arena, texts.get(i)).address());
        }
        return array.address();
    }

    private static int check(long result, String what) throws IOException {
        if (result < 0) {
            throw new IOException(what + ": " + Errno.of((int) -result).text());
        }
        return (int) result;
    }

    int pid() {
        return pid;
    }

    /** The descriptor that leads to its standard input. */
    int input() {
        return input;
    }

    void writeLine(String line) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, NameText.encode(line + "\n"));
            for (long done = 0; done < bytes.byteSize(); ) {
                long n = WRITE.call(input, bytes.address() + done, bytes.byteSize() - done);
                done += n == -Errno.EINTR.number() ? 0 : check(n, "write");
            }
        }
    }

    /** @return null if its output has ended, or nothing has come for so long */
    @Nullable
    String readLine(int timeoutMs) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (Arena arena = Arena.ofConfined()) {
            // struct pollfd: fd@0 events@4
            MemorySegment poll = arena.allocate(Long.BYTES, Long.BYTES);
            poll.set(JAVA_INT, 0, output);
            poll.set(JAVA_SHORT, 4, POLLIN);
            MemorySegment one = arena.allocate(JAVA_BYTE);
            while (true) {
                long ready = POLL.call(poll.address(), 1, timeoutMs);
                if (ready == -Errno.EINTR.number()) {
                    continue;
                }
                if (ready <= 0 || READ.call(output, one.address(), 1) <= 0) {
                    return null;
                }
                if (one.get(JAVA_BYTE, 0) == '\n') {
                    return NameText.decode(line.toByteArray());
                }
                line.write(one.get(JAVA_BYTE, 0));
            }
        }
    }

    boolean hasEnded() {
        ended = ended || WAITPID.call(pid, 0, WNOHANG) != 0;
        return ended;
    }

    /** Returns when it has ended. */
    void kill() {
        if (!hasEnded()) {
            KILL.call(pid, SIGKILL);
            while (WAITPID.call(pid, 0, 0) == -Errno.EINTR.number()) {}
            ended = true;
        }
    }

    /** Its standard input ends. */
    void closeInput() {
        if (input >= 0) {
            Descriptors.close(input);
            input = -1;
        }
    }

    /** Once. The process goes on. */
    @Override
    public void close() {
        closeInput();
        Descriptors.close(output);
    }
}
