package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.InProcess;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Names that are not UTF-8, as old systems have left them: of devices, of the mount point, of the directory in which a
 * command runs, of files, of an archive store. Every command works on them. It spells such bytes out, unless it has a
 * format of the kernel module. {@link EveryCommand} tries the worst that a user can make.
 */
@Tag("slow")
class OddNamesIT {
    private static final int PORT = 23480;
    private static final long SECONDS = 120;

    /** Byte e9 is an accented letter in ISO 8859-1 and the beginning of something longer in UTF-8. */
    private static final String ODD = "\udce9";

    private static final String SHOWN = "\\xe9";

    /** Makes the files that {@link EveryCommand} expects. */
    private static final String MAKE_TREE = """
        import os, sys
        def write(name): open(name, 'w').write('contents')
        os.chdir(sys.argv[1])
        odd = bytes.fromhex(sys.argv[2])
        os.mkdir('in')
        os.makedirs(b'tree/' + odd)
        os.chdir(b'tree/' + odd)
        write(odd)
        os.symlink(odd, b'link' + odd)
        for name, time in ('far', 2**63 - 1), ('early', -2**63), ('late', 2**55), ('before', -1):
            write(name)
            os.utime(name, (time, time))
        os.utime('.', (2**63 - 1, -2**63))
        os.chdir('..')
        for name in ['deep'] + ['dd'] * 2000:
            os.mkdir(name)
            os.chdir(name)
        write('leaf')
        """;

    @TempDir
    private static Path temporary;

    /** Where all commands run; its name is odd too. */
    private static Path here = Path.of("/");

    private record Result(int exitCode, String output) {}

    /** Both streams, as bytes. */
    private static Result run(String... words) throws Exception {
        String script = "cd -- \"$1\" && shift && exec \"$@\" 2>&1";
        List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh", NameText.of(here)));
        command.addAll(CommandJvm.command(words));
        Process process = new ProcessBuilder(ProcessText.command(command)).start();
        try {
            process.getOutputStream().close();
            String output = NameText.decode(process.getInputStream().readAllBytes());
            assertThat(process.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            return new Result(process.exitValue(), output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String succeeds(String... words) throws Exception {
        Result result = run(words);
        assertThat(result.exitCode())
                .as("%s: %s", String.join(" ", words), result.output())
                .isZero();
        return result.output();
    }

    @BeforeAll
    static void mountEverythingOdd() throws Exception {
        Programs.require("mount", "umount", "truncate");
        here = Files.createDirectory(temporary.toRealPath().resolve(NameText.path("here" + ODD)));
        for (String device : List.of("meta" + ODD, "data" + ODD)) {
            Programs.succeed(
                    10, ProcessText.command(List.of("truncate", "-s", "64G", NameText.of(here) + "/" + device)));
        }
        Files.createDirectory(here.resolve(NameText.path("mnt" + ODD)));
        assertThat(succeeds("mkfs", "-Q", "0,127.0.0.1," + PORT, "meta" + ODD, "data" + ODD))
                .contains("meta" + ODD + "\n");
        assertThat(succeeds(
                        "mount",
                        "--log=log" + ODD,
                        "-o",
                        "metadev_path=meta" + ODD + ",quorum_slot_nr=0",
                        "data" + ODD,
                        "mnt" + ODD))
                .contains("/data" + SHOWN + " on " + ShownText.of(NameText.of(here)) + "/mnt" + SHOWN + " (");
        Files.writeString(here.resolve(NameText.path("mnt" + ODD + "/file" + ODD)), "x".repeat(8192));
        Files.writeString(here.resolve("copy"), "x".repeat(8192));
    }

    @AfterAll
    static void unmount() throws Exception {
        if (!here.equals(Path.of("/"))) {
            // it may say for whom it waits: other tests have mount namespaces of their own
            succeeds("umount", "mnt" + ODD);
            assertThat(run("umount", "mnt" + ODD).output())
                    .contains("is mounted on '")
                    .contains("/mnt" + SHOWN + "'");
        }
    }

    @Test
    void theMountIsShownAsItIsCalled() throws Exception {
        assertThat(run("status", "meta" + ODD).output()).contains("/mnt" + SHOWN);
        assertThat(NameText.decode(Files.readAllBytes(here.resolve(NameText.path("log" + ODD)))))
                .contains("mounted on " + ShownText.of(NameText.of(here)) + "/mnt" + SHOWN);
    }

    @Test
    void commandsWorkOnTheFile() throws Exception {
        String file = "mnt" + ODD + "/file" + ODD;
        String mount = "mnt" + ODD;
        String ino = String.valueOf(Files.getAttribute(here.resolve(NameText.path(file)), "unix:ino"));
        assertThat(succeeds("ino-path", "-p", mount, ino)).isEqualTo("file" + ODD + "\n");
        succeeds("set-attr-x", "--project_id", "5", file);
        assertThat(succeeds("get-attr-x", "--project_id", file)).isEqualTo("5\n");
        String version = succeeds("stat", "-s", "data_version", file).strip();
        succeeds("release", "-V", version, file);
        assertThat(succeeds("get-fiemap", file)).contains("flags: O");
        succeeds("stage", "-V", version, "copy", file);
        assertThat(run("stat", file + "s").output())
                .startsWith("failed to open '" + ShownText.of(file) + "s': No such file");
    }

    @Test
    void theArchiveAgentWorksWithAnOddStore() throws Exception {
        String[] where = {"-p", "mnt" + ODD, "--store", "store" + ODD};
        String file = "mnt" + ODD + "/file" + ODD;
        assertThat(succeeds("archive", "store", "add", "-p", "mnt" + ODD, "odd", "store" + ODD))
                .contains("/store" + SHOWN + " is the archive store");
        succeeds("archive", "settings", "-p", "mnt" + ODD, "--min-copies", "1");
        succeeds("archive", "run", "--once", "-p", "mnt" + ODD);
        succeeds(words("archive release", where, file));
        assertThat(succeeds("get-attr-x", "--offline_blocks", file)).isEqualTo("2\n");
        succeeds(words("archive stage", where, file));
        assertThat(succeeds(words("archive verify --all", where))).contains("verified 1 objects");
        assertThat(run("status", "--long", "mnt" + ODD).output())
                .contains("/mnt" + SHOWN + "\n", "/store" + SHOWN + "\n", " nothing ");
        assertThat(Files.readString(here.resolve(NameText.path(file)), StandardCharsets.UTF_8))
                .isEqualTo("x".repeat(8192));
    }

    @Test
    void everyCommandTakesOddNamesExtremeTimesADeepTreeAndEndlessInput(@TempDir Path dir) throws Exception {
        Programs.require("python3", "rm");
        Files.createDirectory(dir.resolve("store"));
        Files.createDirectories(dir.resolve("out/copy"));
        Files.writeString(dir.resolve("rules"), "[[rule]]\narchive = false\n");
        try (TestVolume volume = TestVolume.create(dir, PORT + 1)) {
            volume.mount("");
            String mount = volume.mountPoint().toString();
            String name = HexFormat.of().formatHex(NameText.encode(EveryCommand.NAME));
            Programs.succeed(SECONDS, List.of(Programs.python(), "-c", MAKE_TREE, mount, name));
            succeeds("archive", "store", "add", "-p", mount, "cold", dir + "/store");
            succeeds("archive", "settings", "-p", mount, "--min-copies", "1");
            succeeds("archive", "run", "-p", mount, "--once");
            Path log = dir.resolve("agent.log");
            Process agent = new ProcessBuilder(CommandJvm.command("archive", "run", "-p", mount))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                String file = mount + "/tree/" + EveryCommand.NAME + "/far";
                await().atMost(SECONDS, TimeUnit.SECONDS)
                        .until(() -> InProcess.run("archive", "state", "--explain", file)
                                        .exitCode()
                                == 0);
                List<String> command = CommandJvm.command();
                command.subList(command.indexOf("-cp"), command.size()).clear();
                command.removeIf(option -> option.contains("Archive"));
                command.addAll(List.of("-Xmx512m", "-cp", System.getProperty("java.class.path")));
                command.addAll(List.of(EveryCommand.class.getName(), dir.toString(), mount));
                Programs.Result result = Programs.run(10 * SECONDS, command);
                assertThat(result.exitCode()).as(result.output()).isZero();
            } finally {
                agent.destroyForcibly().waitFor();
                // JUnit cannot remove paths as long as these.
                Programs.succeed(SECONDS, List.of("rm", "-rf", dir + "/out"));
            }
            assertThat(Files.readString(log)).doesNotContain("\033", "\nFORGED", "\u202e", "Exception");
            volume.unmount();
        }
    }

    private static String[] words(String command, String[] where, String... files) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of(where));
        words.addAll(List.of(files));
        return words.toArray(String[]::new);
    }
}
