package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.system.HostName;

/** {@code scoutfs locks}, and what {@code status} and the log say of file locks, with two real mounts. */
@Tag("slow")
class LockListIT {
    private static final int PORT = 24660;
    private static final long SECONDS = 60;
    private static final List<String> ROOT = List.of();
    private static final List<String> ALICE =
            List.of("setpriv", "--reuid=4001", "--regid=4001", "--clear-groups", "--inh-caps=-all");
    private static final List<String> ROOT_WITHOUT_RIGHTS =
            List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all");

    @TempDir
    private Path dir;

    @BeforeEach
    void open() throws Exception {
        Programs.require("truncate", "umount", "flock", "setpriv", "kill");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String locks(Path path) {
        InProcess.Result result = InProcess.run("locks", path.toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out() + result.err();
    }

    private static String locks(List<String> as, Path path) throws Exception {
        return Programs.succeed(
                SECONDS,
                Stream.concat(as.stream(), CommandJvm.command("locks", path.toString()).stream())
                        .toList());
    }

    /** Of one mount: other tests have mounts, too. */
    static List<String> problems(Path mountPoint) throws InterruptedException {
        List<MountFacts> mounts = new MountReader(MountFacts.RUN, List.of(), 10_000).read();
        return Problem.of(mounts).stream()
                .filter(problem -> problem.where().equals(mountPoint.toString()))
                .map(Problem::what)
                .toList();
    }

    @Test
    void rootSeesAllAndAUserHerOwn() throws Exception {
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, 2, "");
                LockHolders programs = new LockHolders()) {
            Path a = cluster.mountPoint(0);
            Path b = cluster.mountPoint(1);
            Programs.shell(SECONDS, """
                cd '%s'; mkdir -m 777 open; mkdir -m 700 closed; mkdir -m 711 blind; touch open/db open/gone
                touch open/moved open/unlisted blind/own; chown 4001 blind/own
                """.formatted(a));
            long holder = programs.hold(ROOT, a.resolve("open/db")).pid();
            programs.hold(ROOT, a.resolve("open/gone"));
            programs.hold(ROOT, b.resolve("open"));
            programs.hold(ALICE, b.resolve("open/x\n\033y"));
            programs.hold(ALICE, b.resolve("open/moved"));
            programs.hold(ALICE, b.resolve("open/unlisted"));
            programs.hold(ALICE, b.resolve("blind/own"));
            Process waiter = programs.start(ALICE, b.resolve("open/db"));
            Programs.shell(
                    SECONDS,
                    "cd '" + a + "'; rm open/gone; mv open/moved closed/secret; mv open/unlisted blind/secret");

            await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> locks(a).contains("waits"));
            String host = HostName.now();
            assertThat(locks(a).replaceAll(" +", " "))
                    .contains(
                            "holds %s %d cat root flock write 0-end %s/open/db\nwaits %s %d flock 4001 flock write 0-end %s/open/db\n"
                                    .formatted(host, holder, a, host, waiter.pid(), a),
                            "root flock,local write 0-end " + a + "/open\n",
                            "(unlinked)",
                            a + "/open/x\\x0a\\x1by\n",
                            a + "/closed/secret\n")
                    .hasLineCount(9);
            assertThat(locks(b.resolve("open/db"))).hasLineCount(3).contains(b + "/open/db");
            assertThat(locks(ALICE, a))
                    .contains("waits", "(path hidden)", a + "/blind/own", a + "/open/x")
                    .doesNotContain(" root ", "secret")
                    .hasLineCount(6);
            assertThat(locks(ROOT_WITHOUT_RIGHTS, a)).doesNotContain(" 4001 ").hasLineCount(4);
            assertThat(JsonLines.parse(
                            InProcess.run("locks", "--json", a.toString()).out()))
                    .hasSize(2)
                    .allSatisfy(mount -> assertThat(mount).containsEntry("answer", "listed"));
            assertThat(Programs.observe("top", "--once", b.toString()))
                    .containsPattern("(?m)^file_lock .* setlkw .* " + waiter.pid() + " +flock");
            assertThat(Programs.observe("status")).contains("locks on files hold on all hosts, locks on dir");
            assertThat(problems(b)).isEmpty();
            assertThat(InProcess.run("umount", b.toString()).err()).contains("is in use");

            Programs.shell(
                    SECONDS,
                    "kill -STOP "
                            + Objects.requireNonNull(LocalMounts.daemonOf(b)).pid());
            await().atMost(SECONDS, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(locks(a)).contains(") does not answer: ", " " + holder + " "));
        }
    }

    @Test
    void aMountWithLocalLocksIsNamedAndWarnedOfOnceAProgramLocks() throws Exception {
        try (TestCluster cluster = TestCluster.create(dir, PORT + 1, 1, List.of("", "file_locks=local"));
                LockHolders programs = new LockHolders()) {
            Path asked = cluster.mountPoint(0);
            Path local = cluster.mountPoint(1);
            await().atMost(SECONDS, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(Programs.observe("status"))
                            .contains(local + ": file locks hold on this host only\n")
                            .contains(":" + local + " has local locks until it mounts again"));
            long pid = programs.hold(ROOT, local.resolve("name-of-a-user")).pid();
            assertThat(problems(asked)).isEmpty();
            assertThat(problems(local)).isEmpty();

            Programs.succeed(SECONDS, List.of("flock", asked + "/brief", "true"));
            assertThat(problems(asked)).singleElement().asString().contains("another mount has local locks");
            assertThat(cluster.log(0)).content().contains("file locks do not hold against another mount");
            assertThat(locks(asked))
                    .containsPattern(pid + " +cat +root +flock,local +write +0-end +" + asked + "/name-of-a-user")
                    .containsPattern(":" + local + " \\(mount \\w+\\) has local locks");

            programs.endAll();
            cluster.unmount(1);
            await().atMost(SECONDS, TimeUnit.SECONDS)
                    .until(() -> problems(asked).isEmpty());
        }
    }
}
