package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.Seeds;

/**
 * Contents that the kernel has in pages: mapped files and changed programs are what they are on a local file system, on
 * two mounts of one volume.
 */
@Tag("alone")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class PagesIT {
    private static final int PORT = 23240;
    private static final int SECONDS = Integer.getInteger("scoutfs.pages.seconds", 15);

    @TempDir
    private static Path dir;

    private TestCluster cluster;
    private List<String> places;

    @BeforeAll
    void mount() throws Exception {
        Programs.require("python3", "umount", "truncate");
        // the programs' unprivileged children look around in it
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        cluster = TestCluster.create(dir, PORT, 1, 2, "");
        cluster.giveWay();
        places = cluster.mountPoints();
    }

    @AfterAll
    void unmount() throws Exception {
        if (cluster != null) {
            cluster.unmountOneByOne(List.of(1, 0));
            cluster.check();
            cluster.close();
        }
    }

    @Test
    void mappedFilesAreAsOnExt4() throws Exception {
        compare("mapped");
    }

    @Test
    void changedProgramsLosePrivilegesAsOnExt4() throws Exception {
        compare("privileges");
    }

    /** What ext4 says is written down: the tests' own directory may be in memory, where some of it is different. */
    private void compare(String name) throws Exception {
        List<String> expected = Files.readAllLines(Programs.resource(name + ".txt", dir));
        Path folder = Files.createDirectory(Path.of(places.getLast(), name));
        assertThat(facts(Programs.resource(name + ".py", dir), folder)).containsExactlyElementsOf(expected);
    }

    private static List<String> facts(Path program, Path directory) throws Exception {
        return Programs.run(120, List.of(Programs.python(), program.toString(), directory.toString()))
                .lines();
    }

    /** The kernel has looked, and found no file, on every mount. */
    @Test
    void aFileThatAllMountsMakeAtOnceIsOne() throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Programs.python(), Programs.resource("made.py", dir).toString(), "30"));
        command.addAll(places);
        Programs.succeed(200, command);
    }

    @Test
    void programsThatShareAPageLoseNothing() throws Exception {
        long seed = Seeds.next("PagesIT") & Integer.MAX_VALUE;
        Path program = Programs.resource("pages_races.py", dir);
        List<String> command = new ArrayList<>(
                List.of(Programs.python(), program.toString(), Long.toString(seed), Integer.toString(SECONDS)));
        command.addAll(places);
        Programs.Result result = Programs.run(SECONDS + 180L, command);
        assertThat(result.output())
                .as("replay on mounts of your own: %s", String.join(" ", command))
                .startsWith("shared pages");
    }
}
