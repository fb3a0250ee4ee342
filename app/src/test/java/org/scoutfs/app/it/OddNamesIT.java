package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.cli.system.ProcessText;
import org.scoutfs.libc.NameText;

/**
 * Names that are not UTF-8, as old systems have left them: of devices, of the mount point, of the directory in which a
 * command runs, of files, of an archive store. Every command works on them, and what it prints of them are the bytes
 * that were given.
 */
@Tag("slow")
class OddNamesIT {
    private static final int PORT = 23480;
    private static final long SECONDS = 120;

    /** Byte e9 is an accented letter in ISO 8859-1 and the beginning of something longer in UTF-8. */
    private static final String ODD = "\udce9";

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
                .contains("/data" + ODD + " on " + NameText.of(here) + "/mnt" + ODD + " (");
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
                    .contains("/mnt" + ODD + "'");
        }
    }

    @Test
    void theMountIsShownAsItIsCalled() throws Exception {
        assertThat(succeeds("mounts", "meta" + ODD)).contains("/mnt" + ODD);
        assertThat(NameText.decode(Files.readAllBytes(here.resolve(NameText.path("log" + ODD)))))
                .contains("mounted on " + NameText.of(here) + "/mnt" + ODD);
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
        assertThat(run("stat", file + "s").output()).startsWith("failed to open '" + file + "s': No such file");
    }

    @Test
    void theArchiveAgentWorksWithAnOddStore() throws Exception {
        String[] where = {"-p", "mnt" + ODD, "--store", "store" + ODD};
        String file = "mnt" + ODD + "/file" + ODD;
        assertThat(succeeds(words("archive init", where))).contains("/store" + ODD + " is the archive store");
        succeeds(words("archive run --once", where));
        succeeds(words("archive release", where, file));
        assertThat(succeeds("get-attr-x", "--offline_blocks", file)).isEqualTo("2\n");
        succeeds(words("archive stage", where, file));
        assertThat(succeeds(words("archive verify --all", where))).contains("verified 1 objects");
        assertThat(succeeds(words("archive status", where))).contains("mount: mnt" + ODD + "\n");
        assertThat(Files.readString(here.resolve(NameText.path(file)), StandardCharsets.UTF_8))
                .isEqualTo("x".repeat(8192));
    }

    private static String[] words(String command, String[] where, String... files) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of(where));
        words.addAll(List.of(files));
        return words.toArray(String[]::new);
    }
}
