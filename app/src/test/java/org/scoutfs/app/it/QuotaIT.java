package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;

/** {@code scoutfs quota}, and the commands on attributes with many files, on a real mount. */
@Tag("slow")
class QuotaIT {
    private static final int PORT = 24910;
    private static final long SECONDS = 120;
    private static final String AS_USER = "setpriv --reuid=4711 --regid=4711 --clear-groups --inh-caps=-all ";

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Path root;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("mount", "umount", "truncate", "setpriv");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        root = volume.mountPoint();
    }

    @AfterAll
    static void unmount() throws Exception {
        if (root != null) {
            try (TestVolume mounted = volume) {
                mounted.unmount();
                mounted.check();
            }
        }
    }

    /** In the root of the volume. */
    private static Programs.Result run(String prefix, String words) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "-C", root.toString()));
        prefix.lines().forEach(line -> command.addAll(List.of(line.split(" "))));
        command.addAll(CommandJvm.command(words.split(" ")));
        return Programs.run(SECONDS, command);
    }

    private static String succeeds(String words) throws Exception {
        Programs.Result result = run("", words);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static String shell(String script) throws Exception {
        return Programs.shell(SECONDS, "cd '%s'\n%s".formatted(root, script));
    }

    @Test
    void anEndlessWriterIsStoppedAndSeesWhy() throws Exception {
        shell("mkdir -m 777 home; ln -s x home/link; mkfifo home/fifo; chown -h 4711 home/link home/fifo");
        assertThat(succeeds("quota set --user 4711 --size 100K --files 2K")).contains("no service keeps the sums");
        assertThat(succeeds("quota report")).contains("incomplete");
        assertThat(run("", "quota report -p " + dir).output()).contains("name a directory");

        Process service = new ProcessBuilder(CommandJvm.command("archive", "run", "-p", root.toString()))
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("service.log").toFile())
                .start();
        try {
            assertThat(shell(AS_USER + "sh -c 'while head -c 512 /dev/zero; do :; done > home/f' 2>&1"))
                    .contains("quota exceeded");
            assertThat(succeeds("quota set --group root --files 1M")).isEmpty();
            service.destroy();
            assertThat(service.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(service.exitValue()).isZero();
        } finally {
            service.destroyForcibly();
        }

        succeeds("archive run --once");
        assertThat(run(AS_USER, "quota report --json").output().lines())
                .hasSize(3)
                .first()
                .isEqualTo(("{'kind':'user','id':4711,'name':'4711','bytes':%d,'files':3,'reached':true,"
                                + "'bytes_limit':102400,'files_limit':2000}")
                        .formatted(Files.size(root.resolve("home/f")) + 1)
                        .replace('\'', '"'));
        assertThat(run(AS_USER, "quota set --user 4711 --size none").output()).contains("as root");
        succeeds("quota set --user 4711 --size none");
        shell(AS_USER + "sh -c 'echo more >> home/f'");
    }

    @Test
    void attributesOfTrees() throws Exception {
        shell("mkdir -p t/d t/mounted outside; touch outside/o t/d/f; ln -s ../outside t/link; mkdir -m 700 t/closed;"
                + " touch t/closed/secret; mkdir t/many; cd t/many; seq 5000 | xargs touch");
        shell("mount -t tmpfs none t/mounted; touch t/mounted/foreign");
        try {
            succeeds("set-attr-x -R -p 42 t");
            assertThat(succeeds("get-attr-x -R -p t outside").lines())
                    .contains("t: 42", "t/d/f: 42", "t/link: 42", "t/many/5000: 42", "outside: 0", "outside/o: 0")
                    .filteredOn(line -> line.startsWith("t/many/"))
                    .hasSize(5000)
                    .allMatch(line -> line.endsWith(": 42"));

            Programs.Result user = run(AS_USER, "stat -r -s data_version --json t");
            assertThat(user.exitCode()).isOne();
            assertThat(user.output())
                    .contains("{\"path\":\"t/d/f\",\"data_version\":0}", "'t/closed/': Permission denied")
                    .doesNotContain("secret", "foreign");
        } finally {
            shell("umount t/mounted");
        }

        Programs.Result some = run("", "set-attr-x -p 7 missing t/d/f");
        assertThat(some.exitCode()).isOne();
        assertThat(some.output()).contains("'missing'", "failed for 1 name");
        assertThat(succeeds("get-attr-x -p t/d/f")).isEqualTo("7\n");

        succeeds("set-attr-x -R --retention 1 t/d");
        assertThat(succeeds("get-attr-x -t t/d t/d/f")).isEqualTo("t/d: 0\nt/d/f: 1\n");
    }
}
