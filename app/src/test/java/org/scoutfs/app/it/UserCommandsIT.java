package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.testing.Needs;

/** The archive's commands for users, and their page of the manual, as several users. */
@Tag("slow")
class UserCommandsIT {
    private static final int PORT = 24740;
    private static final long SECONDS = 180;
    private static final String ALICE = "setpriv --reuid=4001 --regid=4001 --clear-groups --inh-caps=-all";
    private static final String BOB = "setpriv --reuid=4002 --regid=4002 --clear-groups --inh-caps=-all";

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Path root;
    private static ArchiveAgent agent;

    /** Output and exit code of a wait without an agent that SIGTERM has ended, and the state afterwards. */
    private static String withoutAgent;

    @BeforeAll
    static void archive() throws Exception {
        Programs.require("mount", "umount", "truncate", "setpriv", "setfattr", "unshare");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        volume = TestVolume.create(dir, PORT);
        volume.mountLasting("");
        root = volume.mountPoint();
        agent = new ArchiveAgent(root, dir);
        shell("", "mkdir -m 1777 home");
        shell(ALICE, """
            mkdir -p manual/results odd/sub many open/covered; mkdir -m 700 closed
            echo a > manual/results/a.dat; echo b > manual/results/b.dat; echo later > later; echo pinned > pinned
            echo secret > closed/hidden; echo secret > open/private; chmod 600 open/private
            echo public > open/public; echo secret > open/covered/hidden
            seq 1100 | split -l 1 -a 3 - many/
            cd odd; touch empty; for name in 'a\\\\b' 'c\\nd' 'e\\377 f' 'g\\r' 'sub/-'; do echo "$name" > "$(printf "$name")"; done
            """);
        agent.succeed(SECONDS, "run", "--once");
        agent.succeed(SECONDS, "release", root + "/home/later", root + "/home/closed", root + "/home/many");
        withoutAgent = shell(ALICE, """
            "$@" archive stage later > wait.log 2>&1 &
            timeout 150 sh -c 'until [ -s wait.log ]; do sleep 0.1; done'
            kill $!; wait $! || echo "exit $?"; cat wait.log; scoutfs archive state later
            """);
        agent.start();
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> shell(ALICE, "scoutfs archive state --explain later"));
    }

    @AfterAll
    static void unmount() throws Exception {
        try (TestVolume mounted = volume) {
            if (agent != null) {
                agent.close();
                await().atMost(SECONDS, TimeUnit.SECONDS).ignoreExceptions().untilAsserted(mounted::unmount);
            }
        }
    }

    /** In the directory home, if it is there. */
    private static String shell(String as, String script) throws Exception {
        List<String> command = new ArrayList<>(as.isEmpty() ? List.of() : List.of(as.split(" ")));
        String start = "cd '%s'; [ ! -d home ] || cd home; ".formatted(root);
        command.addAll(List.of("sh", "-ec", start + script.replace("scoutfs ", "\"$@\" "), "sh"));
        command.addAll(CommandJvm.command());
        Programs.Result result = Programs.run(SECONDS, command);
        assertThat(result.exitCode())
                .as("%s: %s%s", script, result.output(), agent.log())
                .isZero();
        return result.output();
    }

    @Test
    void theCommandsOfTheManualWork() throws Exception {
        String page = Files.readString(Path.of(System.getProperty("scoutfs.root"), "docs", "users.md"));
        String commands = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());

        assertThat(shell(ALICE, "cd manual\n" + commands + "cat results/b.dat"))
                .containsPattern("archived +1 +2.00 B +results/a.dat")
                .containsSubsequence(
                        "2 files released",
                        "2 files online",
                        "2 files pinned until",
                        "2 files unpinned",
                        "0 files released, 2 requested",
                        "cancelled",
                        "results/a.dat: OK")
                .endsWith("\nb\n");
    }

    @Test
    void aRequestOutlivesItsCommandAndWaitsForAnAgent() throws Exception {
        assertThat(withoutAgent)
                .containsSubsequence("exit 143", "no archive agent runs", "ended by a signal", "staging");
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(shell(ALICE, "scoutfs archive state --json later"))
                        .contains("\"state\":\"archived\"", "\"copies\":1"));
    }

    @Test
    void sumsOfOfflineFilesAreThoseOfSha256sum() throws Exception {
        assertThat(shell(ALICE, """
            find odd -type f -print0 | xargs -0 sha256sum | sort > expected
            scoutfs archive release odd; scoutfs archive state --sums odd | sort | cmp - expected
            find odd -type f -print0 | scoutfs archive state --sums -0 - | sort | cmp - expected
            scoutfs archive state odd | grep -ac ^offline
            """)).isEqualTo("6 files released\n5\n");
    }

    @Test
    void aListFromAnEditorIsStagedAndGoesOnAfterFailures() throws Exception {
        assertThat(shell(ALICE, """
            { printf '\\357\\273\\277'; find ./many -type f; echo; echo none; echo /dev/null; echo /proc/version; } |
                sed 's/$/\\r/' | scoutfs archive stage - || echo "exit $?"
            """))
                .containsSubsequence(
                        "'none': No such file",
                        "'/dev/null': it is neither",
                        "'/proc/version': it is on no ScoutFS mount",
                        "1100 files online",
                        "failed for 3 names",
                        "exit 1");
    }

    @Test
    void pinsHaveLimitsAndHoldAgainstTheOwner() throws Exception {
        assertThat(shell(BOB, """
            truncate -s 10T huge; scoutfs archive pin --for 1d pinned
            scoutfs archive pin --for 1y pinned || scoutfs archive pin --for 1d huge || rm huge
            """))
                .containsSubsequence("1 file pinned", "within 90 days", "'huge' and the files after it are not pinned");
        assertThat(shell(ALICE, "scoutfs archive pin --cancel --json pinned; scoutfs archive release pinned || true"))
                .containsSubsequence("\"pinned_until\":", "not released: it is pinned");
    }

    @Test
    void othersLearnNothingOfFilesThatTheyCannotRead() throws Exception {
        String output = shell(BOB, """
            ln -s closed/hidden link; ln -s closed dirlink; mkdir bobs; ln -s ../closed bobs/link
            for command in state 'state --sums' 'stage --no-wait'; do
                scoutfs archive $command --json closed closed/hidden closed/none open/private link dirlink \\
                    dirlink/hidden open/../closed/hidden bobs 2> /dev/null || true
            done
            scoutfs archive release --json open/public 2> /dev/null || true
            """);

        assertThat(output.lines()).hasSize(25).allMatch(line -> line.endsWith("\"error\":\"Permission denied\"}"));
        assertThat(shell(ALICE, "scoutfs archive state closed")).contains("offline");
    }

    @Test
    void aContainerSeesNeitherWhatIsCoveredNorWhatIsOutside() throws Exception {
        Needs.machine(shell(BOB, "unshare -Urm true || echo refused").isEmpty(), "user namespaces for all users");
        Path box = Files.createDirectory(dir.resolve("box"));
        String output = shell("unshare -m", """
            mount --bind open %1$s; mount -o remount,bind,ro %1$s; mount -t tmpfs none %1$s/covered; cd %1$s
            %2$s unshare -Urm sh -c '
                scoutfs archive state . covered/hidden ../home/closed private
                scoutfs archive pin --for 1d public' sh "$@" || true
            """.formatted(box, BOB));

        assertThat(output)
                .containsPattern("archived +1 +7.00 B +./public")
                .contains(
                        "'./covered': something is mounted there",
                        "'covered/hidden': No such file",
                        "'../home/closed': No such file",
                        "'./private': Permission denied",
                        "'private': Permission denied",
                        "'public': Read-only file system")
                .doesNotContain("./covered/hidden");
    }

    @Test
    void aLinkThatIsSwappedInLeadsNowhere() throws Exception {
        String output = shell(BOB, """
            mkdir -p swap/real; echo mine > swap/real/hidden; ln -s ../closed swap/link; cd swap
            while [ ! -e stop ]; do mv real d; mv d real; mv link d; mv d link; done &
            { yes d/hidden | head -3000; yes . | head -300; } | scoutfs archive state --json - 2> /dev/null > ../seen || true
            touch stop; wait; cat ../seen
            """);

        assertThat(output.lines().filter(line -> !line.contains("\"error\"")))
                .allMatch(line -> line.contains("\"size\":5,"));
        assertThat(output.lines()).hasSizeGreaterThanOrEqualTo(3000);
    }

    @Test
    void optionsOfTheOtherFormAreRefused() throws Exception {
        assertThat(shell("", """
            scoutfs archive release --dry-run --cancel open/public || echo "exit $?"
            scoutfs archive stage --cancel --store /nowhere later || echo "exit $?"
            """))
                .containsSubsequence("leave out --dry-run", "exit 64", "leave out --store", "exit 64");
    }
}
