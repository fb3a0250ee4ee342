package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;

/** Whole trees in large batches, beside a kernel that has cached what they change. */
@Tag("slow")
class BulkIT {
    private static final int PORT = 23620;
    private static final long SECONDS = 120;

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Path root;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("mount", "umount", "truncate", "setpriv", "setfacl", "python3");
        // for other users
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

    private static Programs.Result run(String... words) throws Exception {
        return Programs.run(SECONDS, CommandJvm.command(words));
    }

    private static String succeeds(String... words) throws Exception {
        return Programs.succeed(SECONDS, CommandJvm.command(words));
    }

    /** As nobody, without any capability. */
    private static Programs.Result runAsUser(String... words) throws Exception {
        List<String> command = new ArrayList<>(
                List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--inh-caps=-all"));
        command.addAll(CommandJvm.command(words));
        return Programs.run(SECONDS, command);
    }

    private static String in(Path directory, String script) throws Exception {
        return Programs.shell(SECONDS, "cd '%s'\n%s".formatted(directory, script));
    }

    @Test
    void removesTreesThatTheKernelKnows() throws Exception {
        Path tree = Files.createDirectories(root.resolve("remove/a"));
        in(
                tree,
                "mkdir -p b/c d; for i in 1 2 3 4 5 6 7 8 9; do echo $i > b/$i; ln b/$i b/c/$i; ln -s $i d/$i; done;"
                        + " ls -lR > /dev/null");
        in(root.resolve("remove"), "echo x > kept; ln kept a/d/kept; stat -c %h kept");
        assertThat(succeeds("remove", tree.toString())).contains("28 files and 4 directories removed");
        assertThat(tree).doesNotExist();
        assertThat(in(root.resolve("remove"), "ls; stat -c %h kept")).isEqualTo("kept\n1\n");
        Files.createDirectories(tree.resolve("b/c"));
        assertThat(tree.resolve("b/c")).as("nothing comes back").isEmptyDirectory();
    }

    @Test
    void aFileNamedDashIsNotSkippedInSilence() throws Exception {
        Path source = Files.createDirectories(root.resolve("dash/source"));
        Path into = Files.createDirectories(root.resolve("dash/into"));
        in(source, "echo precious > ./-; echo other > other");

        for (List<String> words :
                List.of(List.of("copy", "-", "other", into.toString()), List.of("archive", "state", "-", "other"))) {
            Programs.Result result = runIn(source, words);
            assertThat(result.exitCode()).as(result.output()).isOne();
            assertThat(result.output()).contains("also a name in this directory", "./-");
        }
        assertThat(into).isEmptyDirectory();
        assertThat(runIn(source, List.of("copy", "./-", "other", into.toString()))
                        .exitCode())
                .isZero();
        assertThat(into.resolve("-")).hasContent("precious");
    }

    @Test
    void aTarFileIsNotUnpackedOverTheOtherSources() throws Exception {
        Path source = Files.createDirectories(root.resolve("saved/source"));
        Path into = Files.createDirectories(root.resolve("saved/into"));
        in(source, "echo old > notes; tar -cf saved.tar notes; echo present > notes");

        succeeds("copy", source + "/notes", source + "/saved.tar", into.toString());

        assertThat(into.resolve("notes")).hasContent("present");
        assertThat(into.resolve("saved.tar")).hasSameBinaryContentAs(source.resolve("saved.tar"));
    }

    @Test
    void namesThatEndInTarCanBeCopiedAsTheyAre() throws Exception {
        Path source = Files.createDirectories(root.resolve("tars/source"));
        Path into = Files.createDirectories(root.resolve("tars/into"));
        in(source, "mkdir directory.tar; echo inside > directory.tar/f; tar -cf file.tar directory.tar; echo x > ./-");

        Programs.Result result = runIn(source, List.of("copy", "--no-unpack", "-", "file.tar", into.toString()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(into.toFile().list()).containsExactlyInAnyOrder("-", "file.tar");
        assertThat(into.resolve("file.tar")).hasSameBinaryContentAs(source.resolve("file.tar"));
        succeeds("copy", source + "/directory.tar", into.toString());
        assertThat(into.resolve("directory.tar/f")).hasContent("inside");
    }

    @Test
    void removeGoesOnAfterAMissingNameAndAfterItsWorkingDirectory() throws Exception {
        Path here = Files.createDirectories(root.resolve("siblings/here"));
        Path sibling = Files.createDirectories(root.resolve("siblings/sibling"));

        Programs.Result result = runIn(here, List.of("remove", "missing/name", "../here", "../sibling"));

        assertThat(result.output()).contains("'missing/name': No such file", "failed for 1 name");
        assertThat(here).doesNotExist();
        assertThat(sibling).doesNotExist();
    }

    private static Programs.Result runIn(Path directory, List<String> words) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "-C", directory.toString()));
        command.addAll(CommandJvm.command(words.toArray(String[]::new)));
        return Programs.run(SECONDS, command);
    }

    @Test
    void refusesToRemoveWhatIsMountedOrNoTree() throws Exception {
        for (String refused : List.of("/", root.toString(), root.getParent().toString())) {
            Programs.Result result = run("remove", refused);
            assertThat(result.exitCode()).as(refused).isOne();
            assertThat(result.output()).containsAnyOf("root directory", "is a mount point");
        }
        Path file = Files.createFile(root.resolve("file"));
        assertThat(run("remove", file.toString()).output()).contains("use rm: Not a directory");
        Path inner = Files.createDirectories(root.resolve("dots/inner"));
        assertThat(run("remove", inner + "/.", inner + "/..").exitCode()).isOne();
        assertThat(run("remove", inner + "/..").exitCode()).isOne();
        assertThat(run("remove", inner + "/../.").exitCode()).isOne();
        Path link = Files.createSymbolicLink(root.resolve("link-to-inner"), inner);
        assertThat(run("remove", link + "/.").output()).contains("use rm").doesNotContain("rename");
        assertThat(inner).as("what a shell makes of .* and .?").exists();
        Path elsewhere = Files.createDirectories(dir.resolve("elsewhere"));
        assertThat(run("remove", elsewhere.toString()).output()).contains("no directory of a FUSE mount of ScoutFS");
        assertThat(elsewhere).exists();
    }

    @Test
    void removesForAUserWhatIsHis() throws Exception {
        Path tree = Files.createDirectories(root.resolve("mixed"));
        in(tree, "mkdir his theirs; echo x > his/f; echo x > theirs/f; chown -R 65534:65534 . ; chown 0 theirs");
        Programs.Result result = runAsUser("remove", tree.toString());
        assertThat(result.exitCode()).isOne();
        assertThat(result.output())
                .contains("'" + tree + "/theirs/f': Permission denied (13)")
                .contains("its owner or root can do it");
        assertThat(tree.resolve("his")).doesNotExist();
        assertThat(tree.resolve("theirs/f")).exists();
    }

    @Test
    void sumsUp() throws Exception {
        Path tree = Files.createDirectories(root.resolve("usage"));
        in(
                tree,
                "mkdir -p a/b c; head -c 10000 /dev/zero > a/b/f; ln a/b/f c/f; echo x > a/g; chown 7 a/g; ln -s"
                        + " none l");
        List<Map<String, Object>> rows = JsonLines.parse(succeeds("usage", "--json", "--depth", "2", tree.toString()));
        assertThat(rows)
                .extracting(row -> row.get("path"))
                .containsExactly(tree + "/a/b", tree + "/a", tree + "/c", tree.toString());
        assertThat(rows)
                .extracting(row -> row.get("bytes").toString())
                .containsExactly("5000", "5002", "5000", "10006");
        assertThat(rows.getLast().get("files").toString()).isEqualTo("3");
        assertThat(rows.getLast().get("online_bytes").toString()).isEqualTo("16384");
        assertThat(succeeds("usage", "--json", "--by", "owner", tree.toString()))
                .contains("{\"uid\":7,\"files\":1,");
    }

    /** What is kept of a tree, as one text. */
    private static String facts(Path tree) throws Exception {
        String script = Programs.resource("tree_facts.py", dir).toString();
        return Programs.succeed(SECONDS, List.of(Programs.python(), script, tree.toString()));
    }

    /** {@code count} directories with 100 small files each. */
    private static Path manyFiles(String name, int count) throws Exception {
        Path tree = Files.createDirectories(dir.resolve(name));
        for (int i = 0; i < count; i++) {
            Path directory = Files.createDirectory(tree.resolve("d" + i));
            for (int j = 0; j < 100; j++) {
                Files.writeString(directory.resolve("f" + j), (i + " " + j + " ").repeat(200));
            }
        }
        return tree;
    }

    @Test
    void keepsEverythingOnTheWayInAndOut() throws Exception {
        Path rich = Files.createDirectories(dir.resolve("rich"));
        in(rich, "exec '%s' '%s'".formatted(Programs.python(), Programs.resource("rich_tree.py", dir)));
        String wanted = facts(rich);
        Path in = Files.createDirectories(root.resolve("in"));
        assertThat(in(in, "ls rich 2>&1 || true")).contains("No such file");
        assertThat(succeeds("copy", "--verify", rich.toString(), in.toString())).contains("13 files copied");
        assertThat(facts(in.resolve("rich"))).isEqualTo(wanted);
        assertThat(succeeds("copy", rich.toString(), in.toString())).contains(" 0 files copied");
        Path within = Files.createDirectories(root.resolve("within"));
        succeeds("copy", "--verify", in.resolve("rich").toString(), within.toString());
        assertThat(facts(within.resolve("rich"))).isEqualTo(wanted);
        Path out = Files.createDirectories(dir.resolve("out"));
        succeeds("copy", "--verify", within.resolve("rich").toString(), out.toString());
        assertThat(facts(out.resolve("rich"))).isEqualTo(wanted);
    }

    @Test
    void theKernelSeesWhatIsReplaced() throws Exception {
        Path source = Files.createDirectories(dir.resolve("new/t"));
        Path there = Files.createDirectories(root.resolve("t"));
        Files.writeString(source.resolve("f"), "new and longer");
        Files.writeString(source.resolve("g"), "g");
        Files.writeString(there.resolve("f"), "old");
        String before = "exec 3< f; stat -c %s f; cat f; ls g 2> /dev/null || echo none\ncd /; ";
        String copy = String.join(" ", quoted("copy", source.toString(), root.toString())) + " > /dev/null\n";
        String after = "cd '" + there + "'; stat -c %s f; cat f g; cat <&3";
        assertThat(in(there, before + copy + after)).isEqualTo("3\noldnone\n14\nnew and longergold");
    }

    private static List<String> quoted(String... words) {
        return CommandJvm.command(words).stream().map(word -> "'" + word + "'").toList();
    }

    @Test
    void goesOnAfterAnInterruption() throws Exception {
        Path many = manyFiles("many", 200);
        Process copy = Programs.start(CommandJvm.command("copy", many.toString(), root.toString()));
        try {
            await().until(() -> Files.exists(root.resolve("many")) || !copy.isAlive());
            copy.destroy();
            assertThat(copy.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
        } finally {
            copy.destroyForcibly();
        }
        assertThat(copy.exitValue()).isEqualTo(143);
        List<Map<String, Object>> rows = JsonLines.parse(succeeds("copy", "--json", many.toString(), root.toString()));
        BigInteger copied = (BigInteger) rows.getFirst().get("files");
        BigInteger unchanged = (BigInteger) rows.getFirst().get("unchanged");
        assertThat(copied.add(unchanged)).isEqualTo(BigInteger.valueOf(20_000));
        assertThat(facts(root.resolve("many"))).isEqualTo(facts(many));
    }

    @Test
    void copiesForAUserWhatHeMay() throws Exception {
        Path source = Files.createDirectories(dir.resolve("users"));
        in(source, "echo a > open; echo b > closed; chmod 600 closed; cp open suid; chmod 4755 suid; ln -s open link");
        Path his = Files.createDirectories(root.resolve("his"));
        Programs.shell(10, "chown 65534:65534 '%s'".formatted(his));
        Programs.Result result = runAsUser("copy", source.toString(), his.toString());
        assertThat(result.exitCode()).isOne();
        assertThat(result.output())
                .contains("'" + source + "/closed': Permission denied (13)")
                .contains("3 files copied");
        assertThat(in(his.resolve("users"), "stat -c '%n %a %u' *"))
                .isEqualTo("link 777 65534\nopen 644 65534\nsuid 755 65534\n");
        Path theirs = Files.createDirectories(root.resolve("not-his"));
        assertThat(runAsUser("copy", source.toString(), theirs.toString()).exitCode())
                .isOne();
        assertThat(theirs).isEmptyDirectory();
        Path readOnly = Files.createDirectories(dir.resolve("read-only"));
        Programs.shell(10, "mount --bind '%s' '%s'; mount -o remount,bind,ro '%s'".formatted(his, readOnly, readOnly));
        try {
            assertThat(runAsUser("copy", source.toString(), readOnly.toString()).output())
                    .contains("Read-only file system");
            assertThat(runAsUser("remove", readOnly + "/users").output()).contains("Read-only file system");
        } finally {
            Programs.shell(10, "umount '%s'".formatted(readOnly));
        }
    }

    @Test
    void saysThatTheDeviceIsFullAndGoesOnLater() throws Exception {
        Path many = manyFiles("much", 20);
        Path filler = Files.createDirectories(root.resolve("filler"));
        in(filler, FullVolumeIT.FILL);
        Programs.Result result = run("copy", many.toString(), root.toString());
        assertThat(result.exitCode()).isOne();
        assertThat(result.output())
                .contains("No space left on device", "make room, then repeat")
                .hasLineCount(4);
        assertThat(run("remove", filler.toString()).exitCode()).isZero();
        succeeds("copy", "--verify", many.toString(), root.toString());
        assertThat(facts(root.resolve("much"))).isEqualTo(facts(many));
    }

    @Test
    void unpacksArchives() throws Exception {
        Path packed = Files.createDirectories(dir.resolve("packed/" + "long".repeat(50) + "/" + "name".repeat(40)));
        in(
                packed,
                "echo x > f; ln f g; ln -s f h; mkfifo p; setfattr -n user.a -v b f; chmod 700 f; touch -d '2001-02-03"
                        + " 04:05:06.789' f .");
        Path into = Files.createDirectories(root.resolve("unpacked"));
        for (String format : List.of("posix", "gnu")) {
            in(dir, "tar --format=%s --xattrs -cf %s.tar packed".formatted(format, format));
            succeeds(
                    "copy", "--verify", "--unpack", dir.resolve(format + ".tar").toString(), into.toString());
            assertThat(facts(into.resolve("packed"))).isEqualTo(facts(dir.resolve("packed")));
            assertThat(run("remove", into.resolve("packed").toString()).exitCode())
                    .isZero();
        }
        in(dir, "cat posix.tar | " + String.join(" ", quoted("copy", "-", into.toString())));
        assertThat(facts(into.resolve("packed"))).isEqualTo(facts(dir.resolve("packed")));
        in(dir, "tar -P --transform 's,^,../../,' -cf evil.tar posix.tar");
        assertThat(run("copy", "--unpack", dir.resolve("evil.tar").toString(), into.toString())
                        .output())
                .contains("leads out");
    }

    /** A user who has reached a limit gets no more, and can go on after removing files. */
    @Test
    void quotaRulesLimitWhatUsersHave() throws Exception {
        Path tree = Files.createDirectories(root.resolve("limited"));
        String rule = "2 1,L,- 4711,U,S 0,L,- D 4000 -";
        Programs.shell(10, "chmod 777 '%1$s'; head -c 5000 /dev/zero > '%1$s/a'; chown 4711 '%1$s/a'".formatted(tree));
        succeeds("quota-add", "-p", root.toString(), "-r", rule);
        succeeds("archive", "run", "--once", "-p", root.toString());
        try {
            await().atMost(SECONDS, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(writeAs4711(tree).output()).contains("quota exceeded"));

            Files.delete(tree.resolve("a"));
            // a first try may have come before the rule was noticed
            Files.deleteIfExists(tree.resolve("b"));
            succeeds("archive", "run", "--once", "-p", root.toString());
            await().atMost(30, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> assertThat(writeAs4711(tree).exitCode()).isZero());
        } finally {
            succeeds("quota-del", "-p", root.toString(), "-r", rule);
        }
    }

    private static Programs.Result writeAs4711(Path tree) throws Exception {
        return Programs.run(
                10,
                List.of(
                        "setpriv",
                        "--reuid",
                        "4711",
                        "--clear-groups",
                        "sh",
                        "-c",
                        "rm -f '" + tree + "/b'; head -c 100000 /dev/zero > '" + tree + "/b'"));
    }
}
