package org.scoutfs.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * The only way to skip a test. Each method returns if the machine has what the test needs, and skips the test
 * otherwise. The module {@code summary} lists the skips at the end of the build.
 *
 * <p>With {@code -Dtest.strict} a missing package or right fails the test instead. Only {@link #machine} skips then.
 */
public final class Needs {
    private static final String STRICT = "test.strict";

    /** The file that gets a line for each skip: kind, what is missing and the test class, separated by tabs. */
    private static final String SKIPS = "test.skips";

    private static final int CAP_SYS_ADMIN = 21;

    private enum Kind {
        PACKAGE,
        SETUP,
        MACHINE
    }

    private Needs() {}

    /** Root, who may give files away and become another user. */
    public static void root() {
        that(status("Uid:").equals("0"), "root");
    }

    /** Root who may mount file systems and make namespaces, and the programs for it. */
    public static void mounts() {
        root();
        long capabilities = Long.parseUnsignedLong(status("CapEff:"), 16);
        that((capabilities >> CAP_SYS_ADMIN & 1) != 0, "the capability CAP_SYS_ADMIN");
        programs("mount", "umount");
    }

    /** Mounts through FUSE, as root. */
    public static void fuse() {
        mounts();
        that(opens("/dev/fuse"), "access to /dev/fuse (modprobe fuse)");
    }

    public static void loopDevices() {
        mounts();
        programs("losetup");
        that(opens("/dev/loop-control"), "access to loop devices (modprobe loop)");
    }

    /** A C compiler with the headers of the C library. */
    public static void compiler() {
        programs("gcc", "/usr/include/stdio.h");
    }

    /** Programs on the path, or files by absolute name. Enter new ones in {@code packages.txt}. */
    public static void programs(String... names) {
        List<String> packages = Stream.of(names)
                .filter(name -> !isInstalled(name))
                .map(Needs::packageOf)
                .distinct()
                .toList();
        if (!packages.isEmpty()) {
            skip(Kind.PACKAGE, String.join(" ", packages), "");
        }
    }

    /** A program on the path that Debian lacks. {@code .ci/run} installs it only where micromamba is: never strict. */
    public static void condaProgram(String name, String condaPackage) {
        machine(isInstalled(name), name + " on the PATH (the package " + condaPackage + " of conda-forge)");
    }

    /**
     * Any other right or setup that an administrator can provide.
     *
     * @param what completes "needs ..."
     */
    public static void that(boolean present, String what) {
        that(present, what, "");
    }

    /** @param evidence the output of the attempt that failed */
    public static void that(boolean present, String what, String evidence) {
        if (!present) {
            skip(Kind.SETUP, what, evidence);
        }
    }

    /**
     * What no package or right gives: a feature of the kernel, hardware, or the option that turns a measurement on.
     *
     * @param what completes "needs ..."
     */
    public static void machine(boolean present, String what) {
        if (!present) {
            skip(Kind.MACHINE, what, "");
        }
    }

    /** For a case of a contract test that has no meaning for one implementation, on any machine. It is not listed. */
    public static void applicable(boolean applies, String whyNot) {
        if (!applies) {
            throw new TestAbortedException(whyNot);
        }
    }

    private static void skip(Kind kind, String what, String evidence) {
        String message = "needs " + (kind == Kind.PACKAGE ? "the Debian package " : "") + what
                + (evidence.isEmpty() ? "" : ": " + evidence);
        if (kind != Kind.MACHINE && Boolean.getBoolean(STRICT)) {
            throw new AssertionError(message + " (-D" + STRICT + " allows no skip for that)");
        }
        String skips = System.getProperty(SKIPS);
        if (skips != null) {
            append(Path.of(skips), kind + "\t" + what + "\t" + testClass() + "\n");
        }
        throw new TestAbortedException(message);
    }

    /** One write, so that the lines of several JVMs do not mix. */
    private static void append(Path file, String line) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The outermost class of the project on the stack. */
    private static String testClass() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.startsWith("org.scoutfs."))
                        .reduce((inner, outer) -> outer))
                .orElseThrow()
                .replaceAll(".*\\.|\\$.*", "");
    }

    private static boolean isInstalled(String name) {
        if (name.startsWith("/")) {
            return Files.exists(Path.of(name));
        }
        return Stream.of(System.getenv().getOrDefault("PATH", "/usr/bin:/bin").split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    }

    /** The name of a program that is not in the table stands for its package. */
    static String packageOf(String name) {
        try (InputStream table = Needs.class.getResourceAsStream("packages.txt")) {
            return new String(table.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.split(" ")))
                    .filter(words -> words.lastIndexOf(name) > 0)
                    .map(List::getFirst)
                    .findFirst()
                    .orElse(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean opens(String device) {
        try {
            Files.newByteChannel(Path.of(device), READ, WRITE).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The first value of a line in {@code /proc/self/status}. */
    private static String status(String key) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith(key))
                    .findFirst()
                    .orElseThrow()
                    .split("\\s+")[1];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
