package org.scoutfs.app.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.Schedule;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.host.Host;

/**
 * Verification and prune as an administrator sees them. The store has the copies of the files {@code kept} and
 * {@code removed}, and only earlier states name the second. Days pass by moving back the times that the store has.
 */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UpkeepIT {
    private static final int PORT = 24990;
    private static final long DAY = TimeUnit.DAYS.toSeconds(1);

    @TempDir
    private Path dir;

    private TestVolume volume;
    private Path root;
    private Path store;
    private Path keptCopy;
    private Path removedCopy;

    /** A time at which the volume had both files. */
    private String earlier;

    @BeforeEach
    void archiveAndRemove() throws Exception {
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        root = volume.mountPoint();
        store = dir.resolve("store");
        succeed("store add", "cold", store.toString());
        succeed("settings", "--min-copies", "1", "--keep-past", "0", "--force");
        keptCopy = archive("kept");
        removedCopy = archive("removed");
        earlier = "@" + nextSecond();
        nextSecond();
        Files.delete(root.resolve("removed"));
        succeed("run", "--once");
        nextSecond();
    }

    @AfterEach
    void removeMount() throws IOException {
        volume.close();
    }

    @Test
    void aPruneCondemnsAndOnlyOneThatRunsDaysLaterDeletes() throws Exception {
        assertThat(status()).doesNotContain("condemned", "overdue");
        long began = Instant.now().getEpochSecond();

        assertThat(succeed("prune", "--min-age", "0")).contains("removed 0 objects", "condemned 2 states and 1 object");

        String json = InProcess.run("status", root.toString(), "--json").out();
        long until = Long.parseLong(json.replaceFirst("(?s).*\"condemned_until\":(\\d+).*", "$1"));
        assertThat(until - 3 * DAY).isBetween(began - 1, Instant.now().getEpochSecond());
        assertThat(status()).contains("cold: prune has condemned 2 states and 1 object", LocalTimes.text(until));
        assertThat(json).contains("\"condemned_states\":2,", "\"condemned_objects\":1,");
        assertThat(InProcess.run("metrics", "--store", store.toString()).out())
                .contains("scoutfs_archive_condemned_states{store=\"" + store + "\"} 2");

        passDays(2);
        assertThat(succeed("prune", "--min-age", "0")).contains("removed 0 objects");
        Path back = Files.createDirectory(dir.resolve("back"));
        succeed("undelete", "--at", earlier, root + "/removed", "--into", back.toString());
        assertThat(back.resolve("removed")).hasContent("removed");

        passDays(1);
        assertThat(succeed("prune", "--min-age", "0")).contains("removed 1 objects", "2 states");
        assertThat(removedCopy).doesNotExist();
        assertThat(status()).doesNotContain("condemned");
        succeed("verify", "--all");
    }

    @Test
    void aLongerPastReleasesWhatWasCondemned() throws Exception {
        succeed("prune", "--min-age", "0");
        succeed("settings", "--keep-past", "90d");
        passDays(3);

        assertThat(succeed("prune", "--min-age", "0")).contains("removed 0 objects");
        assertThat(removedCopy).exists();
        assertThat(status()).doesNotContain("condemned");
    }

    @Test
    void anAgentVerifiesRepairsAndPrunesByItself() throws Exception {
        Files.writeString(keptCopy, Files.readString(keptCopy, ISO_8859_1).replace("kept", "bent"), ISO_8859_1);
        passDays(16);
        assertThat(status()).contains("verification is overdue", "prune is overdue");

        withAgent(() -> assertThat(status()).contains("prune has condemned").doesNotContain("overdue", "damaged"));
        assertThat(Files.readString(dir.resolve("agent.log"))).contains("made anew 1");
        assertThat(removedCopy).exists();

        passDays(7);
        withAgent(() -> assertThat(removedCopy).doesNotExist());
        assertThat(succeed("verify", "--all")).contains("damaged or missing 0");
    }

    /** The site may never have enabled the timer of prune, or have given it a longer time than keep-past. */
    @Test
    void theAgentsOfAnUpgradedVolumePruneOnlyAfterKeepPastWasSetAgain() throws Exception {
        try (Host host = Host.system();
                Volume mounted = new MountedVolume(root.toString())) {
            ArchiveSettings.change(mounted, host.clock(), UpkeepIT::asOfEarlierRelease);
        }
        succeed("settings", "--settle", "1s");
        passDays(8);

        doWhatIsDue();
        assertThat(status()).contains("the agents do not prune", "--keep-past").doesNotContain("condemned", "overdue");
        InProcess.Result unconfirmed = run("settings", "--keep-past", "0");
        assertThat(unconfirmed.err()).contains("loses 2 states", "add --force");
        assertThat(status()).contains("the agents do not prune");

        succeed("settings", "--keep-past", "0", "--force");
        doWhatIsDue();
        assertThat(status()).contains("prune has condemned").doesNotContain("do not prune");
    }

    @Test
    void theReportAndTheJournalShowAPastUntilItIsPurged() {
        succeed("settings", "--keep-past", "90d");
        String removed = root + "/removed";
        assertThat(succeed("report", "--json")).contains("\"files\":1,", "\"past_bytes\":7,");
        assertThat(succeed("journal", "--json", "--kind", "archive")).contains("\"path\":\"/removed\"");
        assertThat(run("purge", removed).out()).contains("would erase 1 removed file");
        assertThat(removedCopy).exists();

        assertThat(succeed("purge", removed, "--force")).contains("erased 1 removed file");

        assertThat(removedCopy).doesNotExist();
        assertThat(succeed("report", "--json")).contains("\"files\":1,", "\"past_bytes\":0,");
        assertThat(succeed("journal"))
                .contains("/kept", "purge of a path: 1 removed file")
                .doesNotContain("/removed");
        assertThat(run("purge", removed).out()).contains("the catalog has nothing of it");
    }

    @Test
    void aSmallRunByHandDoesNotCallTheBudgetTooSmall() {
        succeed("verify", "--budget", "1", "--repair");

        assertThat(status()).doesNotContain("overdue");
    }

    @Test
    void aRestoreWarnsOnlyOfAStateWhoseContentsWereGivenUp() throws Exception {
        // The second store keeps the earlier states in the catalog.
        succeed("settings", "--keep-past", "90d");
        succeed("store add", "other", dir.resolve("other").toString());
        succeed("run", "--once");
        nextSecond();
        succeed("prune", "--store", "cold", "--min-age", "0", "--discard-past", "--force");
        assertThat(removedCopy).doesNotExist();

        assertThat(drill("latest")).doesNotContain("given up");
        assertThat(drill("earlier", "--at", earlier)).contains("prune has given up the past in " + store);
    }

    private static ArchiveSettings asOfEarlierRelease(ArchiveSettings settings) {
        Map<String, String> lines = new HashMap<>(settings.unknown().lines());
        lines.remove("pruned-by");
        return new ArchiveSettings(
                settings.stores(),
                settings.values(),
                settings.changedSeconds(),
                settings.minCopies(),
                new ArchiveSettings.Unknown(lines, Map.of()));
    }

    /** Restores the volume onto new images, and returns what the command has remarked. */
    private String drill(String directory, String... options) throws Exception {
        TestVolume images = TestVolume.existing(Files.createDirectory(dir.resolve(directory)));
        Programs.shell(60, "truncate -s 64G '%s' '%s'".formatted(images.meta(), images.data()));
        List<String> words = new ArrayList<>(List.of("archive", "restore", "--drill", "--store", store.toString()));
        words.addAll(List.of(options));
        words.addAll(List.of(images.meta().toString(), images.data().toString()));
        InProcess.Result result = InProcess.run(words.toArray(String[]::new));
        assertThat(result.out()).as(result.err()).contains("mount it");
        return result.err();
    }

    /** Archives a new file that contains its name, and returns its copy. */
    private Path archive(String name) throws IOException {
        List<Path> before = filesBelow(store.resolve("objects"));
        Files.writeString(root.resolve(name), name);
        succeed("run", "--once");
        return filesBelow(store.resolve("objects")).stream()
                .filter(copy -> !before.contains(copy))
                .findAny()
                .orElseThrow();
    }

    private static List<Path> filesBelow(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    /** Waits for the next second to begin, and returns it as a Unix time. */
    private static long nextSecond() {
        long next = Instant.now().getEpochSecond() + 1;
        await().until(() -> Instant.now().getEpochSecond() >= next);
        return next;
    }

    private void passDays(long days) throws Exception {
        for (Path copy : filesBelow(store.resolve("objects"))) {
            Instant written = Files.getLastModifiedTime(copy).toInstant();
            Files.setLastModifiedTime(copy, FileTime.from(written.minus(Duration.ofDays(days))));
        }
        Path list = store.resolve("upkeep/condemned");
        if (Files.exists(list)) {
            Files.writeString(
                    list,
                    Pattern.compile("(?m)(?<= )\\d{10}$")
                            .matcher(Files.readString(list))
                            .replaceAll(since -> Long.toString(Long.parseLong(since.group()) - days * DAY)));
        }
        try (ArchiveStore open = ArchiveStore.open(store, 1)) {
            if (Files.exists(list)) {
                vouchFor(list, open);
            }
            long first =
                    Objects.requireNonNull(VerifyState.read(open.storage())).firstSeconds();
            VerifyState.begunAt(first - days * DAY).write(open.storage());
            PruneState last = PruneState.read(open.storage());
            long done = Math.max(0, last.doneSeconds() - days * DAY);
            new PruneState(done, done, "", last.condemned()).write(open.storage());
        }
    }

    /** Prune believes a list of condemned objects only if the volume has its checksum. */
    private void vouchFor(Path list, ArchiveStore open) throws Exception {
        String name = CatalogKeeper.ROOT_MARKS + "condemned." + HexFormat.of().toHexDigits(open.id());
        byte[] sum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(list));
        try (Volume mounted = new MountedVolume(root.toString());
                VolumeFile top = mounted.open(Volume.ROOT, Volume.Access.READ)) {
            mounted.setRootMark(
                    name,
                    Objects.requireNonNull(top.record(name))
                            .replaceAll(" .*", " " + HexFormat.of().formatHex(sum)));
        }
    }

    /** Runs an agent until a check holds. */
    private void withAgent(ThrowingRunnable check) throws Exception {
        Map<String, String> soon = Map.of("JDK_JAVA_OPTIONS", "-Dscoutfs.upkeep_ms=100");
        try (ArchiveAgent agent = new ArchiveAgent(root, "", dir.resolve("agent.log"), soon)) {
            agent.start();
            await().atMost(2, TimeUnit.MINUTES)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(check);
            agent.stop();
        }
    }

    /** Takes one step of an agent's upkeep in this thread, so that the test knows when it has ended. */
    private void doWhatIsDue() throws Exception {
        PrintWriter silent = new PrintWriter(Writer.nullWriter());
        try (Host host = Host.system();
                Volume mounted = new MountedVolume(root.toString());
                ArchiveStore open = ArchiveStore.open(store, 1)) {
            new Schedule(TestContexts.of(mounted, List.of(open), host, new AgentLog(silent, silent, false))).step();
        }
    }

    private String status() {
        return InProcess.run("status", "-p", root.toString()).out();
    }

    private String succeed(String command, String... options) {
        InProcess.Result result = run(command, options);
        assertThat(result.exitCode()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }

    private InProcess.Result run(String command, String... options) {
        List<String> words = new ArrayList<>(List.of(("archive " + command).split(" ", -1)));
        words.addAll(List.of("-p", root.toString()));
        words.addAll(List.of(options));
        return InProcess.run(words.toArray(String[]::new));
    }
}
