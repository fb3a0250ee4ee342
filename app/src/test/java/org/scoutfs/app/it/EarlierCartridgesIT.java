package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.mount.StoredVolumes;

/**
 * The site that commit a76c0c22 wrote: a volume with the tape store {@code one}, the directory store {@code two}, and
 * the tape files of three cartridges. Half of the files are only on tape.
 */
@Tag("slow")
class EarlierCartridgesIT {
    private static final int PORT = 23984;
    private static final int BLOCK_BYTES = 256 << 10;

    @TempDir
    private Path dir;

    @Test
    void theyAreReadAppendedToAndRestoredFrom() throws Exception {
        Programs.require("umount", "truncate", "sha256sum");
        StoredVolumes.unpack("site-a76c0c22.tar.xz", dir);
        Files.move(StoredVolumes.copy("site-a76c0c22.sha256", dir), dir.resolve("sums"));
        scoutfs("tape", "simulate", at("library"), "--cartridges", "1");
        insert("T1");
        Files.move(dir.resolve("meta"), dir.resolve("meta.img"));
        Files.move(dir.resolve("data"), dir.resolve("data.img"));

        try (TestVolume volume = TestVolume.existing(dir)) {
            String mountPoint = volume.mountPoint().toString();
            scoutfs("change-quorum-config", "-F", "-Q", "0,127.0.0.1," + PORT, at("meta.img"));
            volume.mount("");
            assertThat(scoutfs("stat", "-s", "offline_blocks", mountPoint + "/tape-only/1")
                            .strip())
                    .isNotEqualTo("0");
            scoutfs("tape", "attach", "--store", at("one"));
            requireSums(volume, "one");
            // The restore below reads every file from what this prune leaves.
            scoutfs("archive", "prune", "-p", mountPoint, "-s", at("one"), "--min-age=0", "--discard-past", "-f");
            // The rules name the former paths of the stores.
            scoutfs("archive", "rules", "-p", mountPoint, "--set", "/dev/null");
            Files.writeString(volume.mountPoint().resolve("new"), "new");
            scoutfs("archive", "run", "-p", mountPoint, "--store", at("one"), "--once");
            assertThat(scoutfs("tape", "where", mountPoint + "/new")).contains("on T1");
            assertThat(scoutfs("tape", "verify", "--store", at("one"), "T1")).contains("all is sound");
            volume.unmount();
        }

        Programs.shell(10, "cd '%s' && mkdir second && truncate -s 64G second/meta.img second/data.img".formatted(dir));
        scoutfs(
                "archive",
                "restore",
                "--from-tape",
                "--last",
                "T1",
                "--only",
                "--store",
                at("rebuilt"),
                at("second/meta.img"),
                at("second/data.img"));
        try (TestVolume restored = TestVolume.existing(dir.resolve("second"))) {
            restored.mount("");
            Programs.shell(10, "printf new | sha256sum | sed 's/-$/new/' >> '%s'".formatted(at("sums")));
            requireSums(restored, "rebuilt");
            restored.unmount();
            restored.check();
        }
    }

    private String at(String name) {
        return dir.resolve(name).toString();
    }

    private Map<String, String> environment() {
        return Map.of("SCOUTFS_TAPE_FOLDER", at("library"));
    }

    private String scoutfs(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ArchiveAgent.command(environment()));
        command.addAll(List.of(words));
        return Programs.succeed(120, command);
    }

    /** The simulated library also wants the lengths of the blocks, with 0 for each filemark. */
    private void insert(String barcode) throws IOException {
        Path folder = Files.move(dir.resolve("lib/media/" + barcode), dir.resolve("library/cartridges/" + barcode));
        ByteBuffer lengths = ByteBuffer.allocate(4096);
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.sorted().toList()) {
                for (long left = Files.size(file); left > 0; left -= BLOCK_BYTES) {
                    lengths.putInt(BLOCK_BYTES);
                }
                lengths.putInt(0);
            }
        }
        Files.write(folder.resolve("blocks"), Arrays.copyOf(lengths.array(), lengths.position()));
    }

    private void requireSums(TestVolume volume, String store) throws Exception {
        try (ArchiveAgent agent =
                new ArchiveAgent(volume.mountPoint(), at(store), dir.resolve("agent.log"), environment())) {
            agent.start();
            Programs.shell(120, "cd '%s' && sha256sum --quiet -c '%s'".formatted(volume.mountPoint(), at("sums")));
            agent.stop();
        }
    }
}
