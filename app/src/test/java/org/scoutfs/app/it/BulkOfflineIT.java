package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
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
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.libc.OpenFlags;

/** {@code scoutfs copy} of files whose contents are in an archive. */
@Tag("slow")
class BulkOfflineIT {
    private static final int PORT = 23626;
    private static final long SECONDS = 120;

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Path root;
    private static ArchiveAgent agent;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("mount", "umount", "truncate", "setpriv");
        // for other users
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        root = volume.mountPoint();
        agent = new ArchiveAgent(root, dir);
    }

    @AfterAll
    static void unmount() throws Exception {
        if (root != null) {
            // it keeps the mount busy
            agent.close();
            try (TestVolume mounted = volume) {
                mounted.unmount();
                mounted.check();
            }
        }
    }

    /** What a command says to people and to programs. */
    private record Said(int exitCode, String out, String err) {}

    private static Said copy(String... words) throws Exception {
        return run(List.of(), words);
    }

    private static Said run(List<String> before, String... words) throws Exception {
        File err = dir.resolve("err").toFile();
        Process process = start(before, err, words);
        try {
            String out = Programs.output(process).get(SECONDS, TimeUnit.SECONDS);
            assertThat(process.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            return new Said(process.exitValue(), out, Files.readString(err.toPath()));
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process start(List<String> before, File err, String... words) throws IOException {
        List<String> command = new ArrayList<>(before);
        command.addAll(CommandJvm.command("copy"));
        command.addAll(List.of(words));
        return new ProcessBuilder(command)
                .directory(Path.of("/").toFile())
                .redirectError(err)
                .start();
    }

    /** Two files of which one has two names, and one that stays online. */
    private static Path files(String name) throws Exception {
        Path tree = Files.createDirectories(root.resolve(name));
        Programs.shell(
                SECONDS,
                "cd '%s'; mkdir d; echo small > small; ln small d/again; head -c 400000 /dev/urandom > d/large; echo x > here"
                        .formatted(tree));
        agent.succeed(SECONDS, "run", "--once");
        return tree;
    }

    private static void release(Path tree) throws Exception {
        agent.succeed(SECONDS, "release", tree + "/small", tree + "/d/large");
    }

    private static Path target(String name) throws Exception {
        return Files.createDirectories(dir.resolve(name));
    }

    private static String names(Path directory) throws Exception {
        return Programs.shell(10, "cd '%s'; find . -type f | sort | tr '\\n' ' '".formatted(directory));
    }

    @Test
    void archiveCommandsTakeAllFilesOfADirectory() throws Exception {
        Path tree = files("directory");

        agent.succeed(SECONDS, "release", tree.toString());
        assertThat(offlineBlocks(tree)).containsExactly(98L, 1L, 1L, 1L);

        agent.succeed(SECONDS, "stage", tree.toString());
        assertThat(offlineBlocks(tree)).containsExactly(0L, 0L, 0L, 0L);
    }

    /** Of d/large, here, small and its other name. */
    private static List<Long> offlineBlocks(Path tree) throws Exception {
        List<Long> blocks = new ArrayList<>();
        for (String name : List.of("d/large", "here", "small", "d/again")) {
            try (IoctlFile file = IoctlFile.open(tree.resolve(name).toString(), OpenFlags.O_RDONLY)) {
                blocks.add(file.statMore().offlineBlocks());
            }
        }
        return blocks;
    }

    @Test
    void saysWhatItWaitsForAndWhetherAnAgentRuns() throws Exception {
        Path tree = files("waits");
        release(tree);
        Path copies = target("copies");
        File err = dir.resolve("waits.err").toFile();
        Process copy = start(List.of(), err, tree.toString(), copies.toString());
        try {
            await().until(() -> Files.readString(err.toPath()).endsWith("on this mount\n") || !copy.isAlive());
            assertThat(Files.readString(err.toPath()))
                    .isEqualTo("scoutfs copy: 2 files on " + root + " are offline (396.00 KiB). The copy waits for"
                            + " contents that it lacks; --offline=skip leaves them"
                            + " out. No 'scoutfs archive run' works on this"
                            + " mount\n");
            agent.start();
            assertThat(Programs.output(copy).get(SECONDS, TimeUnit.SECONDS)).startsWith("'" + copies + "': 4 files");
            assertThat(copy.waitFor()).isZero();
        } finally {
            copy.destroyForcibly();
        }
        Programs.shell(SECONDS, "diff -r '%s' '%s'".formatted(tree, copies.resolve("waits")));

        release(tree);
        Path his = target("his");
        Programs.shell(10, "chown 65534 '%s'".formatted(his));
        List<String> asUser = List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--inh-caps=-all");
        Said said = run(asUser, tree.toString(), his.toString());
        assertThat(said.exitCode()).as(said.err()).isZero();
        assertThat(said.err()).contains("2 files on ", ". 'scoutfs archive run' works on this mount");

        release(tree);
        Path singles = target("single-copies");
        said = copy(tree + "/small", tree + "/d/large", singles.toString());
        assertThat(said.exitCode()).as(said.err()).isZero();
        assertThat(said.err()).startsWith("scoutfs copy: 2 files on ").hasLineCount(1);
        Programs.shell(SECONDS, "cd '%s'; cmp small '%s/small'; cmp d/large '%2$s/large'".formatted(tree, singles));

        said = copy(tree.toString(), target("silent").toString());
        assertThat(said.exitCode()).isZero();
        assertThat(said.err()).isEmpty();
        agent.stop();
    }

    @Test
    void leavesOutWhatTheCopyDoesNotHave() throws Exception {
        Path tree = files("skips");
        Path before = target("before");
        assertThat(copy("--offline=skip", tree.toString(), before.toString()))
                .isEqualTo(new Said(0, copied(before, 4, "390.64 KiB", 2, 0), ""));
        release(tree);
        assertThat(copy("--offline=skip", tree.toString(), before.toString()).err())
                .as("nothing is missing in it")
                .isEmpty();
        Programs.shell(10, "rm '%s'".formatted(before.resolve("skips/d/large")));
        assertThat(copy("--offline=skip", tree.toString(), before.toString()).err())
                .startsWith("scoutfs copy: 1 offline file was left out (392.00 KiB). ");
        for (Path after : List.of(target("after"), Files.createDirectories(root.resolve("after")))) {
            Said said = copy("--offline=skip", "--verify", tree.toString(), after.toString());
            assertThat(said.exitCode()).isZero();
            assertThat(said.err()).startsWith("scoutfs copy: 2 offline files were left out (396.00 KiB). ");
            assertThat(names(after)).isEqualTo("./skips/here ");
        }
    }

    private static String copied(Path to, int files, String size, int directories, int same) {
        return "'%s': %d files copied, %s, and %d directories; %d files were there already%n"
                .formatted(to, files, size, directories, same);
    }

    @Test
    void copiesAllOrNothing() throws Exception {
        Path tree = files("outer/fails");
        Path all = target("all");
        assertThat(copy("--offline=fail", tree.toString(), all.toString()).exitCode())
                .isZero();
        assertThat(names(all)).isEqualTo("./fails/d/again ./fails/d/large ./fails/here ./fails/small ");
        release(tree);
        Path nothing = target("nothing");
        Said said = copy("--offline=fail", tree.toString(), nothing.toString());
        assertThat(said.exitCode()).isOne();
        assertThat(said.out()).isEmpty();
        assertThat(said.err())
                .startsWith(
                        "2 files on " + root + " are offline (396.00 KiB): nothing was copied\ncopy: --offline=wait ")
                .endsWith("scoutfs: copy failed: No data available (61)\n");
        assertThat(nothing).isEmptyDirectory();

        // what a copy goes into is no part of it
        said = copy("--offline=fail", tree.getParent().toString(), tree.toString());
        assertThat(said.err()).doesNotContain("offline").contains("is not copied into itself");
    }

    /** These are not read by batches. */
    @Test
    void knowsSingleFilesAndTreesWithOtherMounts() throws Exception {
        Path tree = files("single");
        release(tree);
        Path singles = target("singles");
        String here = tree + "/here";
        Said said = copy("--offline=fail", here, tree + "/small", singles.toString());
        assertThat(said.err()).startsWith("1 file on " + root + " is offline (4.00 KiB): nothing was copied\n");
        said = copy("--offline=skip", here, tree + "/small", singles.toString());
        assertThat(said.exitCode()).isZero();
        assertThat(said.err()).startsWith("scoutfs copy: 1 offline file was left out (4.00 KiB). ");
        assertThat(names(singles)).isEqualTo("./here ");

        Path mixed = Files.createDirectories(dir.resolve("mixed/volume")).getParent();
        Programs.shell(10, "echo x > '%1$s/f'; mount --bind '%2$s' '%1$s/volume'".formatted(mixed, tree));
        try {
            said = copy("--offline=fail", mixed.toString(), singles.toString());
            assertThat(said.err()).startsWith("2 files on " + mixed + "/volume are offline (396.00 KiB): nothing");
            said = copy("--offline=skip", mixed.toString(), singles.toString());
            assertThat(said.err()).startsWith("scoutfs copy: 2 offline files were left out (396.00 KiB). ");
            assertThat(names(singles)).isEqualTo("./here ./mixed/f ./mixed/volume/here ");
        } finally {
            Programs.shell(10, "umount '%s/volume'".formatted(mixed));
        }
    }
}
