package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.device.Access;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;

/**
 * What a new user does wrong is told with what would be right, in a line of the command's own behind that of the
 * reference's command.
 */
class AdviceTest {
    private static final String SLOT = " -Q 0,127.0.0.1,23990";

    @TempDir
    private static Path dir;

    @BeforeAll
    static void make() throws IOException {
        for (String name : List.of("small", "other")) {
            try (RandomAccessFile file = new RandomAccessFile(dir.resolve(name).toFile(), "rw")) {
                file.setLength(100 << 20);
            }
        }
        Files.writeString(dir.resolve("text"), "no volume");
    }

    private static InProcess.Result run(String line) {
        return InProcess.run(line.replace("@", dir + "/").split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        mkfs @small @other -Q 0,127.0.0.1,23990 | permit this one with --allow-small-size
        mkfs @small /dev/null -Q 0,127.0.0.1,23990 | name a block device or a regular file
        mkfs @small @nothing -Q 0,127.0.0.1,23990 | A regular file has to be made first
        check @text @other                      | name the metadata device of a ScoutFS volume
        check @other @text                      | name the metadata device of a ScoutFS volume
        change-quorum-config -F @other -Q 0,127.0.0.1,1 | name the metadata device of a ScoutFS volume
        """)
    void saysWhatToDo(String line, String advice) {
        InProcess.Result result = run(line);

        String command = line.substring(0, line.indexOf(' '));
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err().lines())
                .as(result.err())
                .anyMatch(text -> text.startsWith(command + ": ") && text.contains(advice));
    }

    @Test
    void aQuorumSlotIsShown() {
        assertThat(run("mkfs @small @other").err())
                .startsWith("mkfs: must specify at least one quorum slot with --quorum-slot|-Q\nmkfs: a slot is ")
                .contains("-Q 0,10.0.0.1,42000\n");
    }

    @Test
    void aCommandWithinACommandIsCalledByBothNames() {
        assertThat(run("secure on -F @nothing").err())
                .endsWith("\nscoutfs: secure on failed: No such file or directory (2)\n");
        assertThat(run("secure on --frob").err()).contains("Try `secure on --help'");
    }

    @Test
    void aDeviceInUseIsToBeUnmounted() throws IOException {
        try (FileDevice _ = FileDevice.open(dir.resolve("other"), Access.READ_WRITE, Sharing.SHARED)) {
            assertThat(run("mkfs @other @small" + SLOT).err())
                    .startsWith(
                            "failed to open meta dev '" + dir + "/other': Device or resource busy (16)\nmkfs: it is")
                    .contains("unmount the volume first\n");
        }
    }
}
