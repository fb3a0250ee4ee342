package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.app.InProcess;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** What {@code mkfs} decides for a volume: who may join it, who may read its images, and how many slots it has. */
class MkfsCommandTest {
    private static final String SLOT = "-Q0,127.0.0.1,24896";
    private static final String SECOND = "-Q1,127.0.0.1,24897";
    private static final String READABLE = "rw-r--r--";

    @TempDir
    private Path dir;

    private Path meta;
    private Path data;

    @BeforeEach
    void makeFiles() throws IOException {
        meta = readableFile("meta.img");
        data = readableFile("data.img");
    }

    private Path readableFile(String name) throws IOException {
        return Files.setPosixFilePermissions(
                Images.file(dir, name, 64L << 30), PosixFilePermissions.fromString(READABLE));
    }

    private InProcess.Result mkfs(String... options) {
        List<String> words = new ArrayList<>(List.of("mkfs", SLOT, meta.toString(), data.toString()));
        words.addAll(List.of(options));
        return InProcess.run(words.toArray(String[]::new));
    }

    private Roster roster() throws IOException, FsException {
        try (Host host = Host.system();
                BlockDevice device = Images.open(meta)) {
            return Roster.parse(Roster.read(device, "meta", host).text());
        }
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-V1", "-V2", "--secure"})
    void aNewVolumeIsSecureAndItsImagesArePrivate(String option) throws Exception {
        InProcess.Result result = mkfs(option);

        assertThat(result.err()).isEmpty();
        assertThat(result.out()).contains("The volume is secure", "mkfs --open", "scoutfs secure off -F " + meta);
        assertThat(roster().secure()).isTrue();
        assertThat(List.of(mode(meta), mode(data))).containsOnly("rw-------");
    }

    @Test
    void anOpenVolumeIsAskedForAndCountsAsAccepted() throws Exception {
        assertThat(mkfs("--open", "--secure").err()).contains("exclude each other");
        assertThat(mkfs("--open").out()).contains("the kernel module can mount it", "scoutfs secure on -F " + meta);

        assertThat(roster().secure()).isFalse();
        assertThat(roster().acceptedOpen()).isTrue();
        assertThat(List.of(mode(meta), mode(data))).containsOnly("rw-------");
    }

    @Test
    void switchingTheSecretOffCountsAsAccepted() throws Exception {
        assertThat(mkfs().exitCode()).isZero();
        assertThat(InProcess.run("secure", "off", "-F", meta.toString()).exitCode())
                .isZero();

        assertThat(roster().acceptedOpen()).isTrue();
    }

    @Test
    void twoSlotsAreRefusedBeforeAnythingChanges() throws Exception {
        InProcess.Result refused = mkfs(SECOND);

        assertThat(refused.exitCode()).isEqualTo(64);
        assertThat(refused.err().replace('\n', ' ')).contains("both members can lead", "give one slot");
        assertThat(mode(meta)).isEqualTo(READABLE);
        assertThat(mkfs(SECOND, "-Q2,127.0.0.1,24898").exitCode()).isZero();
        assertThat(InProcess.run("change-quorum-config", "-F", SLOT, SECOND, meta.toString())
                        .exitCode())
                .isEqualTo(64);
        assertThat(roster().slots()).hasSize(3);
    }

    @Test
    void otherImagesOfAVolumeArePrivate() throws Exception {
        assertThat(mkfs().exitCode()).isZero();
        Path copy = dir.resolve("copy.img");
        Path replacement = readableFile("new.img");

        assertThat(InProcess.run("image", meta.toString(), copy.toString()).exitCode())
                .isZero();
        assertThat(InProcess.run("prepare-empty-data-device", meta.toString(), replacement.toString())
                        .exitCode())
                .isZero();

        assertThat(List.of(mode(copy), mode(replacement))).containsOnly("rw-------");
    }
}
