package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.common.system.ProcessText;

/** Request files of several users, who also play tricks on each other. */
@Tag("slow")
class RequestFilesIT {
    private static final int PORT = 24781;
    private static final long SECONDS = 120;
    private static final int ALICE = 4001;
    private static final int BOB = 4002;

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Path folder;
    private static ArchiveAgent agent;
    private static Process service;

    /** The user for whom the service's getent hangs while the file "outage" exists. */
    private static final int UNANSWERED = 4011;

    @BeforeAll
    static void serve() throws Exception {
        Programs.require("mount", "umount", "truncate", "setpriv", "getent");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        folder = volume.mountPoint().resolve("requests");
        agent = new ArchiveAgent(volume.mountPoint(), dir);
        as(0, "mkdir -m 1777 requests home; mkdir -m 777 open; echo secret > private; chmod 600 private");
        as(
                ALICE,
                "mkdir -m 700 home/alice; cd home/alice; echo a > cold; echo b > gone; echo c > kept; echo d >"
                        + " ../public");
        as(4010, "echo 'state home/public' > requests/early.request");
        agent.succeed(SECONDS, "run", "--once");
        agent.start();
        Path log = dir.resolve("service.log");
        Path getent = Files.createDirectory(dir.resolve("bin")).resolve("getent");
        Files.writeString(getent, """
            #!/bin/sh
            [ "$2" = %d ] && [ -e '%s/outage' ] && exec sleep 600
            PATH=${PATH#*:} exec getent "$@"
            """.formatted(UNANSWERED, dir));
        Files.setPosixFilePermissions(getent, PosixFilePermissions.fromString("rwx------"));
        ProcessBuilder builder = new ProcessBuilder(CommandJvm.command("archive", "requests", folder.toString()));
        builder.environment().merge("PATH", dir.resolve("bin").toString(), (path, bin) -> bin + ":" + path);
        service = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> Files.readString(log).contains("serving"));
    }

    @AfterAll
    static void unmount() throws Exception {
        try (TestVolume mounted = volume;
                ArchiveAgent running = agent) {
            if (service != null) {
                service.destroy();
                assertThat(service.waitFor()).isZero();
                running.stop();
                mounted.unmount();
            }
        }
    }

    /** Runs a script at the top of the mount. */
    private static String as(int uid, String script) throws Exception {
        return Programs.succeed(
                SECONDS,
                List.of(
                        "setpriv",
                        "--reuid=" + uid,
                        "--regid=" + uid,
                        "--clear-groups",
                        "sh",
                        "-ec",
                        "umask 022; cd '%s'; %s".formatted(volume.mountPoint(), script)));
    }

    private static String answer(String name, int uid) throws Exception {
        Path answer = folder.resolve(name + ".answer.txt");
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> Files.isRegularFile(answer, LinkOption.NOFOLLOW_LINKS)
                        && Files.readString(answer).matches("(?s)(.*\\n)?(Done|Not)[^\\n]*\\n"));
        assertThat(Files.readAttributes(answer, "unix:uid,mode")).isEqualTo(Map.of("uid", uid, "mode", 0100600));
        String text = Files.readString(answer);
        Files.delete(answer);
        return text;
    }

    private static String ask(int uid, String lines) throws Exception {
        as(uid, "printf '%s\\n' > requests/u%d.request".formatted(lines, uid));
        return answer("u" + uid, uid);
    }

    @Test
    void aUserReleasesPinsAndUndeletes() throws Exception {
        as(
                ALICE,
                "rm home/alice/gone; printf 'Release \"Z:\\\\home\\\\alice\\\\cold\"\\r"
                        + "\\n"
                        + "' | iconv -t UTF-16 > requests/A.Request.txt");
        assertThat(answer("A", ALICE)).contains("> release home/alice/cold").endsWith("Done.\n");
        assertThat(folder.resolve("A.Request.txt")).doesNotExist();
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .untilAsserted(
                        () -> assertThat(ask(ALICE, "state home/alice/cold")).contains("offline"));

        assertThat(ask(ALICE, "pin 1d home/alice/cold\\ndeleted home/alice\\nundelete home/alice/gone"))
                .contains("1 file pinned", "archived      home/alice/gone")
                .endsWith("Done.\n");
        assertThat(as(ALICE, "cat home/alice/gone home/alice/cold")).isEqualTo("b\na\n");
    }

    @Test
    void anotherUserLearnsAndChangesNothing() throws Exception {
        as(BOB, "ln -s alice/kept home/link; ln -s alice home/directory");
        String answer = ask(
                BOB,
                "state home/alice\\nrelease home/link\\nstage home/directory/kept\\ndeleted home/alice\\n"
                        + "undelete home/alice/gone\\nrelease home/public");
        assertThat(answer).doesNotContain("cold", "1 file").endsWith("Not everything was done: see above.\n");
        assertThat(answer.split("\n\n")).hasSize(8);
        assertThat(ask(4003, "state home/public")).contains("archived");
    }

    @Test
    void linksLeadNeitherTheServiceNorAnotherUser() throws Exception {
        as(0, "echo 'release home/public' > requests/root.request");
        as(
                4004,
                "echo 'release home/public' > open/linked; chmod 600 open/linked; ln open/linked"
                        + " requests/hard.request");
        as(
                BOB,
                "cd requests; ln -s ../private soft.request; mkfifo pipe.request; ln -s ../open/stolen"
                        + " u4005.answer.txt");
        as(4005, "echo 'state home/public' > requests/u4005.request");

        assertThat(answer("hard", 4004)).contains("Nothing was done: the request had a second name");
        assertThat(answer("u4005.2", 4005)).contains("archived");
        assertThat(volume.mountPoint().resolve("open/stolen")).doesNotExist();
        assertThat(as(0, "cd requests; echo root.* soft.* pipe.*"))
                .isEqualTo("root.request soft.request pipe.request\n");
    }

    /** The service has seen a request of a user, and another one puts something else there before it is opened. */
    @Test
    void aSwappedRequestIsNotRead() throws Exception {
        as(BOB, "echo 'release home/public' > open/own.request; ln -s ../home/alice/kept open/link.request");
        for (String name : List.of("own.request", "link.request")) {
            List<String> command =
                    new ArrayList<>(List.of("setpriv", "--reuid=" + ALICE, "--regid=" + ALICE, "--clear-groups"));
            command.addAll(CommandJvm.command("archive", "requests", "--answer", name, volume.mountPoint() + "/open"));
            assertThat(Programs.run(SECONDS, command).exitCode()).isOne();
        }
        assertThat(as(0, "echo open/own.* open/link.*")).isEqualTo("open/own.request open/link.request\n");
    }

    @Test
    void aRequestFromACopyOrOfOthersDoesNothing() throws Exception {
        as(
                4006,
                "echo 'state home' > open/old.request; touch -d yesterday open/old.request; cp -a open/old.request"
                        + " requests");
        as(4007, "umask 0; echo 'state home' > requests/open.request");
        as(4008, "head -c 1048577 /dev/zero > open/large; mv open/large requests/large.request");

        assertThat(answer("old", 4006)).startsWith("Nothing was done: the request was written more than ten minutes");
        assertThat(answer("open", 4007)).startsWith("Nothing was done: other users could change");
        assertThat(answer("large", 4008)).startsWith("Nothing was done: the request has more than 1 MiB");
        assertThat(answer("early", 4010)).startsWith("Nothing was done: the request was there before");
        assertThat(folder.resolve("old.request")).hasContent("state home");
    }

    @Test
    void aRefusedRequestStaysAndRunsOnceItIsCorrected() throws Exception {
        assertThat(ask(4015, "stat home/public"))
                .startsWith("Nothing was done: line 1")
                .hasLineCount(1);
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> Files.readString(dir.resolve("service.log")).contains("of user 4015 has ended"));
        assertThat(folder.resolve("u4015.request")).hasContent("stat home/public");

        assertThat(ask(4015, "state home/public")).endsWith("Done.\n");
        assertThat(folder.resolve("u4015.request")).doesNotExist();
    }

    @Test
    void aLookupThatHangsStopsOnlyItsOwnRequestAndIsRepeated() throws Exception {
        Path outage = Files.createFile(dir.resolve("outage"));
        as(UNANSWERED, "echo 'state home/public' > requests/late.request");
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> service.children()
                        .anyMatch(child -> ProcessText.commandLine(child.pid()).contains("sleep")));
        assertThat(ask(4012, "state home/public")).endsWith("Done.\n");
        assertThat(folder.resolve("late.request")).exists();

        Files.delete(outage);
        assertThat(answer("late", UNANSWERED)).endsWith("Done.\n");
    }

    /** Another user has taken all names that the answer could have. */
    @Test
    void aRequestStaysIfItsAnswerCannotBeMade() throws Exception {
        as(BOB, "cd requests; touch kept.answer.txt $(seq -f kept.%g.answer.txt 2 100)");
        as(4013, "echo 'state home/public' > requests/kept.request");
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> Files.readString(dir.resolve("service.log"))
                        .contains("'kept.request' of user 4013 has ended with 1"));
        assertThat(as(0, "find requests -uid 4013")).isEqualTo("requests/kept.request\n");

        as(BOB, "rm requests/kept*.answer.txt");
        as(4013, "touch requests/kept.request");
        assertThat(answer("kept", 4013)).endsWith("Done.\n");
    }

    /** The services of several hosts start a process each. */
    @Test
    void aRequestRunsOnceForSeveralServices() throws Exception {
        as(4014, "mkdir -m 700 open/own; echo 'state own' > open/own/once.request");
        String command =
                CommandJvm.command("archive", "requests", "--answer", "once.request", volume.mountPoint() + "/open/own")
                        .stream()
                        .map(word -> "'" + word + "'")
                        .collect(Collectors.joining(" "));
        as(4014, "for host in 1 2 3; do %s 2>/dev/null & done; wait".formatted(command));
        assertThat(as(4014, "ls -A open/own; grep -c '^> state' open/own/once.answer.txt"))
                .isEqualTo("once.answer.txt\n1\n");
    }

    /** The first part of the path is that of a directory. */
    @Test
    void aLineThatIsCutOffWaitsForItsEnd() throws Exception {
        as(4009, "printf 'state home' > requests/part.request");
        await().atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> service.children()
                        .anyMatch(child -> ProcessText.commandLine(child.pid()).contains("--answer=part.request")));
        as(4009, "echo /public >> requests/part.request");
        assertThat(answer("part", 4009)).contains("> state home/public\n").endsWith("Done.\n");
    }
}
