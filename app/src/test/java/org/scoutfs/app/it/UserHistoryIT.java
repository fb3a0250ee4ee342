package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;

/** {@code archive log} and {@code archive undelete} as several users, with an agent that only stages. */
@Tag("slow")
class UserHistoryIT {
    private static final int PORT = 24730;
    private static final long SECONDS = 60;
    private static final String ALICE = "setpriv --reuid=4001 --regid=4001 --groups=4100 --inh-caps=-all";
    private static final String BOB = "setpriv --reuid=4002 --regid=4002 --clear-groups --inh-caps=-all";
    private static final String POWERLESS_ROOT = "setpriv --bounding-set=-all --inh-caps=-all";

    /** Everything that a copy must have. */
    private static final String DESCRIBE = "find . -printf '%p %y %m %U %G %n %T@ %l\\n' | sort;"
            + " find . -type f | sort | xargs -d '\\n' cksum; getfattr -d -m '^(user|system)' . large sub/small";

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Path root;
    private static ArchiveAgent agent;
    private static String tree;
    private static String withoutAgent;
    private static String rootWithoutAgent;

    @BeforeAll
    static void archiveAndRemove() throws Exception {
        Programs.require("mount", "umount", "truncate", "setpriv", "setfacl", "getfattr", "unshare");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        volume = TestVolume.create(dir, PORT);
        volume.mountLasting("");
        root = volume.mountPoint();
        agent = new ArchiveAgent(root, dir);
        shell("", "mkdir -m 1777 shared outside jail; mkdir -m 700 closed; mkdir -m 755 closed/d");
        shell("", "echo x > closed/d/f; chown 4001 closed/d/f");
        shell(ALICE, """
            cd shared; mkdir -p tree/sub tree/many deep/a/b resumed covered ../outside/moved
            mkdir -p emptied/sub fixed again; echo a > emptied/a; echo b > emptied/sub/b; echo m > emptied/moved
            echo f > fixed/f; chmod 555 fixed; echo old > again/old; mkdir lots halfway; (cd lots; seq 3000 | xargs touch)
            echo hers > file; echo one > deep/a/b/one; echo two > deep/a/b/two; chmod 700 deep/a
            touch halfway/first halfway/last
            echo 1 > resumed/1; echo 2 > resumed/2; echo x > covered/f; echo x > ../outside/moved/f
            cd tree; head -c 9000000 /dev/urandom > large; truncate -s 64M ../sparse
            echo end >> ../sparse; echo small > sub/small; ln sub/small again; ln -s /nowhere link; mkfifo fifo
            touch empty "$(printf 'odd\\377 name')"; chgrp 4100 large; chmod 2750 large; setfattr -n user.a -v 1 large
            setfacl -m u:4002:r sub/small; chmod 555 sub; seq 1100 | split -l 1 -a 3 - many/
            """);
        agent.succeed(SECONDS, "run", "--once");
        tree = shell("", "cd shared/tree; " + DESCRIBE);
        shell(
                "",
                "cd shared; rm -r ../closed/d/f tree deep file sparse covered/f ../outside/moved/f; mv"
                        + " ../outside/moved ../jail");
        shell("", "cd shared; mv emptied/moved .; rm -r emptied/* fixed again lots/* halfway/first");
        shell(ALICE, "mkdir shared/again");
        // as a run that was killed leaves it; the next state is of a later second
        long first = Instant.now().getEpochSecond();
        shell(ALICE, "cd shared/resumed; rm 2; setfattr -n user.scoutfs.undelete -v %d .".formatted(first));
        await().until(() -> Instant.now().getEpochSecond() > first);
        agent.succeed(SECONDS, "run", "--once");
        shell("", "rm -r shared/halfway");
        agent.succeed(SECONDS, "run", "--once");
        withoutAgent = run(ALICE, "scoutfs log shared/file").output();
        rootWithoutAgent = shell("", """
            cd shared/emptied; scoutfs ls --deleted; scoutfs log -p .. a; mkdir ../../roots
            scoutfs undelete --into ../../roots ../deep/a; stat -c '%n %u %a' ../../roots/a; cat ../../roots/a/b/two
            """);
        agent.start("--stage-only");
        // It waits for the agent, which is only starting.
        shell(ALICE, "mkdir shared/early; scoutfs undelete --into shared/early shared/file");
    }

    private static void awaitAgent() {
        await().atMost(SECONDS, TimeUnit.SECONDS).untilAsserted(() -> shell(ALICE, "scoutfs log shared/file"));
    }

    @AfterAll
    static void unmount() throws Exception {
        if (agent != null) {
            agent.kill();
            try (TestVolume mounted = volume) {
                mounted.unmount();
            }
        }
    }

    /** At the top of the mount; {@code scoutfs} stands for {@code scoutfs archive}. */
    private static Programs.Result run(String as, String script) throws Exception {
        List<String> command = new ArrayList<>(as.isEmpty() ? List.of() : List.of(as.split(" ")));
        command.addAll(
                List.of("sh", "-ec", "cd '%s'; %s".formatted(root, script.replace("scoutfs ", "\"$@\" ")), "sh"));
        command.addAll(CommandJvm.command("archive"));
        return Programs.run(SECONDS, command);
    }

    private static String shell(String as, String script) throws Exception {
        Programs.Result result = run(as, script);
        assertThat(result.exitCode())
                .as("%s: %s%s", script, result.output(), agent.log())
                .isZero();
        return result.output();
    }

    @Test
    void withoutAnAgentItSaysSo() {
        assertThat(withoutAgent).contains("no archive agent runs on this host");
    }

    @Test
    void rootNeedsNoAgent() {
        assertThat(rootWithoutAgent).containsSubsequence("./sub/b", "removed", "roots/a 4001 700\ntwo\n");
    }

    @Test
    void aUserListsOnlyTheirOwnFilesOfAState() throws Exception {
        assertThat(shell(ALICE, "scoutfs ls shared/resumed"))
                .containsPattern("archived +1\n")
                .doesNotContain(" 2\n");
        assertThat(run(BOB, "scoutfs ls shared/resumed").output()).contains("no file of yours");
    }

    @Test
    void rootFindsAPathThroughABindMount() throws Exception {
        Path box = Files.createDirectory(dir.resolve("bound"));
        assertThat(shell("unshare -m", "mount --bind shared %1$s; scoutfs log %1$s/file".formatted(box)))
                .contains("removed");
    }

    @Test
    void theLogIsThatOfTheStore() throws Exception {
        assertThat(shell(ALICE, "cd shared; scoutfs log --json deep/a/b/one")
                        .lines()
                        .limit(1)
                        .toList())
                .isEqualTo(shell("", "scoutfs log --json -s '%s' /shared/deep/a/b/one".formatted(agent.store()))
                        .lines()
                        .limit(1)
                        .toList());
    }

    @Test
    void theLogOfAListNamesEachPathAndGoesOnAfterAFailure() throws Exception {
        Programs.Result result = run(ALICE, "printf 'shared/none\\nshared/file\\n' | scoutfs log --json -");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("no file of yours at 'shared/none'", "failed for 1 name");
        assertThat(result.output().lines().filter(line -> line.startsWith("{")))
                .hasSize(2)
                .allMatch(line -> line.contains("\"path\":\"shared/file\""));
    }

    @Test
    void aClosedParentHidesThePastOnlyWhereItIsOpenNow() throws Exception {
        Path box = Files.createDirectory(dir.resolve("given"));
        assertThat(shell("unshare -m", """
            mount --bind closed/d %1$s; %2$s scoutfs log %1$s/f
            chmod 755 closed; %2$s scoutfs log closed/d/f || true
            """.formatted(box, ALICE)))
                .containsSubsequence("removed", "no file of yours at 'closed/d/f'");
    }

    @Test
    void aTreeComesBackAsItWas() throws Exception {
        assertThat(shell(ALICE, "scoutfs undelete --json shared/tree shared/sparse 2> /dev/null")
                        .lines())
                .hasSize(4)
                .allMatch(line -> line.startsWith("{") && line.endsWith("}"));

        assertThat(shell("", "cd shared/tree; " + DESCRIBE)).isEqualTo(tree);
        assertThat(shell("", "tail -c 4 shared/sparse; stat -c '%s %b' shared/sparse"))
                .isEqualTo("end\n67108868 8\n");
    }

    @Test
    void aListComesBackWithItsDirectoriesAndWhatDiffersIsKept() throws Exception {
        assertThat(shell(ALICE, """
            cd shared; printf 'deep/a/b/one\\0deep/a/b/two' | scoutfs undelete -0 - > /dev/null
            cat deep/a/b/*; stat -c %a deep/a; echo new > deep/a/b/one
            scoutfs undelete deep/a/b/one > /dev/null 2>&1 || echo $?; cat deep/a/b/one
            """)).isEqualTo("one\ntwo\n700\n3\nnew\n");
    }

    @Test
    void othersGetWhatTheyGetForANameThatNeverExisted() throws Exception {
        for (String other : List.of(BOB, POWERLESS_ROOT)) {
            Programs.Result result = run(other, "scoutfs undelete shared/file shared/none");
            assertThat(result.exitCode()).isEqualTo(1);
            List<String> lines = result.output().lines().toList();
            assertThat(lines.get(0).replace("/file", "/none"))
                    .contains("no file of yours")
                    .isEqualTo(lines.get(1));
        }
        assertThat(run(BOB, "scoutfs log shared/file").output()).contains("no file of yours");
        assertThat(root.resolve("shared/file")).doesNotExist();
    }

    @Test
    void aContainerSeesNeitherThePastOutsideNorBelowItsMounts() throws Exception {
        Path box = Files.createDirectory(dir.resolve("box"));
        String output = shell("unshare -m", """
            mount --bind jail %1$s; mount --bind %1$s/moved shared/covered
            %2$s scoutfs undelete %1$s/moved/f shared/covered/f || true
            """.formatted(box, ALICE));

        assertThat(output.lines().filter(line -> line.contains("no file of yours")))
                .as(output)
                .hasSize(2);
        assertThat(shell(ALICE, "scoutfs undelete shared/covered/f outside/moved/f; cat shared/covered/f"))
                .endsWith("x\n");
    }

    @Test
    void anUnfinishedDirectoryGoesOnFromItsState() throws Exception {
        assertThat(shell(
                        ALICE,
                        "scoutfs undelete shared/resumed > /dev/null; cd shared/resumed; cat 1 2; getfattr -d ."))
                .isEqualTo("1\n2\n");
    }

    @Test
    void aUserListsTheirDeletedFilesAndIsToldHowToGetThem() throws Exception {
        assertThat(shell(ALICE, "cd shared; scoutfs ls --deleted emptied | cut -c 20- | tr -s ' '")
                        .lines())
                .containsExactlyInAnyOrder(
                        " SIZE CONTENTS PATH",
                        " 2.00 B archived emptied/a",
                        " - - emptied/sub/",
                        " 2.00 B archived emptied/sub/b");
        assertThat(shell(BOB, "scoutfs ls --deleted shared")).contains("no deleted file of yours");
        assertThat(shell(ALICE, "cd shared/again; scoutfs ls --deleted --json").lines())
                .singleElement()
                .asString()
                .contains("\"path\":\"./old\"", "\"archived\":true");
        assertThat(shell(ALICE, "ln -s lots shared/link; scoutfs ls --deleted --json shared/link")
                        .lines())
                .hasSize(3000)
                .doesNotHaveDuplicates();

        String told = partly("shared/emptied");
        assertThat(told).contains("3 names were removed from 'shared/emptied' earlier");
        String option = atOption(told);
        assertThat(shell(ALICE, "scoutfs undelete shared/emptied " + option + "; scoutfs ls --deleted shared/emptied"))
                .contains("no deleted file of yours");
    }

    private static String partly(String directory) throws Exception {
        Programs.Result result = run(ALICE, "scoutfs undelete " + directory);
        assertThat(result.output()).contains("only a part of the directory is back");
        assertThat(result.exitCode()).isOne();
        return result.output();
    }

    private static String atOption(String told) {
        return told.substring(told.indexOf("--at")).lines().findFirst().orElseThrow();
    }

    @Test
    void aDirectoryWhoseRemovalTookTwoStatesSaysWhatItLacks() throws Exception {
        String output = partly("shared/halfway");
        assertThat(output).contains("1 name was removed from 'shared/halfway' earlier");
        String option = atOption(output);
        assertThat(shell(ALICE, "scoutfs undelete shared/halfway " + option + "; ls shared/halfway"))
                .endsWith("first\nlast\n");
    }

    @Test
    void aReadOnlyDirectoryComesBackWithoutAMark() throws Exception {
        assertThat(shell(ALICE, "cd shared; scoutfs undelete fixed > /dev/null; stat -c %a fixed; getfattr -d fixed"))
                .isEqualTo("555\n");
    }

    @Test
    void theAgentAnswersAfterARestartOfTheDaemon() throws Exception {
        Programs.scoutfs("restart", root.toString());
        awaitAgent();
    }
}
