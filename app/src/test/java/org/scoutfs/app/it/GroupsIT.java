package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Users whose only right comes from a supplementary group or from an ACL make files, directories, links, fifos and
 * files without a name, with names of every length: on a mount as on a local file system, over each way in which
 * requests come.
 */
@Tag("slow")
class GroupsIT {
    private static final int PORT = 23540;

    @TempDir
    private static Path dir;

    @BeforeAll
    static void programs() throws Exception {
        Programs.require("python3", "umount", "truncate");
        // the users come through it
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void membersMayDoWhatTheyMayOnALocalFileSystem() throws Exception {
        Path program = Programs.resource("groups.py", dir);
        List<String> expected = facts(program, Files.createDirectory(dir.resolve("local")));
        assertThat(expected).as("on the local file system").hasSize(13).last().isEqualTo("end");
        try (TestVolume volume = TestVolume.create(Files.createDirectory(dir.resolve("volume")), PORT)) {
            for (String transport : List.of("auto", "device")) {
                volume.mount("transport=" + transport);
                Path place = Files.createDirectory(volume.mountPoint().resolve(transport));
                assertThat(facts(program, place)).as(transport).isEqualTo(expected);
                volume.unmount();
            }
            volume.check();
        }
    }

    private static List<String> facts(Path program, Path directory) throws Exception {
        return Programs.run(120, List.of(Programs.python(), program.toString(), directory.toString()))
                .lines();
    }
}
