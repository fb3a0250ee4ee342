package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.archive.TestStores;
import org.scoutfs.common.command.BuildVersion;
import org.scoutfs.common.mounts.ClusterActivity;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.common.mounts.ClusterLocks.Answer;
import org.scoutfs.common.mounts.ClusterLocks.Member;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.filelock.LockReport;
import org.scoutfs.format.QuorumConfig;
import picocli.CommandLine;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** {@code scoutfs status} in a terminal and for scripts. */
class StatusCommandTest {
    @TempDir
    private Path run;

    /** Runs the command as if each mount point had a volume without an archive. */
    private InProcess.Result status(String... more) {
        StatusCommand command = new StatusCommand(new Stores.Source() {
            @Override
            protected boolean hasArchive(MountFacts mount) {
                return false;
            }
        });
        return InProcess.run(
                new CommandLine(command),
                Stream.concat(Stream.of("--mounts", run.toString()), Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void aVolumeThatDoesNotNameItsStoresIsNotWellInAnyOutput() throws Exception {
        new MountFolder(run).mount("f.012345.r.fedcba", run + "/none", "10.0.0.1:42000", "", MountFolder.SOUND);

        InProcess.Result text = InProcess.run("status", "--mounts", run.toString());
        assertThat(text.exitCode()).isOne();
        assertThat(text.out()).contains("the archive was not examined", "list of stores has failed");
        assertThat(InProcess.run("status", "--json", "--mounts", run.toString()).out())
                .contains("\"state\":\"warning\"", "ScoutfsArchiveUnexamined");
        assertThat(InProcess.run("metrics", "--mounts", run.toString()).out())
                .contains("scoutfs_volume_stores_unknown{fsid=\"0123456789abcdef\"} 1");
    }

    @Test
    void exitCodeSaysHowBadItIs() throws Exception {
        assertThat(status().exitCode()).isEqualTo(3);
        assertThat(status().out()).contains("No volume is mounted on this host");
        MountFolder mounts = new MountFolder(run);

        mounts.mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        assertThat(status().exitCode()).as(status().out()).isZero();
        assertThat(status().out())
                .contains(
                        "All is well",
                        "volume 0123456789abcdef on /mnt/a: 10.0.0.1:42000 leads",
                        "  data      41 % of 381 GiB used, 225 GiB free\n",
                        "slot 0  leads  /mnt/a\n");

        mounts.mount(
                "f.012345.r.fedcba",
                "/mnt/a",
                "10.0.0.1:42000",
                "",
                MountFolder.SOUND.replace("members 3", "members 2"));
        assertThat(status().exitCode()).isEqualTo(1);

        Files.writeString(run.resolve("f.012345.r.fedcba/options"), "rw,acl,exclusive,quorum_slot_nr=0\n");
        assertThat(status().out()).contains(" on /mnt/a: 10.0.0.1:42000 leads, mounted exclusively\n");

        mounts.mount("f.012345.r.fedcba", "/mnt/a", "", "", MountFolder.SOUND);
        assertThat(status().exitCode()).isEqualTo(2);
        assertThat(status().out())
                .contains("1 problem, 1 urgent", "URGENT   /mnt/a: no leader", "reach each other")
                .doesNotContain("mount them");
    }

    @Test
    void localFileLocksThatWereChosenAreNoProblem() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.writeString(mount.resolve("file_locks"), "reach local\nlocal 1\n");
        assertThat(status().exitCode()).isZero();
        assertThat(status().out()).contains("  locks     file locks hold on this host only\n");
        assertThat(status("--json").out()).contains("{\"mountpoint\":\"/mnt/a\",\"reach\":\"local\"}");
    }

    @Test
    void namesTheHostsThatHaveToMountAgain() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.writeString(mount.resolve("file_locks"), "reach some\nlocal 0\n");
        assertThat(status().out()).contains("local locks were not found");

        List<Member> members = List.of(
                new Member(1, "10.0.0.1:1", Answer.LISTED, new LockReport("one", "/mnt/a", false, false, List.of())),
                new Member(2, "10.0.0.2:1", Answer.LISTED, new LockReport("two", "/mnt/b", true, false, List.of())),
                new Member(3, "10.0.0.3:1", Answer.UNSUPPORTED, LockReport.EMPTY));
        Files.writeString(mount.resolve(ClusterLocks.FILE), new ClusterLocks(members, Map.of()).text());
        assertThat(status().out())
                .contains("All is well", " two:/mnt/b has local locks until it mounts again")
                .contains(" 10.0.0.3 has local locks: it runs the kernel module")
                .doesNotContain("one:/mnt/a");

        Files.writeString(mount.resolve("troubles"), "file_locks a mount keeps them\n");
        assertThat(status().exitCode()).isOne();
        assertThat(status().out()).contains("a mount keeps them\n         on the hosts that", "two:");
    }

    @Test
    void saysToMoveTheLeadWhileTheModuleHasIt() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.writeString(mount.resolve("file_locks"), "reach old_leader\nlocal 0\n");
        Files.writeString(mount.resolve("troubles"), "file_locks_refused the module leads\n");

        assertThat(status().out())
                .containsPattern("(?m)^warning .*file locks.*\n +let a host with this program lead")
                .doesNotContain("file_locks=cluster");
    }

    @Test
    void refusedWaitsAreNeitherWellNorNormal() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.writeString(mount.resolve("troubles"), "waits_refused 3 calls have failed\n");
        assertThat(status().exitCode()).isOne();
        assertThat(status().out()).contains("waited for the archive: 3 calls have failed", "status --long /mnt/a");

        Files.writeString(mount.resolve("figures"), "data_waiting 9\n");
        assertThat(status().out()).contains("9 operations wait").doesNotContain("normal");
    }

    @Test
    void anOpenVolumeIsReportedUntilItIsSecureOrAccepted() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.createDirectory(mount.resolve("mount_options"));
        Files.writeString(mount.resolve("mount_options/metadev_path"), "/dev/meta\n");
        String metric = "scoutfs_volume_open_unaccepted{fsid=\"0123456789abcdef\"} ";

        writeRoster(mount, false, false);
        assertThat(status().exitCode()).isOne();
        assertThat(status().out()).contains("the volume is open", "secure on -F /dev/meta'", "secure off -p /mnt/a'");
        assertThat(InProcess.run("metrics", "--mounts", run.toString()).out()).contains(metric + "1");

        for (boolean secure : List.of(true, false)) {
            writeRoster(mount, secure, !secure);
            assertThat(status().out()).contains("All is well");
            assertThat(InProcess.run("metrics", "--mounts", run.toString()).out())
                    .contains(metric + "0");
        }
    }

    private static void writeRoster(Path mount, boolean secure, boolean accepted) throws IOException {
        Roster roster = new Roster(0x0123456789abcdefL, QuorumConfig.EMPTY, Map.of(), Map.of(), null, secure, accepted);
        Files.writeString(mount.resolve(Roster.FILE), roster.text());
    }

    @Test
    void namesTheHostThatHoldsProgramsUp() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);

        Files.writeString(mount.resolve(Stall.FILE), waits(7, "10.0.0.2"));
        assertThat(status().exitCode()).isEqualTo(2);
        assertThat(status().out()).contains("programs wait: fsync waits\n", "run 'scoutfs status' on 10.0.0.2,");

        Files.writeString(mount.resolve(Stall.FILE), waits(7, ""));
        assertThat(status().exitCode()).as("may be a sync of much data").isEqualTo(1);

        Files.writeString(mount.resolve(Stall.FILE), waits(60, ""));
        assertThat(status().exitCode()).isEqualTo(2);
    }

    @Test
    void leaderWithoutAMajorityIsNotWell() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.writeString(mount.resolve(Stall.FILE), new Stall(Stall.Kind.MAJORITY, 1, "", "", "", "alone").line());

        assertThat(status().exitCode()).isEqualTo(2);
        assertThat(status().out()).contains("URGENT   /mnt/a: alone\n", "reach each other");
    }

    private static String waits(long seconds, String host) {
        return new Stall(Stall.Kind.OPERATION, seconds * 1_000_000_000, "fsync", "commit", host, "fsync waits").line();
    }

    @Test
    void volumeThatCannotBeReadIsNotWell() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.createDirectory(mount.resolve(Roster.FILE));

        assertThat(status().exitCode()).isEqualTo(1);
        assertThat(status().out()).contains("a device does not answer: the state of the volume could not be read");
    }

    /** An upgrade leaves mounts alone. */
    @Test
    void namesMountsThatRunAnotherVersionThanThisCommand() throws Exception {
        Path mount = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Files.writeString(mount.resolve("version"), "0.0.9 (1a2b3c4d of 2020-02-20)\n");
        assertThat(status().out()).contains("  upgrade   /mnt/a still runs 0.0.9 (1a2b3c4d of 2020-02-20). ");

        Files.writeString(mount.resolve("version"), BuildVersion.text() + "\n");
        assertThat(status().exitCode()).isZero();
        assertThat(status().out()).doesNotContain("upgrade");
    }

    /** Only the leader's host knows of dead mounts, while operations wait on all. */
    @Test
    void tellsOfFencingThatAnotherHostHasToSeeTo() throws Exception {
        Path mount = new MountFolder(run)
                .mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.2:42000", "fuse_requests_waiting 0\n", MountFolder.SOUND);
        StringBuilder report = new StringBuilder();
        ClusterActivity.add(report, "mountpoint", "host2:/mnt/a");
        ClusterActivity.add(report, "figures", "fence_requests_unanswered 1\n");
        StringBuilder others = new StringBuilder();
        ClusterActivity.add(others, "1111111111111111", report.toString());
        Files.writeString(mount.resolve("cluster_activity"), others + "\n");
        assertThat(status().exitCode()).isZero();

        Files.writeString(mount.resolve("figures"), "fuse_requests_waiting 2\n");

        assertThat(status().exitCode()).isEqualTo(2);
        assertThat(status().out())
                .contains(
                        "URGENT   host2:/mnt/a: 1 dead mount is not fenced yet",
                        "check the fence agent of that host: journalctl -u scoutfs-fenced");
    }

    @Test
    void jsonIsOneObject() throws Exception {
        new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/\"a\"\nb", "", "", MountFolder.SOUND);
        Path store = Files.createDirectory(run.resolve("store"));
        TestStores.createVersion1(store, 1, 0x0123456789abcdefL);

        String out = status("--json", "--store", store.toString()).out();

        assertThat(out.lines()).hasSize(1);
        try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), out)) {
            int objects = 0;
            for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
                objects += token == tools.jackson.core.JsonToken.START_OBJECT ? 1 : 0;
            }
            // itself, four problems, a volume with its mount and its file locks, a store
            assertThat(objects).isEqualTo(9);
        }
        assertThat(out).contains("\"state\":\"urgent\"", "\"alert\":\"ScoutfsNoLeader\"", "\"archiving\":false");
    }

    @Test
    void namesCannotLookLikeLines() throws Exception {
        new MountFolder(run)
                .mount("f.012345.r.fedcba", "/a\nb\u001b[2J\u202ec", "10.0.0.1:42000", "", MountFolder.SOUND);
        assertThat(status().out()).contains("/a\\x0ab\\x1b[2J\\u{202e}c").doesNotContain("\u001b", "\u202e");
    }

    @Test
    void showsOnlyTheVolumeThatIsNamed() throws Exception {
        MountFolder mounts = new MountFolder(run);
        mounts.mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        Path other = mounts.mount("f.999999.r.fedcba", "/mnt/a/b", "", "", MountFolder.SOUND);
        Files.writeString(other.resolve("fsid"), "9999999999999999\n");

        assertThat(status().exitCode()).isEqualTo(2);
        assertThat(status("-p", "/mnt/a/bc/").out()).contains("All is well").doesNotContain("/mnt/a/b");
        assertThat(status("-p", "/mnt/a/b").exitCode()).isEqualTo(2);
        assertThat(InProcess.run("status", "--mounts", run.toString(), "-p", "/mnt/ab")
                        .exitCode())
                .isEqualTo(3);
        assertThat(InProcess.run("status", "--mounts", run.toString(), "-p", "/mnt/ab")
                        .err())
                .contains("no volume is mounted on '/mnt/ab'");
    }
}
