package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.mount.Unmount;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.testing.Needs;

/**
 * This build takes mounts and stores over from earlier ones, and hands them back. Each is built from the history of the
 * clone: the first commit of each format of the ledger, and the last release.
 */
@Tag("system")
class EarlierReleasesIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String JAVA = "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home");
    private static final int PORT = 23780;

    /** The first release whose daemons hand over. It has no batch calls, cluster file locks or secure volumes. */
    private static final String OLDEST = "c4b7f929";

    private static final String LAST = "a76c0c22";

    /** Its agents get their roles from the store's lock, and know neither the roster nor stamps. */
    private static final String WITHOUT_ROSTER = "7cac3497";

    /** Its mounts keep file locks on their host, and read through the page cache. */
    private static final String WITH_LOCAL_LOCKS = "7ff9044d";

    private static final List<String> OPEN = List.of("--open");

    private static final String ARCHIVES = "this agent archives";

    @TempDir
    private Path dir;

    private String earlier;

    private void build(String commit) throws IOException, InterruptedException {
        Programs.require("python3", "flock", "truncate", "umount", "git", "mvn");
        List<String> look = List.of("git", "-C", ROOT.toString(), "cat-file", "-e", commit);
        Needs.that(Programs.run(60, look).exitCode() == 0, "the whole git history (git fetch --unshallow)");
        Path place = ROOT.resolve("app/target/releases").resolve(commit);
        earlier = place.resolve("scoutfs").toString();
        String script = """
            if [ ! -e "$2/scoutfs" ]; then mkdir -p "$2"; git -C "$1" archive "$3" | tar -xC "$2"; fi
            "$2/scoutfs" --help
            """;
        Programs.succeed(
                900, List.of("env", JAVA, "sh", "-ec", script, "-", ROOT.toString(), place.toString(), commit));
    }

    /** The kernel of an exclusive mount has stopped sending OPEN. */
    @ParameterizedTest
    @CsvSource({OLDEST + ",''", OLDEST + ",',exclusive'", LAST + ",''", LAST + ",',exclusive'", WITH_LOCAL_LOCKS + ",''"
    })
    void programsKeepWhatTheyHold(String commit, String moreOptions) throws Exception {
        build(commit);
        try (TestVolume volume = TestVolume.createOpen(dir, PORT)) {
            String place = volume.mountPoint().toString();
            String options = "quorum_slot_nr=0,metadev_path=" + volume.meta() + moreOptions;
            String log = "--log=" + volume.log();
            String data = volume.data().toString();
            Programs.succeed(120, List.of("env", JAVA, earlier, "mount", log, "-o", options, data, place));
            try {
                RestartIT.tell("releases", volume, dir, JAVA, "EARLIER=" + earlier);
                volume.unmount();
            } finally {
                if (LocalMounts.at(volume.mountPoint()) != null) {
                    Unmount.unmount(volume.mountPoint(), new Unmount.How(true, true), 60);
                }
            }
            volume.check();
        }
    }

    /** After an upgrade the agents are new, and the mounts are still old: they know none of the later batches. */
    @ParameterizedTest
    @ValueSource(strings = {OLDEST, LAST})
    void aPresentAgentFollowsRulesThroughAnEarlierMount(String commit) throws Exception {
        build(commit);
        try (TestVolume volume = TestVolume.createOpen(dir, PORT)) {
            Path top = volume.mountPoint();
            String options = "quorum_slot_nr=0,metadev_path=" + volume.meta();
            String data = volume.data().toString();
            Programs.succeed(
                    120,
                    List.of(
                            "env",
                            JAVA,
                            earlier,
                            "mount",
                            "--log=" + volume.log(),
                            "-o",
                            options,
                            data,
                            top.toString()));
            try {
                Files.createDirectories(top.resolve("tmp/d"));
                for (String name : List.of("a", "b", "c", "tmp/d/e")) {
                    Files.writeString(top.resolve(name), name);
                }
                ArchiveAgent agent = ArchiveAgent.ofStore(top, dir);
                agent.succeed(120, "init", "--packed");
                ArchiveAgent.acceptOneCopy(top);
                Path rules = Files.writeString(dir.resolve("rules"), "[[rule]]\npath = '/tmp'\narchive = false\n");
                agent.succeed(120, "rules", "--set", rules.toString());
                assertThat(agent.succeed(120, "run", "--once", "--release-after", "0"))
                        .contains("released 3 (");

                Files.move(top.resolve("tmp/d"), top.resolve("d"));
                assertThat(agent.succeed(120, "run", "--once", "--release-after", "0"))
                        .contains("released 1 (");
                agent.succeed(120, "stage", top.toString());
                assertThat(top.resolve("d/e")).hasContent("tmp/d/e");
                assertThat(agent.succeed(120, "verify", "--all")).contains("verified 4 objects");
            } finally {
                Unmount.unmount(top, new Unmount.How(true, true), 60);
            }
        }
    }

    /** Agents of both releases take turns on a store of the earlier one, which refuses a new store. */
    @Test
    void anEarlierAgentGoesOnWithItsStoreAndRefusesANewOne() throws Exception {
        build(OLDEST);
        try (TestVolume volume = TestVolume.createOpen(dir, PORT)) {
            volume.mount("");
            String script = """
                earlier=$1 mount=$2
                old() { command=$1; shift; "$earlier" archive "$command" -p "$mount" "$@"; }
                echo "$4" > "$mount/$4"
                [ -e "$3" ] || old init --packed --store "$3"
                old run --once --release-after 0 --store "$3"
                old verify --all --store "$3"
                """;
            ArchiveAgent present = ArchiveAgent.ofStore(volume.mountPoint(), dir);
            List<String> old = List.of(
                    "env",
                    JAVA,
                    "sh",
                    "-ec",
                    script,
                    "-",
                    earlier,
                    volume.mountPoint().toString());
            Programs.succeed(300, with(old, present.store().toString(), "first"));
            Files.writeString(volume.mountPoint().resolve("second"), "second");
            assertThat(present.succeed(120, "run", "--once", "--release-after", "0"))
                    .doesNotContain("new history");
            assertThat(Programs.succeed(300, with(old, present.store().toString(), "third")))
                    .contains("verified 3 objects");
            assertThat(present.succeed(120, "verify", "--all")).contains("verified 3 objects");

            ArchiveAgent made = new ArchiveAgent(volume.mountPoint(), Files.createDirectory(dir.resolve("new")));
            Programs.Result refused = Programs.run(300, with(old, made.store().toString(), "fourth"));
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.output()).contains("it is of version 4, use a newer scoutfs");
            volume.unmount();
        }
    }

    /** One mount is of the earlier release. It has the earlier agent, and a present one as the other mount has. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAgentWithoutARosterDoesNoHarmBesidePresentOnes(boolean earlierFirst) throws Exception {
        build(WITHOUT_ROSTER);
        Path there = Files.createDirectory(dir.resolve("old"));
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, List.of(""), OPEN);
                ArchiveAgent old = ArchiveAgent.ofStore(there, dir).launchedBy("env", JAVA, earlier);
                ArchiveAgent one = old.onMount(cluster.mountPoint(0));
                ArchiveAgent two = old.onMount(there)) {
            List<Path> mounts = List.of(cluster.mountPoint(0), there);
            List<ArchiveAgent> leaving = earlierFirst ? List.of(old) : List.of(two, one);
            List<ArchiveAgent> joining = earlierFirst ? List.of(one, two) : List.of(old);
            mountEarlier("", there);
            try {
                leaving.getLast().succeed(120, "init");
                ArchiveAgent.acceptOneCopy(cluster.mountPoint(0));
                startAgents(List.of(leaving.getLast()));
                await().atMost(120, TimeUnit.SECONDS)
                        .until(() -> leaving.getLast().log().contains(ARCHIVES));
                startAgents(leaving.subList(0, leaving.size() - 1));
                archiveAndRelease(mounts, "alone");
                startAgents(joining);
                archiveAndRelease(mounts, "together");
                assertThat(archivers(List.of(old, one, two))).containsExactly(leaving.getLast());

                for (ArchiveAgent agent : leaving) {
                    agent.stop();
                }
                archiveAndRelease(mounts, "afterwards");
                assertThat(archivers(joining)).hasSize(1);
                for (ArchiveAgent agent : joining) {
                    agent.stop();
                }

                String[] stamps = old.store().resolve("stamps").toFile().list();
                old.succeed(120, "prune", "--min-age", "0s", "--keep-states", "0s");
                assertThat(old.store().resolve("stamps").toFile().list())
                        .isNotEmpty()
                        .containsOnly(stamps);

                // See docs/upgrades.md for what follows an earlier prune.
                one.succeed(120, "prune", "--discard-lost-states");
                assertThat(one.succeed(120, "verify", "--all")).contains("verified 6 objects");
                one.succeed(120, "stage", mounts.getFirst().toString());
                for (String phase : List.of("alone", "together", "afterwards")) {
                    assertThat(there.resolve(phase + 0)).hasContent(phase + 0);
                    assertThat(mounts.getFirst().resolve(phase + 1)).hasContent(phase + 1);
                }
                assertThat(old.log() + one.log() + two.log()).doesNotContain("new history", "lacks", "cannot");
            } finally {
                System.out.println(String.join("\n", old.log(), one.log(), two.log()));
                Unmount.unmount(there, new Unmount.How(true, true), 60);
            }
        }
    }

    private static void startAgents(List<ArchiveAgent> agents) throws IOException {
        for (ArchiveAgent agent : agents) {
            agent.start("--release-after", "0s", "--keep", "0s", "--settle", "0s", "--catalog-interval", "5s");
            await().atMost(120, TimeUnit.SECONDS).until(() -> agent.log().contains("] archiving "));
        }
    }

    private static List<ArchiveAgent> archivers(List<ArchiveAgent> agents) throws IOException {
        List<ArchiveAgent> archivers = new ArrayList<>();
        for (ArchiveAgent agent : agents) {
            if (agent.log().contains(ARCHIVES)) {
                archivers.add(agent);
            }
        }
        return archivers;
    }

    /** Writes a file through each mount, and waits until all are offline. */
    private static void archiveAndRelease(List<Path> mounts, String name) throws Exception {
        for (int i = 0; i < mounts.size(); i++) {
            Files.writeString(mounts.get(i).resolve(name + i), name + i);
        }
        for (int i = 0; i < mounts.size(); i++) {
            String file = mounts.getFirst().resolve(name + i).toString();
            await().atMost(120, TimeUnit.SECONDS)
                    .pollInterval(2, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> assertThat(Programs.scoutfs("stat", file)).containsPattern("offline_blocks +1"));
        }
    }

    /** The steps of docs/upgrades.md, on a site with two stores, and the way back. */
    @Test
    void aSiteOfTheLastReleaseIsUpgradedWhileMountedAndGoesBack() throws Exception {
        build(LAST);
        try (TestVolume volume = TestVolume.createOpen(dir, PORT)) {
            mountEarlier("quorum_slot_nr=0,", volume.mountPoint());
            String script = """
                earlier=$1; cd "$2"; shift 2; present=("$@")
                export SCOUTFS_MOUNT_PATH=$PWD/mnt
                old() { "$earlier" "$@"; }
                new() { "${present[@]}" "$@"; }
                stores=(--store "$PWD/one" --store "$PWD/two")
                old archive init --store "$PWD/one"
                old archive init --store "$PWD/two" --packed
                seq 500000 > mnt/large
                echo small > mnt/small
                echo deleted > mnt/deleted
                sha256sum mnt/large mnt/small > sums
                old archive run --once --release-after 0 "${stores[@]}"
                then=$(date +%s)
                until (($(date +%s) > then)); do sleep 0.1; done
                rm mnt/deleted

                new restart mnt
                new archive run --once "${stores[@]}"
                new archive store list
                new archive verify --all
                new archive stage --all
                sha256sum -c sums
                mkdir mnt/back
                new archive restore -p mnt --at "@$then" --path /deleted --into mnt/back
                grep -x deleted mnt/back/deleted
                seq 400000 > mnt/newer
                sha256sum mnt/newer >> sums
                new archive run --once --release-after 0

                old restart mnt
                old archive stage --all "${stores[@]}"
                sha256sum -c sums
                """;
            List<String> command = with(
                    List.of("env", JAVA, "bash", "-ec", script, "-", earlier, dir.toString()),
                    CommandJvm.command().toArray(String[]::new));
            try {
                assertThat(Programs.succeed(600, command))
                        .containsPattern("one +active")
                        .containsPattern("two +active")
                        .contains("mnt/newer: OK")
                        .doesNotContain("new history");
            } finally {
                Unmount.unmount(volume.mountPoint(), new Unmount.How(true, true), 60);
            }
        }
    }

    @Test
    void anEarlierReleaseRefusesASecureVolumeAndChangesNothing() throws Exception {
        build(OLDEST);
        try (TestVolume volume = TestVolume.createOpen(dir, PORT)) {
            String meta = volume.meta().toString();
            String data = volume.data().toString();
            List<String> old = List.of("env", JAVA, earlier);
            String options = "quorum_slot_nr=0,metadev_path=" + meta;
            List<String> mount = with(
                    old,
                    "mount",
                    "--log=" + volume.log(),
                    "-o",
                    options,
                    data,
                    volume.mountPoint().toString());
            Programs.scoutfs("secure", "on", "-F", meta);
            List<String> lastWrites = List.of("stat", "-c", "%y", meta, data);
            String before = Programs.succeed(10, lastWrites);

            for (List<String> command : List.of(
                    mount,
                    with(old, "repair", "--apply", "--undo-file", dir + "/undo", meta, data),
                    with(old, "image", meta, dir + "/image"),
                    with(old, "change-quorum-config", "-F", "-Q", "0,127.0.0.1," + PORT, meta))) {
                Programs.Result refused = Programs.run(120, command);
                assertThat(refused.exitCode()).as(refused.output()).isNotZero();
                assertThat(refused.output()).contains("outside of supported version range");
            }
            assertThat(Programs.succeed(10, lastWrites)).isEqualTo(before);

            Programs.scoutfs("secure", "off", "-F", meta);
            Programs.succeed(120, mount);
            Unmount.unmount(volume.mountPoint(), Unmount.How.CLEAN, 60);
            volume.check();
        }
    }

    private static List<String> with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }

    @Test
    void fileLocksHoldAmongPresentMountsAndTheEarlierOneIsNamed() throws Exception {
        build(OLDEST);
        Path old = Files.createDirectory(dir.resolve("old"));
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, List.of("", ""), OPEN);
                LockHolders programs = new LockHolders()) {
            Path present = cluster.mountPoint(1);
            mountEarlier("", old);
            try {
                programs.hold(List.of(), cluster.mountPoint(0).resolve("f"));
                assertThat(Programs.run(60, List.of("flock", "-n", "-E", "7", present + "/f", "true"))
                                .exitCode())
                        .isEqualTo(7);
                saysOfLocks(present, cluster.log(1), "is of the kernel module or an earlier release");
                assertThat(Programs.scoutfs("locks", present.toString())).contains(present + "/f");
            } finally {
                Unmount.unmount(old, Unmount.How.CLEAN, 60);
            }
        }
    }

    @Test
    void fileLocksAreRefusedUnderAnEarlierLeaderAndBarTheWayBack() throws Exception {
        build(OLDEST);
        Path old = Files.createDirectory(dir.resolve("old"));
        try (TestVolume volume = TestVolume.createOpen(dir, PORT)) {
            Path present = volume.mountPoint();
            mountEarlier("quorum_slot_nr=0,", old);
            try {
                String options = "metadev_path=" + volume.meta();
                Programs.scoutfs(
                        "mount",
                        "--log=" + volume.log(),
                        "-o",
                        options,
                        volume.data().toString(),
                        present.toString());
                assertThat(Programs.run(60, List.of("flock", present + "/f", "true"))
                                .output())
                        .contains("No locks available");
                saysOfLocks(present, volume.log(), "the kernel module or an earlier release leads");

                ProcessHandle daemon = LocalMounts.daemonOf(present);
                Programs.Result back = Programs.run(120, List.of("env", JAVA, earlier, "restart", present.toString()));
                assertThat(back.exitCode()).as(back.output()).isNotZero();
                assertThat(back.output()).contains("is not restarted", "unmount and mount again");
                assertThat(LocalMounts.daemonOf(present)).isNotNull().isEqualTo(daemon);
            } finally {
                for (Path place : List.of(present, old)) {
                    if (LocalMounts.at(place) != null) {
                        Unmount.unmount(place, new Unmount.How(true, true), 60);
                    }
                }
            }
        }
    }

    /** The kernel learns only at the mount who keeps the locks. */
    @Test
    void anUpgradedMountKeepsItsLocksAndIsToldToMountAgain() throws Exception {
        build(LAST);
        Path old = Files.createDirectory(dir.resolve("old"));
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, List.of(""), OPEN);
                LockHolders programs = new LockHolders()) {
            mountEarlier("", old);
            try {
                programs.hold(List.of(), old.resolve("f"));
                Programs.scoutfs("restart", old.toString());

                assertThat(Programs.run(60, List.of("flock", "-n", "-E", "7", old + "/f", "true"))
                                .exitCode())
                        .isEqualTo(7);
                await().atMost(60, TimeUnit.SECONDS)
                        .untilAsserted(() -> assertThat(Programs.observe("status"))
                                .contains("unmount it and mount it again", ":" + old + " has local locks until"));
                assertThat(LockListIT.problems(cluster.mountPoint(0))).noneMatch(what -> what.contains("locks"));
            } finally {
                programs.endAll();
                Unmount.unmount(old, Unmount.How.CLEAN, 60);
            }
        }
    }

    private void mountEarlier(String options, Path place) throws Exception {
        TestVolume volume = TestVolume.existing(dir);
        String log = "--log=" + dir.resolve("earlier.log");
        String all = options + "metadev_path=" + volume.meta();
        Programs.succeed(
                120,
                List.of(
                        "env",
                        JAVA,
                        earlier,
                        "mount",
                        log,
                        "-o",
                        all,
                        volume.data().toString(),
                        place.toString()));
    }

    private static void saysOfLocks(Path mountPoint, Path log, String reason) throws Exception {
        await().atMost(60, TimeUnit.SECONDS)
                .untilAsserted(
                        () -> assertThat(LockListIT.problems(mountPoint)).anyMatch(what -> what.contains(reason)));
        assertThat(log).content().contains(reason);
        assertThat(Programs.scoutfs("locks", mountPoint.toString()))
                .contains(") is of the kernel module or an earlier release");
    }

    /** An earlier mount lacks the batch calls, as the kernel module does. */
    @Test
    void quotasSkipNoLinkThatAnEarlierMountCannotCount() throws Exception {
        build(OLDEST);
        try (TestVolume volume = TestVolume.createOpen(dir, PORT)) {
            String top = volume.mountPoint().toString();
            mountEarlier("quorum_slot_nr=0,", volume.mountPoint());
            try {
                Programs.shell(60, "cd '%s'; touch f; ln -s f l; mkfifo p; chown -h 4242 f l p; sync .".formatted(top));
                Programs.Result refused = Programs.run(60, CommandJvm.command("quota", "run", "--once", "-p", top));
                assertThat(refused.exitCode()).as(refused.output()).isOne();
                assertThat(refused.output()).contains("cannot be counted through a mount of the kernel module");

                Programs.scoutfs("restart", top);
                Programs.scoutfs("quota", "run", "--once", "-p", top);
                assertThat(Programs.scoutfs("quota", "report", "-p", top)).containsPattern("user +4242 .* 3 +-");
            } finally {
                Unmount.unmount(volume.mountPoint(), Unmount.How.CLEAN, 60);
            }
        }
    }

    /** Three mounts are upgraded one after the other, and go back. */
    @ParameterizedTest
    @ValueSource(strings = {OLDEST, LAST})
    void releasesWorkInOneCluster(String commit) throws Exception {
        build(commit);
        String script = ROOT.resolve("conformance/restarts").toString();
        String port = "--port=" + (PORT + 1);

        String report = Programs.succeed(
                900, List.of("env", JAVA, script, "--before", earlier, port, "--mounts=3", "--rounds=6", "--idle"));

        assertThat(report).contains("6 restarts");
    }
}
