package org.scoutfs.fuse.linux;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.testing.Needs;

/** The same calls on a real mount, made by a process of their own (calls.c). */
final class RealThread implements SystemCalls {
    private static final HexFormat HEX = HexFormat.of();

    private final Process process;
    private final PrintStream commands;
    private final BufferedReader answers;

    /** The process stays outside of the mount, so that each path is walked from its root. */
    private final String root;

    RealThread(Path program, Path mountPoint, int uid) throws IOException {
        process = new ProcessBuilder(program.toString(), mountPoint.getParent().toString(), Integer.toString(uid))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.ISO_8859_1);
        answers = process.inputReader(StandardCharsets.ISO_8859_1);
        root = mountPoint.getFileName() + "/";
    }

    /** Builds the program in this directory; skips the test where there is no compiler. */
    static Path compile(Path directory) throws IOException, InterruptedException {
        Needs.compiler();
        Path source = directory.resolve("calls.c");
        try (var text = RealThread.class.getResourceAsStream("/calls.c")) {
            Files.copy(text, source);
        }
        Path program = directory.resolve("calls");
        Process gcc = new ProcessBuilder("gcc", "-O1", "-Wall", "-o", program.toString(), source.toString())
                .inheritIO()
                .start();
        if (gcc.waitFor() != 0) {
            throw new IOException("gcc could not compile " + source);
        }
        return program;
    }

    private String[] exchange(Object... words) {
        commands.println(
                String.join(" ", Arrays.stream(words).map(String::valueOf).toList()));
        try {
            return Objects.requireNonNull(answers.readLine(), "the process has ended")
                    .split(" ");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String[] call(Object... words) throws FsException {
        String[] answer = exchange(words);
        if (answer[0].startsWith("-")) {
            throw new FsException(Errno.of(-Integer.parseInt(answer[0])));
        }
        return answer;
    }

    private static byte[] bytes(String[] answer) {
        return answer.length == 1 ? new byte[0] : HEX.parseHex(answer[1]);
    }

    private static Stat stat(String[] answer) {
        long[] n = Arrays.stream(answer).mapToLong(Long::parseLong).toArray();
        return new Stat(n[1], (int) n[2], (int) n[3], (int) n[4], (int) n[5], n[6], n[7], n[8]);
    }

    @Override
    public int open(String path, int flags, int mode) throws FsException {
        // The one flag that has another number on arm64.
        boolean translated =
                (flags & O_DIRECTORY) != 0 && System.getProperty("os.arch").equals("aarch64");
        return Integer.parseInt(call("open", root + path, translated ? flags & ~O_DIRECTORY | 040000 : flags, mode)[0]);
    }

    @Override
    public void close(int fd) throws FsException {
        call("close", fd);
    }

    @Override
    public byte[] pread(int fd, long offset, int length) throws FsException {
        return bytes(call("pread", fd, offset, length));
    }

    @Override
    public int pwrite(int fd, long offset, byte[] bytes) throws FsException {
        return Integer.parseInt(call("pwrite", fd, offset, HEX.formatHex(bytes))[0]);
    }

    @Override
    public int write(int fd, byte[] bytes) throws FsException {
        return Integer.parseInt(call("write", fd, HEX.formatHex(bytes))[0]);
    }

    @Override
    public void ftruncate(int fd, long size) throws FsException {
        call("ftruncate", fd, size);
    }

    @Override
    public void truncate(String path, long size) throws FsException {
        call("truncate", root + path, size);
    }

    @Override
    public void fsync(int fd) throws FsException {
        call("fsync", fd);
    }

    @Override
    public Stat stat(String path) throws FsException {
        return stat(call("stat", root + path));
    }

    @Override
    public Stat lstat(String path) throws FsException {
        return stat(call("lstat", root + path));
    }

    @Override
    public Stat fstat(int fd) throws FsException {
        return stat(call("fstat", fd));
    }

    @Override
    public void chmod(String path, int mode) throws FsException {
        call("chmod", root + path, mode);
    }

    @Override
    public void mkdir(String path, int mode) throws FsException {
        call("mkdir", root + path, mode);
    }

    @Override
    public void rmdir(String path) throws FsException {
        call("rmdir", root + path);
    }

    @Override
    public void unlink(String path) throws FsException {
        call("unlink", root + path);
    }

    @Override
    public void rename(String from, String to) throws FsException {
        call("rename", root + from, root + to);
    }

    @Override
    public void link(String existing, String path) throws FsException {
        call("link", root + existing, root + path);
    }

    @Override
    public void symlink(String target, String path) throws FsException {
        call("symlink", target, root + path);
    }

    @Override
    public String readlink(String path) throws FsException {
        return new String(bytes(call("readlink", root + path)), StandardCharsets.ISO_8859_1);
    }

    @Override
    public List<Dirent> getdents(int fd, int bufferBytes) throws FsException {
        String[] answer = call("getdents", fd, bufferBytes);
        List<Dirent> dirents = new ArrayList<>();
        for (int i = 1; i < answer.length; i += 3) {
            dirents.add(new Dirent(answer[i], Long.parseLong(answer[i + 1]), Integer.parseInt(answer[i + 2])));
        }
        return dirents;
    }

    @Override
    public void rewind(int fd) throws FsException {
        call("rewind", fd);
    }

    @Override
    public Mapping mmap(int fd, long offset, int length, boolean writable) throws FsException {
        return new Mapped(Long.parseLong(call("mmap", fd, offset, length, writable ? 1 : 0)[0]), length);
    }

    private final class Mapped implements Mapping {
        private final long address;
        private final int mappedBytes;

        Mapped(long address, int mappedBytes) {
            this.address = address;
            this.mappedBytes = mappedBytes;
        }

        private String[] access(String name, long offset, Object what) throws BusError {
            String[] answer = exchange(name, address + offset, what);
            if (answer[0].equals("SIGBUS")) {
                throw new BusError(name + " at " + offset);
            }
            return answer;
        }

        @Override
        public byte[] load(long offset, int length) throws BusError {
            return bytes(access("load", offset, length));
        }

        @Override
        public void store(long offset, byte[] bytes) throws BusError {
            access("store", offset, HEX.formatHex(bytes));
        }

        @Override
        public void msync() throws FsException {
            call("msync", address, mappedBytes);
        }

        @Override
        public void munmap() {
            exchange("munmap", address, mappedBytes);
        }
    }

    /** The process sleeps whenever it is not in a call. */
    @Override
    public void sleep(long nanos) {
        LockSupport.parkNanos(nanos);
    }

    /** The kernel's caches cannot tell it from sleeping. */
    @Override
    public void compute(long nanos) {
        sleep(nanos);
    }

    @Override
    public void exit() {
        commands.close();
        process.onExit().join();
    }
}
