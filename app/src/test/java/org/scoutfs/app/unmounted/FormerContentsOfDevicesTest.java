package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.app.InProcess;
import org.scoutfs.testing.Needs;

/**
 * What others made is left alone, and if it is to go, it goes: with images by their own programs, and with blkid as the
 * judge.
 */
class FormerContentsOfDevicesTest {
    private static final long BYTES = 4L << 30;

    @TempDir
    private Path dir;

    private Path used = Path.of("");
    private Path other = Path.of("");

    @BeforeEach
    void make() throws IOException {
        used = file("used", BYTES);
        other = file("other", BYTES);
    }

    private Path file(String name, long bytes) throws IOException {
        Path file = dir.resolve(name);
        try (RandomAccessFile random = new RandomAccessFile(file.toFile(), "rw")) {
            random.setLength(bytes);
        }
        return file;
    }

    /** Output and exit code of a shell command that has the administrators' programs on its path. */
    private static InProcess.Result shell(String script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin; " + script)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new InProcess.Result(output, "", process.waitFor());
    }

    private static String type(Path device) throws Exception {
        return shell("blkid -p -s TYPE -s PTTYPE -o value " + device).out().strip();
    }

    private InProcess.Result mkfs(Path meta, Path data, String... options) {
        List<String> words = new java.util.ArrayList<>(
                List.of("mkfs", "-A", "-Q", "0,127.0.0.1,23991", meta.toString(), data.toString()));
        words.addAll(List.of(options));
        return InProcess.run(words.toArray(String[]::new));
    }

    private void checkAskedForAndCleared(String name) throws Exception {
        String before = type(used);
        assertThat(before).contains(name);

        for (InProcess.Result result : List.of(mkfs(used, other), mkfs(other, used))) {
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err())
                    .contains(used + ": appears to contain an existing " + name + " superblock; use --force")
                    .contains("another host may be using it");
        }
        assertThat(type(used)).isEqualTo(before);
        assertThat(type(other)).isEmpty();

        assertThat(mkfs(other, used, "--force").exitCode()).isZero();
        assertThat(type(used)).matches("|scoutfs_data");
        assertThat(mkfs(used, other, "--force").exitCode()).isZero();
        assertThat(type(used)).matches("|scoutfs_meta");
    }

    @ParameterizedTest
    @CsvSource({
        "exfat, mkfs.exfat",
        "f2fs, mkfs.f2fs -f",
        "nilfs2, mkfs.nilfs2 -f",
        "ext4, mkfs.ext4 -F",
        "ocfs2, yes | mkfs.ocfs2 -M local"
    })
    @Tag("slow")
    void fileSystems(String name, String program) throws Exception {
        Needs.programs("blkid");
        Needs.programs("mkfs." + name);
        assertThat(shell(program + " " + used))
                .satisfies(
                        result -> assertThat(result.exitCode()).as(result.out()).isZero());
        checkAskedForAndCleared(name);
    }

    /**
     * The end is where arrays of these versions have their marks. mdadm takes no regular file, so the marks are written
     * here.
     */
    @ParameterizedTest
    @ValueSource(strings = {"0.90", "1.0", "1.1", "1.2"})
    void membersOfArrays(String version) throws Exception {
        Needs.programs("blkid");
        long at = switch (version) {
            case "0.90" -> BYTES - 0x10000;
            case "1.0" -> BYTES - 0x2000;
            case "1.1" -> 0;
            default -> 0x1000;
        };
        try (RandomAccessFile file = new RandomAccessFile(used.toFile(), "rw")) {
            file.seek(at);
            file.writeInt(Integer.reverseBytes(0xa92b4efc));
            file.writeInt(Integer.reverseBytes(version.equals("0.90") ? 0 : 1));
            file.writeInt(Integer.reverseBytes(version.equals("0.90") ? 90 : 0));
            file.seek(at + 144);
            file.writeLong(Long.reverseBytes(version.equals("0.90") ? 0 : at >> 9));
            if (!version.equals("0.90")) {
                // The checksum, a sum of all words: newer versions of blkid verify it.
                file.seek(at + 216);
                file.writeInt(Integer.reverseBytes(0xa92b4efc + 1 + (int) (at >> 9)));
            }
        }
        checkAskedForAndCleared("linux_raid_member");
    }

    @Test
    void cephStorage() throws Exception {
        Needs.programs("blkid");
        Files.write(used, "bluestore block device\n".getBytes(StandardCharsets.US_ASCII));
        file("used", BYTES);
        checkAskedForAndCleared("ceph_bluestore");
    }

    @Test
    void theLastSectorsOfAnOddDeviceAreCleared() throws Exception {
        Path odd = file("odd", BYTES + 1024);
        try (RandomAccessFile file = new RandomAccessFile(odd.toFile(), "rw")) {
            file.seek(BYTES + 512);
            file.writeBytes("EFI PART");
            assertThat(mkfs(other, odd, "--force").exitCode()).isZero();
            file.seek(BYTES + 512);
            assertThat(file.readLong()).isZero();
        }
        assertThat(Files.size(odd)).isEqualTo(BYTES + 1024);
    }

    @Test
    void aNewDataDeviceIsLookedAtToo() throws Exception {
        Needs.programs("blkid");
        Needs.programs("mkfs.exfat");
        assertThat(mkfs(used, other).exitCode()).isZero();
        Path next = file("next", BYTES);
        assertThat(shell("mkfs.exfat " + next).exitCode()).isZero();

        String[] command = {"prepare-empty-data-device", used.toString(), next.toString()};
        assertThat(InProcess.run(command).err()).contains("an existing exfat superblock; use --force");
        assertThat(type(next)).contains("exfat");
        assertThat(InProcess.run(command[0], "--force", command[1], command[2]).exitCode())
                .isZero();
        assertThat(type(next)).matches("|scoutfs_data");

        Path meta = file("meta", BYTES);
        Path foreign = file("foreign", BYTES);
        assertThat(mkfs(meta, foreign).exitCode()).isZero();
        assertThat(InProcess.run(command[0], command[1], foreign.toString()).err())
                .contains("is the data device of another volume");
        // That of the volume itself may be taken again.
        assertThat(InProcess.run(command).exitCode()).isZero();
    }
}
