package org.scoutfs.archive.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.mount.StoredVolumes;
import org.scoutfs.testing.Needs;

/** Runs the cases of {@code recover_test.py}, on frozen stores before and after their migration. */
@Tag("slow")
class RecoverScriptTest {
    @Test
    void readsEarlierStoresAndSurvivesDamage(@TempDir Path dir) throws Exception {
        Needs.programs("python3", "sha256sum", "age");
        for (String site : List.of("site-a76c0c22", "stores-7cac3497", "release-c4b7f929-v2", "table-1a53b49a")) {
            StoredVolumes.unpack(site + ".tar.xz", Files.createDirectory(dir.resolve(site)));
        }
        for (String list : List.of(
                "site-a76c0c22.sha256", "stores-7cac3497.sha256", "table-1a53b49a.sha256", "table-1a53b49a.states")) {
            StoredVolumes.copy(list, dir);
        }
        for (String name : List.of("mixed-f48882aa/packed", "retired-7ff9044d/third", "thinned-7ff9044d/sealed")) {
            FrozenStore frozen = FrozenStore.unpack(
                    name,
                    Files.createDirectories(dir.resolve("migrated/" + name).getParent()));
            StoredVolumes.copy(frozen.site() + ".states", dir);
            Files.copy(frozen.root().resolve("store"), frozen.top().resolve("former-header"));
            frozen.migrate();
        }
        ProcessBuilder python = new ProcessBuilder(
                        "python3",
                        "-B",
                        Path.of("src/test/python/recover_test.py")
                                .toAbsolutePath()
                                .toString())
                .directory(dir.toFile());
        python.environment()
                .put(
                        "PYTHONPATH",
                        Path.of("src/main/resources/org/scoutfs/archive/store")
                                .toAbsolutePath()
                                .toString());

        Process cases = python.redirectErrorStream(true).start();

        assertThat(new String(cases.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .endsWith("OK\n");
        assertThat(cases.waitFor()).isZero();
    }
}
