package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What systemd makes of the installed units, and of the lines for fstab in the documentation. */
@Tag("slow")
class ServicesIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path SCRIPT =
            Path.of("src/test/resources/org/scoutfs/app/it/services.sh").toAbsolutePath();

    /** Stands for the command: says with which words it was called, and goes on as an agent does. */
    private static final String COMMAND = """
        #!/bin/bash
        printf '%s|' "$@" > /run/called.new
        mv /run/called.new /run/called
        [[ $1 == scrub || $2 == verify || $2 == prune ]] || exec sleep infinity
        """;

    @TempDir
    private static Path dir;

    @BeforeAll
    static void install() throws Exception {
        Programs.require("systemctl");
        run(
                "env",
                "DESTDIR=" + dir,
                "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                ROOT.resolve("packaging/install.sh").toString(),
                "/usr");
        Path command = dir.resolve("usr/bin/scoutfs");
        Files.delete(command);
        Files.writeString(command, COMMAND);
        assertThat(command.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void anAgentHasTheConfigurationOfItsMountWhateverThePathHas() throws Exception {
        configure("archive", "SCOUTFS_ARCHIVE_OPTIONS=\"--store /of/all\"");
        configure("archive-mnt-plain", "SCOUTFS_ARCHIVE_OPTIONS=\"--store /of/plain\"");
        configure("archive-mnt-my\\x2dvolume", "SCOUTFS_ARCHIVE_OPTIONS=\"--store /of/my-volume\"");
        configure("archive-mnt-two\\x20words", "SCOUTFS_ARCHIVE_OPTIONS=\"--store /of/words\"");

        assertThat(started("archive", "/mnt/plain")).isEqualTo("archive|run|-p|/mnt/plain|--store|/of/plain|");
        assertThat(started("archive", "/mnt/my-volume"))
                .isEqualTo("archive|run|-p|/mnt/my-volume|--store|/of/my-volume|");
        assertThat(started("archive", "/mnt/two words")).isEqualTo("archive|run|-p|/mnt/two words|--store|/of/words|");
        assertThat(started("archive", "/mnt/an-other")).isEqualTo("archive|run|-p|/mnt/an-other|--store|/of/all|");
    }

    @Test
    void aScrubHasTheConfigurationOfItsMountWhateverThePathHas() throws Exception {
        configure("scrub-run-my\\x2dvolume", "SCOUTFS_SCRUB_OPTIONS=\"--rate 4M\"");

        assertThat(started("scrub", "/run/my-volume")).isEqualTo("scrub|--every|30d|--rate|4M|/run/my-volume|");
        assertThat(started("scrub", "/run/plain")).isEqualTo("scrub|--every|30d|/run/plain|");
    }

    @Test
    void aVerificationHasTheStoresOfTheAgentOfItsMount() throws Exception {
        configure("archive-run-a", "SCOUTFS_ARCHIVE_OPTIONS=\"-s /a -s /b\"");
        configure("archive-run-b", "SCOUTFS_ARCHIVE_OPTIONS=\"-s /c\"\nSCOUTFS_VERIFY_OPTIONS=\"--budget 1T\"");

        assertThat(started("verify", "/run/a"))
                .isEqualTo(
                        "archive|verify|-p|/run/a|--budget|100G|--every|30d|--max-age|1y|--agent-options|-s|/a|-s|/b|");
        assertThat(started("verify", "/run/b"))
                .isEqualTo("archive|verify|-p|/run/b|--budget|1T|--agent-options|-s|/c|");
    }

    @Test
    void pruneHasItsOwnOptions() throws Exception {
        configure("archive-run-p", "SCOUTFS_ARCHIVE_OPTIONS=\"-s /c\"\nSCOUTFS_PRUNE_OPTIONS=\"--min-age 2d\"");

        assertThat(started("prune", "/run/p")).isEqualTo("archive|prune|-p|/run/p|--min-age|2d|");
    }

    @Test
    void servicesOfTheArchiveNeedNoConfiguration() throws Exception {
        Files.deleteIfExists(dir.resolve("etc/scoutfs/archive.conf"));

        assertThat(started("archive", "/mnt/bare")).isEqualTo("archive|run|-p|/mnt/bare|");
        assertThat(started("verify", "/run/bare")).endsWith("|--max-age|1y|--agent-options|");
        assertThat(started("prune", "/run/bare")).isEqualTo("archive|prune|-p|/run/bare|");
    }

    /** A host may be booted with another target than its default one. */
    @Test
    void servicesStartWithEveryBootThatHasSeveralUsers() throws Exception {
        String root = "--root=" + dir;
        run("systemctl", root, "enable", "scoutfs-fenced", "scoutfs-metrics", "scoutfs-archive@a", "scoutfs-quota@a");

        assertThat(dir.resolve("etc/systemd/system/multi-user.target.wants"))
                .isDirectoryContaining("glob:**/scoutfs-fenced.service")
                .isDirectoryContaining("glob:**/scoutfs-metrics.service")
                .isDirectoryContaining("glob:**/scoutfs-quota@a.service")
                .isDirectoryContaining("glob:**/scoutfs-archive@a.service");
    }

    @Test
    void linesForFstabWaitForTheMetadataDeviceAndAreTheSameEverywhere() throws Exception {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> pages = Files.walk(ROOT.resolve("docs"))) {
            for (Path page : Stream.concat(pages, Stream.of(ROOT.resolve("packaging/man/scoutfs.5")))
                    .filter(path -> path.toString().matches(".*\\.(md|5)")
                            && !path.toString().contains("/spec/"))
                    .toList()) {
                Pattern.compile("/dev/\\S+ +/\\S+ +scoutfs +\\S+ +0 0")
                        .matcher(Files.readString(page))
                        .results()
                        .map(MatchResult::group)
                        .forEach(lines::add);
            }
        }
        assertThat(lines).hasSizeGreaterThanOrEqualTo(2);
        assertThat(lines.stream()
                        .map(line -> line.replace("/dev/vg/meta", "/dev/META")
                                .replace("/dev/vg/data", "/dev/DATA")
                                .replace("$slot", "0"))
                        .distinct())
                .hasSize(1);

        Files.writeString(dir.resolve("etc/fstab"), lines.getFirst().replace("$slot", "0") + "\n");
        String unit = on("mkdir /run/made; /usr/lib/systemd/system-generators/systemd-fstab-generator"
                + " /run/made /run/made /run/made; cat /run/made/mnt-archive.mount");
        assertThat(unit).contains("Requires=dev-vg-meta.device", "After=dev-vg-meta.device");
    }

    private static void configure(String name, String line) throws Exception {
        Files.writeString(dir.resolve("etc/scoutfs/" + name + ".conf"), line + "\n");
    }

    /** The words with which the service {@code scoutfs-NAME@} of a mount calls the command. */
    private static String started(String name, String mount) throws Exception {
        return on("""
            if [[ '%2$s' == /run/* ]]; then mkdir '%2$s'; mount -t tmpfs tmpfs '%2$s'; fi
            systemctl --user start "$(systemd-escape -p --template=scoutfs-%1$s@.service '%2$s')"
            until [[ -e /run/called ]]; do sleep 0.05; done
            cat /run/called
            """.formatted(name, mount));
    }

    private static String on(String commands) throws Exception {
        return run(SCRIPT.toString(), dir.toString(), commands);
    }

    private static String run(String... command) throws Exception {
        return Programs.succeed(120, List.of(command));
    }
}
