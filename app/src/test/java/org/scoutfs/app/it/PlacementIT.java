package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.TestKeys;

/** No command and no copy of a tree brings files into a store that they should stay out of. */
@Tag("slow")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PlacementIT {
    private static final int PORT = 24931;
    private static final String RULE = "[[rule]]\nname = \"on-site\"\npath = \"/private\"\nstores = [\"%s\"]\n";

    @TempDir
    private Path dir;

    private TestVolume volume;
    private Path root;

    @BeforeEach
    void mount() throws Exception {
        Programs.require("umount", "truncate", "rsync", "setfattr");
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        root = volume.mountPoint();
    }

    @AfterEach
    void removeMount() throws Exception {
        volume.close();
    }

    @Test
    void aRuleOutlivesRsyncARollbackAndItsStore() throws Exception {
        add("cold");
        add("far");
        setRule("far");
        succeed("run", "--once");
        setRule("cold");
        succeed("rollback", root.toString(), "--to", "now");
        assertThat(succeed("rules")).isEqualTo(RULE.formatted("cold"));

        Path source = Files.createDirectories(dir.resolve("old/private")).getParent();
        Files.writeString(source.resolve("private/list"), "private");
        Programs.succeed(60, List.of("rsync", "-aHAXS", source + "/", root + "/"));
        Programs.succeed(
                60, List.of("setfattr", "-n", "trusted.scoutfs.archive_rules", "-v", "foreign", source.toString()));
        Programs.succeed(60, List.of("rsync", "-aHAXS", source + "/", root + "/"));
        assertThat(succeed("rules")).isEqualTo(RULE.formatted("cold"));
        succeed("run", "--once");

        assertThat(fail("store retire", "cold")).contains("'on-site' names cold and leaves out far", "--to far");
        add("next");
        succeed("store retire", "cold");
        assertThat(succeed("rules")).isEqualTo(RULE.formatted("next"));
        succeed("run", "--once");
        assertThat(List.of(files("next/objects"), files("far/objects")))
                .map(objects -> objects.stream().anyMatch(PlacementIT::isPrivate))
                .containsExactly(true, false);

        assertThat(run("store lose", "--force", "next").err()).contains("'on-site' has no store in use");
    }

    @Test
    void aRetirementNeedsEncryptionAndAllStatesUnlessTheseAreGivenUp() throws Exception {
        add("secret", "--key", TestKeys.FILE.toString());
        assertThat(fail("store add", "plain", dir.resolve("plain").toString())).contains("is encrypted", "--key");
        assertThat(dir.resolve("plain")).doesNotExist();
        add("plain", "--insecure-unencrypted");
        Files.writeString(root.resolve("first"), "first");
        succeed("run", "--once");
        assertThat(fail("store retire", "secret")).contains("is encrypted", "--insecure-unencrypted");

        for (String store : List.of("secret", "plain")) {
            for (Path segment : files(store + "/catalog/segments")) {
                Files.delete(segment);
            }
        }
        succeed("run", "--once");
        assertThat(fail("store retire", "secret", "--insecure-unencrypted"))
                .contains("is not retired", "--discard-lost-states");
        succeed("prune", "--discard-lost-states");
        assertThat(succeed("store retire", "secret", "--insecure-unencrypted")).contains("may be switched off");
    }

    private static boolean isPrivate(Path object) {
        try {
            return new String(Files.readAllBytes(object), StandardCharsets.ISO_8859_1).contains("private");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Path> files(String folder) throws IOException {
        try (Stream<Path> all = Files.walk(dir.resolve(folder))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private void add(String store, String... options) {
        succeed(
                "store add",
                Stream.concat(Stream.of(store, dir.resolve(store).toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private void setRule(String store) throws IOException {
        Path file = Files.writeString(dir.resolve("rules.toml"), RULE.formatted(store));
        succeed("rules", "--set", file.toString());
    }

    private InProcess.Result run(String command, String... more) {
        return InProcess.run(Stream.of(("archive " + command).split(" "), new String[] {"-p", root.toString()}, more)
                .flatMap(Stream::of)
                .toArray(String[]::new));
    }

    private String succeed(String command, String... more) {
        InProcess.Result result = run(command, more);
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result.out();
    }

    private String fail(String command, String... more) {
        InProcess.Result result = run(command, more);
        assertThat(result.exitCode()).as("%s", result).isOne();
        return result.err();
    }
}
