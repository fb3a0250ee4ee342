package org.scoutfs.fuse.linux;

import static org.scoutfs.fuse.linux.SystemCalls.O_APPEND;
import static org.scoutfs.fuse.linux.SystemCalls.O_CREAT;
import static org.scoutfs.fuse.linux.SystemCalls.O_DIRECTORY;
import static org.scoutfs.fuse.linux.SystemCalls.O_EXCL;
import static org.scoutfs.fuse.linux.SystemCalls.O_RDONLY;
import static org.scoutfs.fuse.linux.SystemCalls.O_RDWR;
import static org.scoutfs.fuse.linux.SystemCalls.O_TRUNC;
import static org.scoutfs.fuse.linux.SystemCalls.O_WRONLY;
import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.scoutfs.error.FsException;

/**
 * Random calls of one thread on a few names, so that most of them meet what others have left. Its choices depend on the
 * seed and on the results of its calls only.
 */
final class RandomProgram {
    private static final List<String> DIRECTORIES = List.of(".", "a", "a", "b", "a/c", "many");
    private static final List<String> PARENTS = List.of("", "", "", "a/", "a/", "b/", "a/c/", "l/");
    private static final List<String> NAMES = List.of("f", "f", "f", "g", "g", "g", "h", "l", "a", "b", "c");
    private static final int NAMES_IN_MANY = 160;
    private static final int MAX_OPEN = 5;

    /** A call that is not yet made. */
    record Step(String text, Action action) {
        /** Makes it; the result in words. */
        String run() {
            try {
                return String.valueOf(action.run());
            } catch (FsException e) {
                return e.errno().name();
            } catch (BusError e) {
                return "SIGBUS";
            }
        }
    }

    interface Action {
        Object run() throws FsException, BusError;
    }

    private interface VoidAction {
        void run() throws FsException, BusError;
    }

    /** @param next where a sequential reader goes on */
    private record Open(int fd, long[] next) {}

    private record Mapped(SystemCalls.Mapping mapping, int length, boolean writable) {}

    private final SystemCalls calls;
    private final SplittableRandom random;
    private final List<Open> files = new ArrayList<>();
    private final List<Open> directories = new ArrayList<>();
    private final List<Mapped> mappings = new ArrayList<>();

    RandomProgram(SystemCalls calls, long seed) {
        this.calls = calls;
        random = new SplittableRandom(seed);
    }

    /** For root, first: directories for all users, one with a listing of several pages, and a long file. */
    List<Step> setUp() {
        List<Step> steps = new ArrayList<>();
        steps.add(does("chmod .", () -> calls.chmod(".", 0777)));
        for (String path : List.of("a", "b", "a/c", "many")) {
            steps.add(does("mkdir " + path, () -> calls.mkdir(path, 0777)));
        }
        for (int i = 0; i < NAMES_IN_MANY; i++) {
            String path = "many/name" + i;
            steps.add(does("symlink " + path, () -> calls.symlink("nothing", path)));
        }
        steps.add(open("f", O_WRONLY | O_CREAT, 0666, files));
        steps.add(new Step("fill f", () -> calls.write(files.getLast().fd(), data(700_000))));
        steps.add(does("close f", () -> calls.close(files.removeLast().fd())));
        return steps;
    }

    Step next() {
        int lot = random.nextInt(100);
        if (lot < 30) {
            return onName();
        } else if (lot < 65) {
            return files.isEmpty() || (lot < 38 && files.size() < MAX_OPEN) ? openFile() : onFile(oneOf(files));
        } else if (lot < 82) {
            return directories.isEmpty() || (lot < 68 && directories.size() < MAX_OPEN)
                    ? open(oneOf(DIRECTORIES), O_RDONLY | O_DIRECTORY, 0, directories)
                    : onDirectory(oneOf(directories));
        }
        return mappings.isEmpty() ? onName() : onMapping(oneOf(mappings));
    }

    Step unmapAll() {
        return does("munmap all", () -> {
            mappings.forEach(mapped -> mapped.mapping().munmap());
            mappings.clear();
        });
    }

    private Step onName() {
        String path = path();
        String other = path();
        int mode = oneOf(List.of(0777, 0777, 0777, 0755, 0707));
        long size = offset();
        String target = oneOf(List.of("a", "b", "f", "a/g", "l"));
        String listed = "many/name" + random.nextInt(NAMES_IN_MANY);
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> new Step("stat " + path, () -> calls.stat(path));
            case 3 -> new Step("lstat " + path, () -> calls.lstat(path));
            case 4 -> new Step("lstat " + listed, () -> calls.lstat(listed));
            case 5 -> does("chmod " + path, () -> calls.chmod(path, mode));
            case 6 -> does("mkdir " + path, () -> calls.mkdir(path, mode));
            case 7 -> does("rmdir " + path, () -> calls.rmdir(path));
            case 8 -> does("unlink " + path, () -> calls.unlink(path));
            case 9, 10 -> does("rename " + path + " " + other, () -> calls.rename(path, other));
            case 11 -> does("link " + path + " " + other, () -> calls.link(path, other));
            case 12 -> does("symlink " + target + " " + path, () -> calls.symlink(target, path));
            case 13 -> new Step("readlink " + path, () -> calls.readlink(path));
            default -> does("truncate " + path + " " + size, () -> calls.truncate(path, size));
        };
    }

    private Step openFile() {
        int flags = oneOf(List.of(O_RDONLY, O_RDONLY, O_WRONLY, O_RDWR, O_RDWR, O_RDWR));
        if (flags != O_RDONLY) {
            flags |= oneOf(List.of(0, O_CREAT, O_CREAT, O_CREAT, O_CREAT | O_EXCL));
            flags |= oneOf(List.of(0, 0, 0, 0, 0, O_TRUNC, O_APPEND));
        }
        return open(random.nextInt(3) == 0 ? "f" : path(), flags, oneOf(List.of(0666, 0666, 0644)), files);
    }

    private Step open(String path, int flags, int mode, List<Open> into) {
        return does(
                "open " + path + " 0" + Integer.toOctalString(flags),
                () -> into.add(new Open(calls.open(path, flags, mode), new long[1])));
    }

    private Step onFile(Open file) {
        int fd = file.fd();
        String which = " file " + files.indexOf(file);
        long offset = random.nextInt(3) == 0 ? file.next()[0] : offset();
        int length = length();
        String range = which + " " + offset + "+" + length;
        return switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5, 6 ->
                new Step("pread" + range, () -> {
                    file.next()[0] = offset + length;
                    return text(calls.pread(fd, offset, length));
                });
            case 7, 8, 9 -> new Step("pwrite" + range, () -> calls.pwrite(fd, offset, data(length)));
            case 10, 11 -> new Step("write" + which + " " + length, () -> calls.write(fd, data(length)));
            case 12 -> does("ftruncate" + which + " " + offset, () -> calls.ftruncate(fd, offset));
            case 13 -> does("fsync" + which, () -> calls.fsync(fd));
            case 14 -> new Step("fstat" + which, () -> calls.fstat(fd));
            case 15, 16 -> mappings.size() < MAX_OPEN ? map(fd, which) : onMapping(oneOf(mappings));
            default ->
                does(
                        "close" + which,
                        () -> calls.close(files.remove(files.indexOf(file)).fd()));
        };
    }

    private Step map(int fd, String which) {
        long offset = random.nextInt(4) == 0 ? PAGE_BYTES * random.nextInt(40) : 0;
        int length = PAGE_BYTES * oneOf(List.of(2, 6, 100));
        boolean writable = random.nextInt(3) != 0;
        return does(
                "mmap" + which + " " + offset + "+" + length + " " + writable,
                () -> mappings.add(new Mapped(calls.mmap(fd, offset, length, writable), length, writable)));
    }

    /** An access stays within one page: which of two a real one touches first is the C library's choice. */
    private Step onMapping(Mapped mapped) {
        SystemCalls.Mapping mapping = mapped.mapping();
        String which = " mapping " + mappings.indexOf(mapped);
        long offset = random.nextInt(Math.min(mapped.length(), oneOf(List.of(3, 3, 100)) * PAGE_BYTES));
        int length = (int) Math.min(64, PAGE_BYTES - offset % PAGE_BYTES);
        int lot = random.nextInt(12);
        if (lot == 0) {
            return does(
                    "munmap" + which,
                    () -> mappings.remove(mappings.indexOf(mapped)).mapping().munmap());
        } else if (lot == 1) {
            return does("msync" + which, mapping::msync);
        } else if (lot < 8 && mapped.writable()) {
            return does("store" + which + " " + offset, () -> mapping.store(offset, data(length)));
        }
        return new Step("load" + which + " " + offset, () -> text(mapping.load(offset, length)));
    }

    private Step onDirectory(Open directory) {
        int fd = directory.fd();
        String which = " directory " + directories.indexOf(directory);
        int bytes = oneOf(List.of(100, 2000, 4096, 32768, 32768));
        return switch (random.nextInt(12)) {
            case 0, 1 -> does("rewind" + which, () -> calls.rewind(fd));
            case 2, 3 ->
                does(
                        "close" + which,
                        () -> calls.close(directories
                                .remove(directories.indexOf(directory))
                                .fd()));
            case 4 -> new Step("fstat" + which, () -> calls.fstat(fd));
            default -> new Step("getdents" + which + " " + bytes, () -> calls.getdents(fd, bytes));
        };
    }

    private static Step does(String text, VoidAction action) {
        return new Step(text, () -> {
            action.run();
            return "ok";
        });
    }

    private String path() {
        return oneOf(PARENTS) + oneOf(NAMES);
    }

    private long offset() {
        int offset = random.nextInt(oneOf(List.of(1, 3, 3, 10, 200)) * PAGE_BYTES);
        return random.nextInt(3) == 0 ? offset - offset % PAGE_BYTES : offset;
    }

    private int length() {
        return random.nextInt(3) == 0
                ? PAGE_BYTES * random.nextInt(1, 4)
                : random.nextInt(1, oneOf(List.of(100, 5000, 20_000, 150_000)));
    }

    private byte[] data(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String text(byte[] bytes) {
        return bytes.length + " bytes " + MessageText.checksum(ByteBuffer.wrap(bytes));
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
