package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.mount.GoldenVolume.Row;
import org.scoutfs.mount.ReleaseVolume;

/**
 * What the first release stored opens whole: contents that only its archive store has, and what its commands listed.
 */
@Tag("slow")
class ReleaseVolumeIT {
    private static final int PORT = 23994;

    @Test
    void bringsBackWhatIsInTheStoreOnly(@TempDir Path dir) throws Exception {
        Programs.require();
        ReleaseVolume.unpack(dir);
        Files.move(dir.resolve("v.meta"), dir.resolve("meta.img"));
        Files.move(dir.resolve("v.data"), dir.resolve("data.img"));
        try (TestVolume volume = TestVolume.existing(dir)) {
            // Another test may have a volume mounted at the address that this one names.
            Programs.scoutfs(
                    "change-quorum-config",
                    "-F",
                    "-Q",
                    "0,127.0.0.1," + PORT,
                    volume.meta().toString());
            volume.mount("");
            assertThat(listed(volume.mountPoint())).isEqualTo(ReleaseVolume.printed());
            try (ArchiveAgent agent = ArchiveAgent.ofStore(volume.mountPoint(), dir)) {
                agent.start();
                verifyContents(volume.mountPoint());
                agent.stop();
            }
            volume.unmount();
            volume.check();
        }
    }

    /** Stores of version 1 without a catalog, and of version 3 with one. */
    @ParameterizedTest
    @ValueSource(strings = {"0bd92da", "c4b7f929"})
    @Tag("slow")
    void theStoreWorksWhole(String commit, @TempDir Path dir) throws Exception {
        Programs.require();
        ReleaseVolume.unpack(commit, dir);
        Files.move(dir.resolve("v.meta"), dir.resolve("meta.img"));
        Files.move(dir.resolve("v.data"), dir.resolve("data.img"));
        try (TestVolume volume = TestVolume.existing(dir);
                ArchiveAgent agent = ArchiveAgent.ofStore(volume.mountPoint(), dir)) {
            Programs.scoutfs(
                    "change-quorum-config",
                    "-F",
                    "-Q",
                    "0,127.0.0.1," + (PORT + 1),
                    volume.meta().toString());
            volume.mount("");
            if (Files.exists(dir.resolve("store/catalog"))) {
                restoreData(dir, "before");
            }
            assertThat(agent.succeed(120, "verify", "--all")).contains("damaged or missing 0");
            Files.writeString(volume.mountPoint().resolve("new"), "new");
            assertThat(agent.succeed(120, "run", "--once", "--release-after", "0"))
                    .doesNotContain("new history");
            assertThat(dir.resolve("store/store")).content().startsWith("scoutfs-archive 8 ");
            agent.succeed(120, "prune", "--min-age", "0", "--discard-past", "--force");
            assertThat(agent.succeed(120, "stage", "--all")).doesNotContain("can release");
            try (var _ = ArchiveStore.open(dir.resolve("store"), 1).tryLock()) {
                assertThat(agent.succeed(120, "stage", "--all"))
                        .as("the lock stands for a running agent")
                        .containsOnlyOnce("an agent can release the staged files again");
            }
            verifyContents(volume.mountPoint());
            assertThat(volume.mountPoint().resolve("new")).hasContent("new");
            restoreData(dir, "after");
            volume.unmount();
        }
    }

    private static void restoreData(Path dir, String name) throws Exception {
        Path into = Files.createDirectory(dir.resolve(name));
        Programs.scoutfs(
                "archive",
                "restore",
                "--store",
                dir.resolve("store").toString(),
                "--path",
                "/data",
                "--into",
                into.toString());
        verifyContents(into);
    }

    /** The commands that printed what is stored beside the volume, in their order. */
    private static String listed(Path mount) throws IOException, InterruptedException {
        String at = mount.toString();
        return Programs.scoutfs("search-xattrs", "-p", at, "scoutfs.srch.kind3")
                + Programs.scoutfs("read-xattr-totals", "-p", at)
                + Programs.scoutfs("read-xattr-index", "-p", at)
                + Programs.scoutfs("quota-list", "-p", at)
                + Programs.scoutfs("get-attr-x", mount.resolve("data/3").toString());
    }

    private static void verifyContents(Path mount) throws Exception {
        List<String> differences = new ArrayList<>();
        int files = 0;
        for (Row row : ReleaseVolume.manifest()) {
            if (row.content() != null && row.path().startsWith("/data/")) {
                files++;
                String found = Programs.succeed(
                        60,
                        List.of(
                                "sha256sum",
                                mount.resolve(row.path().substring(1)).toString()));
                if (!found.startsWith(row.content())) {
                    differences.add(row.path() + ": expected " + row.content() + ", found " + found);
                }
            }
        }
        assertThat(differences).isEmpty();
        assertThat(files).isGreaterThan(50);
    }
}
