package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.mount.Unmount;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.mounts.LocalMounts;

/**
 * A mount gets other daemons while a program holds all that it can; {@code restarted.py} has the stories.
 * {@code conformance/restarts} does it for longer, with real programs and several mounts.
 */
@Tag("slow")
class RestartIT {
    private static final int PORT = 23770;

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        on-purpose      | transport=auto
        crashes         | transport=auto
        crashes         | transport=device
        lossy           | restart_with_silent_data_loss
        lost-write      | transport=auto
        lost-write      | exclusive,transport=device
        lost-in-restart | transport=auto
        lost-mode       | transport=auto
        commands        | transport=auto
        moved           | transport=auto
        defect          | transport=auto
        given-up        | exclusive
        """)
    void programsGoOn(String story, String options) throws Exception {
        Programs.require("python3", "pgrep", "flock", "truncate", "umount");
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mountLasting(options);
            Defect.writeJar(dir.resolve("defect.jar"));
            try {
                tell(story, volume, dir);
                boolean lost = story.startsWith("lost-");
                if (lost || story.equals("given-up")) {
                    assertThat(volume.log())
                            .content()
                            .contains("gets no further daemon", lost ? "has lost the changes" : "died three times");
                    volume.removeDeadMount();
                    volume.mount("");
                    assertThat(volume.mountPoint().resolve("synced")).isNotEmptyFile();
                }
                if (!story.equals("given-up")) {
                    assertThat(volume.log()).content().doesNotContain("fence request", "fencing previous");
                }
                volume.unmount();
            } finally {
                if (LocalMounts.at(volume.mountPoint()) != null) {
                    Unmount.unmount(volume.mountPoint(), new Unmount.How(true, true), 60);
                }
            }
            volume.check();
        }
    }

    @Test
    void aCrashWhileAnAgentSetsRecordsDoesNotEndTheMount() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mountLasting("transport=auto");
            Path file = Files.writeString(volume.mountPoint().resolve("file"), "contents");
            try (Volume agent = new MountedVolume(volume.mountPoint().toString());
                    VolumeFile open = agent.open((long) Files.getAttribute(file, "unix:ino"), Volume.Access.READ)) {
                ProcessHandle daemon = Objects.requireNonNull(LocalMounts.daemonOf(volume.mountPoint()));
                agent.sync();
                open.setRecord(ArchiveStore.RECORD, "set");

                daemon.destroyForcibly();
                Awaitility.await().until(() -> Files.readString(volume.log()).contains("another one is started"));

                assertThat(open.record(ArchiveStore.RECORD)).isEqualTo("set");
            }
            volume.unmount();
        }
    }

    /** @param variables as NAME=VALUE */
    static void tell(String story, TestVolume volume, Path dir, String... variables) throws Exception {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(List.of(variables));
        command.addAll(List.of(
                Programs.python(),
                Programs.resource("restarted.py", dir).toString(),
                story,
                volume.mountPoint().toString(),
                volume.meta().toString()));
        command.addAll(CommandJvm.command());
        Programs.Result result = Programs.run(600, command);
        assertThat(result.exitCode())
                .as("%s%s", result.output(), Files.readString(volume.log()))
                .isZero();
    }
}
