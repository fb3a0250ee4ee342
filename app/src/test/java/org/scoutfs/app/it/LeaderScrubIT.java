package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.facts.ScrubFiles;
import org.scoutfs.app.facts.ScrubRecord;
import org.scoutfs.app.mount.LeaderScrub;
import org.scoutfs.app.status.VolumeState;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.system.ProcessEnd;
import org.scoutfs.testing.Needs;

/** The daemon that leads scrubs by itself. At the rate {@link #SLOW}, a scrub of an empty volume takes minutes. */
@Tag("slow")
class LeaderScrubIT {
    private static final int PORT = 23683;
    private static final String SLOW = "scrub_rate=4K";

    @TempDir
    private Path dir;

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestVolume volume;

    private String fsid = "";
    private final List<Path> places = new ArrayList<>();

    @BeforeEach
    void make() throws Exception {
        Needs.root();
        Programs.require("umount", "ionice");
        volume = TestVolume.create(dir, PORT);
        fsid = "%016x".formatted(VolumeState.read(volume.meta()).fsid());
    }

    @AfterEach
    void remove() throws Exception {
        for (Path place : places) {
            InProcess.run("umount", "-f", place.toString());
        }
        if (!fsid.isEmpty() && Files.isDirectory(ScrubFiles.DIRECTORY)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(ScrubFiles.DIRECTORY, fsid + ".*")) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        }
    }

    @Test
    void outlastsARestartAndAnUnmountAndHoldsNeitherUp() throws Exception {
        Path place = volume.mountPoint();
        mount(place, "quorum_slot_nr=0," + SLOW);
        ProcessHandle first = awaitScrub(place);
        ScrubRecord begun = awaitRecord(files()::running);
        assertThat(InProcess.run("scrub", place.toString()).err()).contains("another scrub of this volume runs");

        Programs.scoutfs("restart", place.toString());
        ProcessEnd.await(first, 30);
        ProcessHandle second = awaitScrub(place);
        Programs.scoutfs("umount", place.toString());
        assertThat(Programs.scoutfs(
                        "check", volume.meta().toString(), volume.data().toString()))
                .contains("clean");
        assertThat(ProcessEnd.isRunning(second)).isFalse();

        mount(place, "quorum_slot_nr=0");
        ScrubRecord ended = awaitRecord(files()::last);
        assertThat(ended.beganSeconds()).isEqualTo(begun.beganSeconds());
        assertThat(Programs.observe("status", "-p", place.toString())).contains("scrub     metadata clean");
    }

    @Test
    void findsDamageOnceItIsSwitchedOn() throws Exception {
        Path place = volume.mountPoint();
        mount(place, "quorum_slot_nr=0,scrub_rate=0");
        assertThat(facts(place).figures()).containsEntry(LeaderScrub.DUTY_SECONDS, 0L);
        ScrubIT.flip(volume.meta(), ScrubIT.offsetInListOfMounts(volume));

        Files.writeString(MountFacts.RUN.resolve(facts(place).ident()).resolve("mount_options/scrub_rate"), "32M");

        assertThat(awaitRecord(files()::last).problems()).hasSize(1);
        assertThat(Programs.observe("status", "-p", place.toString())).contains("a scrub has found 1 problem");
    }

    @Test
    void passesToTheNextLeader() throws Exception {
        List<String> words = new ArrayList<>(List.of("change-quorum-config", "-F"));
        for (int slot = 0; slot < 3; slot++) {
            words.addAll(List.of("-Q", slot + ",127.0.0.1," + (PORT + slot)));
        }
        words.add(volume.meta().toString());
        Programs.scoutfs(words.toArray(String[]::new));
        List<Process> mounting = new ArrayList<>();
        for (int slot = 0; slot < 3; slot++) {
            Path place = Files.createDirectory(dir.resolve("m" + slot));
            mounting.add(Programs.start(mountCommand(place, "norestart,quorum_slot_nr=" + slot + "," + SLOW)));
        }
        for (Process process : mounting) {
            assertThat(Programs.output(process).get(120, TimeUnit.SECONDS)).contains("mounted");
        }
        List<Path> others = new ArrayList<>(places);
        Path leader = awaitLeader(others);
        others.remove(leader);
        ProcessHandle first = awaitScrub(leader);
        assertThat(others).allMatch(place -> scrubOf(place).isEmpty());

        Objects.requireNonNull(LocalMounts.daemonOf(leader)).destroyForcibly();

        ProcessEnd.await(first, 30);
        awaitScrub(awaitLeader(others));
    }

    @Test
    void beginsAScrubOnlyAfterThirtyDays() throws Exception {
        ScrubFiles files = new ScrubFiles(dir, fsid, false);
        List<String> command = new ArrayList<>(ArchiveAgent.command(Map.of()));
        command.addAll(List.of("scrub", "--state", dir.toString(), LeaderScrub.OPTION, fsid));
        command.addAll(List.of(volume.meta().toString(), volume.data().toString(), "/not/opened"));
        for (int days : new int[] {29, 30}) {
            long began = Instant.now().minus(Duration.ofDays(days)).getEpochSecond();
            files.save(new ScrubRecord(began, began + 1, 0, "end", List.of(), 0));

            // The scrub would end at once without an open standard input.
            assertThat(new ProcessBuilder(command)
                            .start()
                            .onExit()
                            .get(120, TimeUnit.SECONDS)
                            .exitValue())
                    .isZero();

            assertThat(files.last().beganSeconds() != began)
                    .as("after %d days", days)
                    .isEqualTo(days == 30);
        }
    }

    private void mount(Path place, String options) throws IOException, InterruptedException {
        Programs.succeed(120, mountCommand(place, options));
    }

    private List<String> mountCommand(Path place, String options) {
        places.add(place);
        String flags =
                System.getenv().getOrDefault("SCOUTFS_DAEMON_JAVA_OPTS", "") + " -Dscoutfs.scrub_delay_seconds=0";
        List<String> command = new ArrayList<>(ArchiveAgent.command(Map.of("SCOUTFS_DAEMON_JAVA_OPTS", flags)));
        command.addAll(
                List.of("mount", "--log", place + ".log", "-o", "metadev_path=" + volume.meta() + "," + options));
        command.addAll(List.of(volume.data().toString(), place.toString()));
        return command;
    }

    private ScrubFiles files() {
        return new ScrubFiles(ScrubFiles.DIRECTORY, fsid, false);
    }

    private static MountFacts facts(Path place) throws InterruptedException {
        return new MountReader(MountFacts.RUN, List.of(), 60_000)
                .read().stream()
                        .filter(mount -> mount.mountPoint().equals(place.toString()))
                        .findFirst()
                        .orElseThrow();
    }

    private static Path awaitLeader(List<Path> candidates) {
        // Other tests have mounts too, some with names that are not UTF-8.
        Callable<Optional<Path>> leader = () -> MountFacts.all(MountFacts.RUN).stream()
                .filter(MountFacts::isLeader)
                .flatMap(mount ->
                        candidates.stream().filter(place -> place.toString().equals(mount.mountPoint())))
                .findFirst();
        return await().atMost(Duration.ofMinutes(2))
                .until(leader, Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<ProcessHandle> scrubOf(Path place) {
        return Optional.ofNullable(LocalMounts.daemonOf(place)).stream()
                .flatMap(ProcessHandle::children)
                .filter(child -> child.info().commandLine().orElse("").contains(LeaderScrub.OPTION))
                .findFirst();
    }

    private static ProcessHandle awaitScrub(Path place) {
        return await().atMost(Duration.ofMinutes(2))
                .until(() -> scrubOf(place), Optional::isPresent)
                .orElseThrow();
    }

    private static ScrubRecord awaitRecord(Callable<ScrubRecord> record) {
        return await().atMost(Duration.ofMinutes(2)).until(record, ScrubRecord::isKnown);
    }
}
