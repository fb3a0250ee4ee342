package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.counter.Trouble;
import org.scoutfs.format.SpaceOffer;

/** Directories of files stand for mounts. */
class ProblemTest {
    private static final long FSID = 0x0123456789abcdefL;
    private static final long DAY = 86_400;
    private static final String SOUND_VOLUME =
            "total_meta_blocks 1000\nfree_meta_blocks 900\nreserved_meta_blocks 100\n"
                    + "total_data_blocks 1000\nfree_data_blocks 500\n";

    @TempDir
    private Path run;

    private void mount(String ident, String server, String figures, String volume) throws IOException {
        Path directory = Files.createDirectories(run.resolve(ident));
        Files.writeString(directory.resolve("fsid"), "0123456789abcdef\n");
        Files.writeString(directory.resolve("rid"), "fedcba9876543210\n");
        Files.writeString(directory.resolve("state"), "ready\n");
        Files.writeString(directory.resolve("mountpoint"), "/mnt/" + ident.charAt(2) + "\n");
        Files.writeString(directory.resolve("server"), server + "\n");
        Files.writeString(directory.resolve("figures"), figures);
        Files.writeString(directory.resolve("volume_figures"), volume);
    }

    private List<MountFacts> readMounts() throws InterruptedException {
        return new MountReader(run, List.of("mine"), 60_000).read();
    }

    @Test
    void knowsEachMountAndWhatWasAskedForBesides() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "locks_held 7\n", SOUND_VOLUME);
        Files.writeString(run.resolve("f.a.r.a/mine"), "told\n");

        MountFacts mount = readMounts().getFirst();

        assertThat(mount.isUp()).isTrue();
        assertThat(mount.mountPoint()).isEqualTo("/mnt/a");
        assertThat(mount.figure("locks_held")).isEqualTo(7);
        assertThat(mount.volume()).containsEntry("free_data_blocks", 500L);
        assertThat(mount.files().get("mine")).isEqualTo("told");
        assertThat(Problem.of(readMounts())).isEmpty();
    }

    @Test
    void namesWhatIsWrongTheUrgentFirstAndEachVolumeOnce() throws Exception {
        String full = "total_meta_blocks 1000\nfree_meta_blocks 190\nreserved_meta_blocks 100\n"
                + "total_data_blocks 1000\nfree_data_blocks 49\n";
        mount("f.a.r.a", "127.0.0.1:42000", "data_waiting 2\ncorrupt_dirent_name_len 0\n", full);
        mount("f.b.r.b", "", "corrupt_dirent_name_len 1\n", full);
        Files.createDirectories(run.resolve("f.c.r.c"));

        List<Problem> problems = Problem.of(readMounts());

        assertThat(problems)
                .extracting(Problem::alert)
                .containsExactly(
                        "ScoutfsNoLeader",
                        "ScoutfsCorruption",
                        "ScoutfsMountDown",
                        "ScoutfsOfflineWaits",
                        "ScoutfsMetadataLow",
                        "ScoutfsDataLow");
        assertThat(problems).extracting(Problem::where).contains("/mnt/b", "f.c.r.c", "volume 0123456789abcdef");
        assertThat(problems).allMatch(problem -> !problem.advice().isEmpty());
        // in the words of Prometheus and the manual
        assertThat(problems).contains(Alert.MOUNT_DOWN.problem("f.c.r.c", ""), Alert.NO_LEADER.problem("/mnt/b", ""));
    }

    /** Each host has the words from the metadata device, so all say the same. */
    @Test
    void aMountWithoutALeaderSaysWhyAndWhatHelps() throws Exception {
        mount("f.a.r.a", "", "", SOUND_VOLUME);
        Path directory = run.resolve("f.a.r.a");
        Files.writeString(directory.resolve("missing_leader"), "nobody leads: 1 of 3. Mount it on 10.0.0.2\n");
        assertThat(Problem.of(readMounts())).singleElement().satisfies(problem -> {
            assertThat(problem.what()).isEqualTo("no leader: changes, syncs and new mounts wait. nobody leads: 1 of 3");
            assertThat(problem.advice()).isEqualTo("Mount it on 10.0.0.2");
        });

        Files.writeString(directory.resolve("state"), "mounting\n");
        assertThat(Problem.of(readMounts())).as("it has only begun").isEmpty();
        Files.writeString(directory.resolve("waits_for"), "a leader: nobody leads. Mount it on 10.0.0.2\n");
        assertThat(Problem.of(readMounts())).singleElement().satisfies(problem -> {
            assertThat(problem.where()).isEqualTo("/mnt/a");
            assertThat(problem.what()).isEqualTo("it is being mounted, and waits for a leader: nobody leads");
        });
    }

    @Test
    void whatTheDaemonReportsIsAProblemWithItsReasonAndWhatToDo() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "", SOUND_VOLUME);
        Path troubles = run.resolve("f.a.r.a/troubles");
        Files.writeString(troubles, "");
        assertThat(Problem.of(readMounts())).isEmpty();

        StringBuilder all = new StringBuilder();
        for (Trouble trouble : Trouble.values()) {
            all.append(trouble.word())
                    .append(" /dev/x: broken ")
                    .append(trouble)
                    .append('\n');
        }
        Files.writeString(troubles, all + "of_a_later_release what\n");
        List<Problem> problems = Problem.of(readMounts());

        assertThat(problems).hasSize(Trouble.values().length);
        assertThat(problems).allSatisfy(problem -> {
            assertThat(problem.where()).isEqualTo("/mnt/a");
            assertThat(problem.what()).contains(": /dev/x: broken").doesNotContain("\n");
        });
    }

    @Test
    void aMemberThatHasLeftTheQuorumSaysWhy() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "", SOUND_VOLUME);
        Path quorum = Files.createDirectory(run.resolve("f.a.r.a/quorum"));
        Files.writeString(quorum.resolve("failure"), "\n");
        assertThat(Problem.of(readMounts())).isEmpty();

        Files.writeString(quorum.resolve("failure"), "the slot is in use twice\n");
        assertThat(Problem.of(readMounts())).singleElement().satisfies(problem -> {
            assertThat(problem.alert()).isEqualTo("ScoutfsQuorumLeft");
            assertThat(problem.what()).endsWith("any more: the slot is in use twice");
        });
    }

    @Test
    void damageThatAScrubHasFoundIsAProblem() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "", SOUND_VOLUME);
        Path scrubs = Files.createDirectory(run.resolve("scrubs"));
        assertThat(ScrubFacts.read(scrubs, readMounts(), 10)).isEmpty();

        Files.writeString(scrubs.resolve("0123456789abcdef.last"), "began 5\nended 6\nplace end\n");
        Files.writeString(
                scrubs.resolve("0123456789abcdef-data.last"), "began 7\nended 8\nplace end\nproblem /a: other bytes\n");
        List<ScrubFacts> found = ScrubFacts.read(scrubs, readMounts(), 10);

        assertThat(found).extracting(ScrubFacts::subject).containsExactly("metadata", "contents");
        assertThat(ofScrubs(scrubs, 10)).singleElement().satisfies(problem -> {
            assertThat(problem.alert()).isEqualTo("ScoutfsScrubFound");
            assertThat(problem.what()).contains("/a: other bytes");
            assertThat(problem.advice()).contains("'scoutfs archive stage'");
        });
    }

    @Test
    void aScrubThatCouldNotGoOnIsAProblemUntilOneCan() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "", SOUND_VOLUME);
        Path scrubs = Files.createDirectory(run.resolve("scrubs"));
        assertThat(ScrubFacts.read(scrubs, readMounts(), 10)).isEmpty();

        Files.writeString(scrubs.resolve("0123456789abcdef.lock"), "");
        assertThat(ofScrubs(scrubs, 10)).isEmpty();

        Files.writeString(scrubs.resolve("0123456789abcdef.failed"), "/dev/meta: read failed\n");
        assertThat(ofScrubs(scrubs, 10))
                .singleElement()
                .isEqualTo(Alert.SCRUB_FAILS
                        .problem("volume 0123456789abcdef", "", " of metadata")
                        .withPrivateReason("/dev/meta: read failed"));
    }

    @Test
    void aLeaderThatHasNeverScrubbedIsWellOnlyOnItsFirstDay() throws Exception {
        Path scrubs = run.resolve("scrubs");
        mount("f.a.r.a", "127.0.0.1:42000", "scrub_duty_secs " + DAY + "\n", SOUND_VOLUME);
        assertThat(ofScrubs(scrubs, 1000 * DAY)).isEmpty();

        mount("f.b.r.b", "127.0.0.1:42000", "scrub_duty_secs " + (DAY + 1) + "\n", SOUND_VOLUME);
        assertThat(ofScrubs(scrubs, 1000 * DAY)).singleElement().satisfies(problem -> {
            assertThat(problem.alert()).isEqualTo("ScoutfsScrubFails");
            assertThat(problem.what()).contains("metadata", "overdue");
        });
    }

    @Test
    void aScrubThatIsLateOrStandsStillIsAProblemOfTheLeaderAlone() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "scrub_duty_secs " + 2 * DAY + "\n", SOUND_VOLUME);
        Path scrubs = Files.createDirectory(run.resolve("scrubs"));
        new ScrubFiles(scrubs, "0123456789abcdef", false).save(new ScrubRecord(1, DAY, 0, "end", List.of(), 0));
        assertThat(ofScrubs(scrubs, 33 * DAY)).isEmpty();
        assertThat(ofScrubs(scrubs, 33 * DAY + 1)).hasSize(1);

        Path running = Files.writeString(scrubs.resolve("0123456789abcdef.running"), "began 5\nplace items\n");
        Files.setLastModifiedTime(running, FileTime.fromMillis(90 * DAY * 1000));
        assertThat(ofScrubs(scrubs, 92 * DAY)).as("a long scrub that advances").isEmpty();
        assertThat(ofScrubs(scrubs, 92 * DAY + 1)).hasSize(1);

        mount("f.a.r.a", "127.0.0.1:42000", "scrub_duty_secs 0\n", SOUND_VOLUME);
        assertThat(ofScrubs(scrubs, 1000 * DAY)).isEmpty();
    }

    private List<Problem> ofScrubs(Path scrubs, long nowSeconds) throws InterruptedException {
        return TestFacts.status(nowSeconds).problems(List.of(), ScrubFacts.read(scrubs, readMounts(), nowSeconds));
    }

    @Test
    void spaceThatOthersHaveFreedSinceIsSeen() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "data_full 1\n", SOUND_VOLUME + "spare_data_blocks 65536\n");
        assertThat(Problem.of(readMounts())).isEmpty();

        mount("f.a.r.a", "127.0.0.1:42000", "data_full 1\n", SOUND_VOLUME + "spare_data_blocks 7\n");
        assertThat(Problem.of(readMounts())).extracting(Problem::alert).containsExactly("ScoutfsDataFull");
    }

    @Test
    void aFullDeviceIsNoProblemWhileAnAgentMakesRoom() throws Exception {
        mount(
                "f.a.r.a",
                "127.0.0.1:42000",
                "data_full 1\nspace_waiting 1\n",
                SOUND_VOLUME.replace("blocks 500", "blocks 1"));

        assertThat(withOffer(ArchiveProgress.Agent.RUNNING, "")).isEmpty();
        assertThat(withOffer(ArchiveProgress.Agent.MISSING, ""))
                .extracting(Problem::alert)
                .containsExactly("ScoutfsDataLow", "ScoutfsArchiveStopped");
        List<Problem> stuck = withOffer(ArchiveProgress.Agent.RUNNING, "/secret does not fit");
        assertThat(stuck).extracting(Problem::alert).containsExactly("ScoutfsNoRoom", "ScoutfsDataLow");
        assertThat(stuck.getFirst().what()).endsWith("/secret does not fit");
        assertThat(stuck.getFirst().withoutFileNames().what()).doesNotContain("secret");
    }

    private List<Problem> withOffer(ArchiveProgress.Agent agent, String obstacle) throws InterruptedException {
        DiskState disk =
                new DiskState(FSID, 0, null, new SpaceOffer(60, 1, 1, true, obstacle), new TreeSet<>(Set.of("111111")));
        StoreFacts store = new StoreFacts(
                "/cold",
                TestStatus.progress(0, FSID, agent, Map.of(), AgentStatus.Rates.NONE, null),
                new ArchiveBacklog(FSID, 0, 0, DiskOnly.of(0), 0, false, false),
                disk);
        return Problem.of(readMounts(), List.of(store), 0);
    }

    @Test
    void aRecallThatCannotEndIsNotCalledNormal() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "data_waiting 1\n", SOUND_VOLUME);
        assertThat(Problem.of(readMounts()).getLast().advice()).startsWith("this is normal");

        mount("f.a.r.a", "127.0.0.1:42000", "data_waiting 1\nmetadata_full 1\n", SOUND_VOLUME);
        Problem wait = Problem.of(readMounts()).getLast();
        assertThat(wait.what()).contains("1 operation waits", "the metadata device is full");
        assertThat(wait.advice()).contains("resize-devices").doesNotContain("normal");

        mount("f.a.r.a", "", "data_waiting 1\n", SOUND_VOLUME);
        assertThat(Problem.of(readMounts()).getLast().advice()).startsWith("solve the urgent problems");
    }

    @Test
    void aTimeoutOfACommandOrAnAgentIsCalledATimeout() {
        for (String reason : List.of(
                "/cold does not answer in time",
                "/cold has not answered for 30 s",
                "/cold does not answer; and 1 more failure",
                "/cold/store: Connection timed out",
                "cannot read store: s3.example answers with status 504")) {
            ArchiveProgress reported = TestStatus.progress(
                    0,
                    1,
                    ArchiveProgress.Agent.RUNNING,
                    Map.of(ArchiveTrouble.STORE, reason),
                    AgentStatus.Rates.NONE,
                    null);
            List<StoreFacts> stores = List.of(
                    new StoreFacts("/cold", reported, null, null), TestFacts.failed("/cold", new IOException(reason)));
            assertThat(Problem.of(List.of(), stores, 0))
                    .hasSize(2)
                    .allSatisfy(problem ->
                            assertThat(problem.advice()).contains("timeout").doesNotContain("lose", "prune"));
        }
        StoreFacts gone = TestFacts.failed("/cold", new IOException("/cold is not an archive store"));
        assertThat(Problem.of(List.of(), List.of(gone), 0).getFirst().advice()).contains("store lose");
    }

    @Test
    void aStoreThatHasMissedARestoreOnlyAsksForItsAdoption() {
        Map<ArchiveTrouble, String> troubles = Map.of(ArchiveTrouble.UNADOPTED, "why", ArchiveTrouble.STORE, "old");
        StoreFacts store = new StoreFacts(
                "/cold",
                TestStatus.progress(0, 1, ArchiveProgress.Agent.MISSING, troubles, AgentStatus.Rates.NONE, null),
                null,
                null);

        assertThat(Problem.of(List.of(), List.of(store), 0))
                .extracting(Problem::advice)
                .containsExactly("run 'scoutfs archive store accept -p MOUNT NAME', and restart the agents");
    }

    @Test
    void whatAgentsTellIsAProblemOfTheirStore() throws Exception {
        Map<ArchiveTrouble, String> all = new EnumMap<>(ArchiveTrouble.class);
        for (ArchiveTrouble trouble : ArchiveTrouble.values()) {
            all.put(trouble, "because of " + trouble);
        }
        all.remove(ArchiveTrouble.UNADOPTED);
        StoreFacts store = new StoreFacts(
                "/tape",
                TestStatus.progress(0, 1, ArchiveProgress.Agent.RUNNING, all, AgentStatus.Rates.NONE, null),
                null,
                null);

        List<Problem> problems = Problem.of(List.of(), List.of(store), 0);

        assertThat(problems).hasSize(all.size()).allSatisfy(problem -> {
            assertThat(problem.where()).isEqualTo("/tape");
            assertThat(problem.what()).contains(": because of ");
        });
    }

    @Test
    void missingMembersAndArchivesAreProblems() throws Exception {
        mount("f.a.r.a", "127.0.0.1:42000", "", SOUND_VOLUME + "quorum_slots 3\nquorum_members 2\n");
        Path store = Files.createDirectory(run.resolve("store"));
        Path gone = Files.createDirectory(run.resolve("gone"));
        TestStores.createVersion1(store, 1, 0x0123456789abcdefL);

        List<MountFacts> mounts = readMounts();
        List<StoreFacts> stores = new Stores(List.of(store.toString(), gone.toString()), 60_000, 0, 0)
                .read(mounts)
                .stores();

        assertThat(Problem.of(mounts, stores, 0))
                .extracting(Problem::alert)
                .containsExactly(
                        "ScoutfsMemberMissing",
                        "ScoutfsArchiveUnverified",
                        "ScoutfsArchiveStopped",
                        "ScoutfsArchiveUnexamined",
                        "ScoutfsArchiveStoreDown");
        StoreFacts late = new StoreFacts(
                "late",
                TestStatus.progress(0, 1, ArchiveProgress.Agent.RUNNING, Map.of(), AgentStatus.Rates.NONE, null),
                new ArchiveBacklog(1, 5, 10, DiskOnly.of(10), 1_000, false, false),
                null);
        assertThat(Problem.of(List.of(), List.of(late), 1_000 + 6 * 3600)).isEmpty();
        assertThat(Problem.of(List.of(), List.of(late), 1_001 + 6 * 3600))
                .extracting(Problem::alert)
                .containsExactly("ScoutfsArchiveBehind");
    }
}
