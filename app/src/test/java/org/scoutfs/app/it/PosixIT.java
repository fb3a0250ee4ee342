package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One program does hundreds of system calls on a local file system and on the mount and prints what came out: line by
 * line the same (spec/filesystem/edge-cases.md, rows 1 to 56 as far as a plain program reaches them, 103 to 126 in
 * part).
 */
@Tag("slow")
class PosixIT {
    private static final int PORT = 23120;

    /**
     * Lines of the program where the mount differs from local file systems on purpose: kinds of rename and fallocate
     * that this one, as the reference, has not (rows 19 and 51); and S_ISGID without group execution, which a FUSE
     * daemon leaves when it is told to clear privileges (spec/filesystem/outside-the-kernel.md; row 125 of the
     * reference clears it).
     */
    private static final List<String> DIFFERENT = List.of(
            "~ 2 EINVAL",
            "~ 4 EINVAL",
            "~ 3 ENOTSUP",
            "~ 8 ENOTSUP",
            "~ 16 ENOTSUP",
            "~ 32 ENOTSUP",
            "~ 64 ENOTSUP",
            "~ sgid 102767 nlink 1 uid 0 gid 0 size 1");

    @TempDir
    private static Path dir;

    @BeforeAll
    static void programs() throws Exception {
        Programs.require("python3", "setfacl", "getfacl", "stat", "umount", "truncate");
        // the program's unprivileged children look around in it
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void answersAsALocalFileSystemDoes() throws Exception {
        Path program = Programs.resource("posix.py", dir);
        Path local = Files.createDirectory(dir.resolve("local"));
        Path volumeDir = Files.createDirectory(dir.resolve("volume"));
        List<String> expected = facts(program, local);
        assertThat(expected.getLast()).as(String.join("\n", expected)).isEqualTo("end");
        List<String> found;
        try (TestVolume volume = TestVolume.create(volumeDir, PORT)) {
            volume.mount("");
            found = facts(program, volume.mountPoint());
            volume.unmount();
            volume.check();
        }
        assertThat(differences(shared(expected), shared(found))).isEmpty();
        assertThat(found.stream().filter(line -> line.startsWith("~"))).containsExactlyElementsOf(DIFFERENT);
    }

    private static List<String> facts(Path program, Path directory) throws Exception {
        return Programs.run(120, List.of(Programs.python(), program.toString(), directory.toString()))
                .lines();
    }

    private static List<String> shared(List<String> lines) {
        return lines.stream().filter(line -> !line.startsWith("~")).toList();
    }

    /** Each with the section it is in. */
    private static List<String> differences(List<String> expected, List<String> found) {
        List<String> differences = new ArrayList<>();
        String section = "";
        for (int i = 0; i < Math.min(expected.size(), found.size()); i++) {
            if (expected.get(i).startsWith("==")) {
                section = expected.get(i);
            }
            if (!expected.get(i).equals(found.get(i))) {
                differences.add(section + ": expected '" + expected.get(i) + "', found '" + found.get(i) + "'");
            }
        }
        List<String> longer = expected.size() > found.size() ? expected : found;
        Stream<String> rest = longer.stream().skip(Math.min(expected.size(), found.size()));
        rest.limit(20).forEach(line -> differences.add((longer == expected ? "missing: " : "more: ") + line));
        return differences;
    }
}
