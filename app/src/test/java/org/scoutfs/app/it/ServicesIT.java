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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        exec sleep infinity
        """;

    /**
     * Gives systemd a mount unit, as a line in fstab does, and names its service {@code $unit}. The command keeps the
     * mount busy until it is ended. It reports its process id and whether the volume was mounted, which {@code called}
     * waits for.
     */
    private static final String VOLUME = """
        path=/run/my-volume
        mount=$(systemd-escape -p --suffix=mount $path)
        [[ $name != scoutfs-requests ]] || path+=/share/requests
        unit=$(systemd-escape -p --template=$name@.service $path)
        printf '%s\\n' [Mount] What=tmpfs Type=tmpfs Where=/run/my-volume > "/run/units/$mount"
        mkdir /run/my-volume "/run/units/$unit.d"
        printf '%s\\n' [Service] RestartSec=0 > "/run/units/$unit.d/soon.conf"
        cat > /run/command << 'END'
        #!/bin/bash
        cd /run/my-volume
        echo $$ $(mountpoint -q . && echo mounted || echo unmounted) > /run/calls
        exec sleep infinity
        END
        chmod +x /run/command
        mount --bind /run/command /usr/bin/scoutfs
        mkfifo /run/calls
        exec 3<> /run/calls
        called() { read -r -u 3 pid state; echo $state; }
        state() { mountpoint -q /run/my-volume && echo mounted || echo unmounted; }
        systemctl() { command systemctl --user "$@"; }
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
        configure("archive", "SCOUTFS_ARCHIVE_OPTIONS=\"--ca-bundle /of/all\"");
        configure("archive-mnt-plain", "SCOUTFS_ARCHIVE_OPTIONS=\"--ca-bundle /of/plain\"");
        configure("archive-mnt-my\\x2dvolume", "SCOUTFS_ARCHIVE_OPTIONS=\"--ca-bundle /of/my-volume\"");
        configure("archive-mnt-two\\x20words", "SCOUTFS_ARCHIVE_OPTIONS=\"--ca-bundle /of/words\"");

        assertThat(started("/mnt/plain")).isEqualTo("archive|run|-p|/mnt/plain|--ca-bundle|/of/plain|");
        assertThat(started("/mnt/my-volume")).isEqualTo("archive|run|-p|/mnt/my-volume|--ca-bundle|/of/my-volume|");
        assertThat(started("/mnt/two words")).isEqualTo("archive|run|-p|/mnt/two words|--ca-bundle|/of/words|");
        assertThat(started("/mnt/an-other")).isEqualTo("archive|run|-p|/mnt/an-other|--ca-bundle|/of/all|");
    }

    @ParameterizedTest
    @ValueSource(strings = {"scoutfs-prune", "scoutfs-scrub", "scoutfs-verify"})
    void anUpgradeEndsTheJobOfAnEarlierVersionAndDisablesItsTimer(String name) throws Exception {
        assertThat(withVolume(name, """
            printf '%%s\\n' [Service] Type=oneshot ExecStart=/usr/bin/scoutfs > /run/units/$name@.service
            printf '%%s\\n' [Timer] OnCalendar=daily > /run/units/$name@.timer
            timer=${unit%%.service}.timer
            mount -t tmpfs tmpfs /etc/systemd/system
            mkdir /etc/systemd/system/timers.target.wants
            ln -s /run/units/$name@.timer "/etc/systemd/system/timers.target.wants/$timer"
            systemctl start "$mount" "$timer"
            systemctl start --no-block "$unit"
            called
            rm /run/units/$name@.*
            eval "$(grep 'scrub,verify\\|daemon-reload' '%s')"
            systemctl list-units --plain --no-legend "$name@*"
            ls /etc/systemd/system/timers.target.wants
            """.formatted(ROOT.resolve("packaging/package/hook"))))
                .containsExactly("mounted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"scoutfs-archive", "scoutfs-quota"})
    void anUpgradeReplacesAFormerService(String name) throws Exception {
        assertThat(withVolume(name, """
            printf '%%s\\n' [Service] ExecStart=/usr/bin/scoutfs > /run/units/$name@.service
            mount -t tmpfs tmpfs /etc/systemd/system
            mkdir /etc/systemd/system/{multi-user.target.wants,scoutfs-archive@.service.d}
            ln -s /run/units/$name@.service "/etc/systemd/system/multi-user.target.wants/$unit"
            systemctl start "$mount" "$unit"
            called
            rm /run/units/$name@.service
            here=/usr/lib/scoutfs
            eval "$(sed -n '/^stop_former_services/,/^}/p' '%1$s')"
            eval "$(grep 'replace-units\\|stop_former_services$\\|daemon-reload\\|systemctl start' '%1$s')"
            called
            systemctl list-units --plain --no-legend --state=active 'scoutfs*' | cut -d' ' -f1
            cd /etc/systemd/system
            ls -d *.d
            find . -type l -printf '%%f %%l\\n'
            """.formatted(ROOT.resolve("packaging/package/hook"))))
                .containsExactly(
                        "mounted",
                        "mounted",
                        "scoutfs@run-my\\x2dvolume.service",
                        "scoutfs@.service.d",
                        "scoutfs@run-my\\x2dvolume.service /usr/lib/systemd/system/scoutfs@.service");
    }

    @Test
    void anUpgradeNamesTheOptionsThatTheTimersHad() throws Exception {
        configure("archive-run-p", "#SCOUTFS_VERIFY_OPTIONS=\nSCOUTFS_PRUNE_OPTIONS=\"--min-age 2y\"");

        assertThat(on("eval \"$(sed -n '/if grep/,/fi$/p' '%s')\" 2>&1"
                        .formatted(ROOT.resolve("packaging/package/hook"))))
                .contains("archive-run-p.conf:SCOUTFS_PRUNE_OPTIONS=\"--min-age 2y\"", "scoutfs archive settings")
                .doesNotContain("VERIFY");
    }

    @Test
    void anAgentNeedsNoConfiguration() throws Exception {
        Files.deleteIfExists(dir.resolve("etc/scoutfs/archive.conf"));

        assertThat(started("/mnt/bare")).isEqualTo("archive|run|-p|/mnt/bare|");
    }

    @ParameterizedTest
    @MethodSource("services")
    void aServiceThatRestartsDoesNotMountTheVolume(String name) throws Exception {
        assertThat(withVolume(name, """
            systemctl start "$mount" "$unit"
            called
            umount --lazy /run/my-volume
            while systemctl -q is-active "$mount"; do sleep 0.05; done
            kill -KILL $pid
            called
            eval "$(grep 'systemctl try-restart' '%s')" 2> /dev/null
            called
            """.formatted(ROOT.resolve("packaging/package/hook"))))
                .as("at the start, after a crash, and after an upgrade of the package")
                .containsExactly("mounted", "unmounted", "unmounted");
    }

    @ParameterizedTest
    @MethodSource("services")
    void aServiceStartsAfterTheMountAndStopsBeforeTheUnmount(String name) throws Exception {
        assertThat(withVolume(name, """
            printf '%s\\n' [Unit] "Wants=$unit $mount" > /run/units/boot.target
            systemctl start --no-block boot.target
            called
            systemctl show -p After "$unit" | grep -o 'volume.mount'
            systemctl stop "$mount"
            state
            """)).containsExactly("mounted", "volume.mount", "unmounted");
    }

    static List<String> services() throws Exception {
        try (Stream<Path> files = Files.list(ROOT.resolve("packaging"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith("@.service"))
                    .map(file -> file.substring(0, file.indexOf('@')))
                    .sorted()
                    .toList();
        }
    }

    private static List<String> withVolume(String name, String commands) throws Exception {
        return on("name=" + name + "\n" + VOLUME + commands).lines().toList();
    }

    /** A host may be booted with another target than its default one. */
    @Test
    void servicesStartWithEveryBootThatHasSeveralUsers() throws Exception {
        String root = "--root=" + dir;
        run("systemctl", root, "enable", "scoutfs-fenced", "scoutfs-metrics", "scoutfs@a");

        assertThat(dir.resolve("etc/systemd/system/multi-user.target.wants"))
                .isDirectoryContaining("glob:**/scoutfs-fenced.service")
                .isDirectoryContaining("glob:**/scoutfs-metrics.service")
                .isDirectoryContaining("glob:**/scoutfs@a.service");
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

    /** The words with which the service of a mount calls the command. */
    private static String started(String mount) throws Exception {
        return on("""
            systemctl --user start "$(systemd-escape -p --template=scoutfs@.service '%s')"
            until [[ -e /run/called ]]; do sleep 0.05; done
            cat /run/called
            """.formatted(mount));
    }

    private static String on(String commands) throws Exception {
        return run(SCRIPT.toString(), dir.toString(), commands);
    }

    private static String run(String... command) throws Exception {
        return Programs.succeed(120, List.of(command));
    }
}
