package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.host.TestHost;
import org.scoutfs.host.WallTime;
import org.scoutfs.testing.Needs;

/** GNU tar and sha256sum read what was written, by the commands that the label gives. */
class PlainTarTest {
    private final TestHost host = TestHost.create(1);
    private final Bench bench = Bench.blank(host);

    @TempDir
    Path outer;

    private Path into;

    private record Ran(int status, String output) {}

    @BeforeEach
    void label() throws IOException {
        Needs.programs("tar", "sha256sum", "find", "awk");
        into = Files.createDirectories(outer.resolve("a/b"));
        bench.label();
    }

    @AfterEach
    void remove() throws Exception {
        host.close();
        if (into != null) {
            // Java cannot name all that is there.
            succeed("cd ../.. && rm -rf a");
        }
    }

    private Ran run(String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script).directory(into.toFile());
        builder.environment().put("LC_ALL", "C");
        builder.environment().put("TAPE", outer.resolve("tape").toString());
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        return new Ran(process.waitFor(), output);
    }

    private String succeed(String script) throws Exception {
        Ran ran = run(script);
        assertThat(ran.status()).as(ran.output()).isZero();
        return ran.output();
    }

    private String command(String start) throws IOException {
        return Files.readAllLines(into.resolve("scoutfs/LABEL")).stream()
                .filter(line -> line.startsWith("  " + start))
                .findFirst()
                .orElseThrow();
    }

    private void extract() throws Exception {
        for (int file = 0; file < bench.tape.filemarks(); file++) {
            Files.write(outer.resolve("tape"), bench.tape.tapeFile(file));
            assertThat(succeed(file == 0 ? "tar -xf \"$TAPE\"" : command("tar")))
                    .isEmpty();
        }

        assertThat(bench.scan()).map(TapeFile::tarFile).isEqualTo(bench.confirmed);
    }

    private void assertSumsPass() throws Exception {
        assertThat(succeed(command("find scoutfs"))).endsWith("All files that have a sum are right.\n");
    }

    @Test
    void extractsPathsOfAnyBytesAndNothingOutside() throws Exception {
        List<String> plain = List.of(
                "a b/c",
                "new\nline",
                "back\\slash",
                "return\r",
                "in\rside",
                "\377\376\200",
                "\303\244",
                "-rf",
                "*?[%41",
                "scoutfs/LABEL",
                "catalog/x",
                "x".repeat(94),
                "y".repeat(91) + "/..z",
                ("z".repeat(255) + "/").repeat(15) + "deep");
        List<String> others = List.of(
                "../up",
                "../../../up",
                "a/../../../up",
                outer + "/absolute",
                "",
                ".",
                "a//b",
                "dir/",
                "nul\0x",
                "n".repeat(256),
                "long/".repeat(20_000) + "x");
        List<MadeFile> files = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (List<String> paths : List.of(plain, others)) {
            for (String path : paths) {
                files.add(MadeFile.of(files.size(), path, files.size() * 256));
                expected.add(plain.contains(path) ? "files/" + path : "inodes/" + (files.size() - 1) + ".7");
            }
        }
        files.add(new MadeFile(SourceFile.ofCatalog("x", 1, MadeFile.TIME), new byte[] {1}));
        expected.add("catalog/x");
        bench.write(files);
        extract();
        assertSumsPass();
        assertThat(succeed("find . -path ./scoutfs -prune -o ! -type d -printf '%P\\0'")
                        .split("\0"))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(succeed("cd ../..; find . -path ./a/b -prune -o -type f -print"))
                .isEqualTo("./tape\n");
        bench.assertHas(files);
    }

    @Test
    void keepsOwnersModesAndTimes() throws Exception {
        WallTime early = new WallTime(-86_401, 250_000_000);
        SourceFile odd =
                new SourceFile(SourceFile.Kind.USER, BytePath.of("odd"), -1, -1, 0, -2, 3_000_000, 04751, early, early);
        bench.write(List.of(MadeFile.of(1, "usual", 10), new MadeFile(odd, new byte[0])));
        extract();
        assertThat(succeed("tar -tv --utc --full-time --numeric-owner -f \"$TAPE\" files | tr -s ' '"))
                .contains("-rw-r----- 1234/5678 10 2023-11-14 22:13:20.123456789 files/usual")
                .contains("-rwsr-x--x 4294967294/3000000 0 ");
        assertSumsPass();
        assertThat(succeed("stat -c %.2Y files/odd")).isEqualTo("-86400.75\n");
    }

    @Test
    void joinsPiecesAndRestoresHoles() throws Exception {
        List<MadeFile> files = List.of(
                MadeFile.of(1, "d/large", 100_001),
                MadeFile.of(2, "exact", 32 << 10),
                MadeFile.of(3, "holes", 150_000)
                        .withHole(0, 9000)
                        .withHole(20_000, 90_000)
                        .withHole(120_000, 150_000),
                MadeFile.of(4, "empty", 50_000).withHole(0, 50_000),
                MadeFile.of(5, "tail", 50_001).withHole(0, 50_000));
        bench.write(files);
        extract();
        assertSumsPass();
        for (MadeFile file : files) {
            assertThat(into.resolve("files/" + file.file.path())).hasBinaryContent(file.bytes);
        }
        assertThat(succeed("ls pieces/2.7/files/exact")).isEqualTo("00000000\n00000001.last\n");
        assertThat(succeed("stat -c '%a %Y' files/exact")).isEqualTo("640 1700000000\n");
        bench.assertHas(files);
    }

    private static MadeFile version(long inode, long version, String path, int size) {
        byte[] bytes = new byte[size];
        new Random(100 * inode + version).nextBytes(bytes);
        return new MadeFile(
                new SourceFile(
                        SourceFile.Kind.USER,
                        BytePath.of(path),
                        inode,
                        version,
                        size,
                        0,
                        0,
                        0600,
                        MadeFile.TIME,
                        MadeFile.TIME),
                bytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesTheLatestVersionInAnyOrder(boolean backwards) throws Exception {
        bench.write(List.of(
                version(1, 9, "shrinks", 40_000),
                version(2, 9, "grows", 100),
                version(3, 9, "large", 50_000),
                version(4, 9, "new\nline", 100),
                version(5, 9, "replaced", 100),
                version(6, 9, "fails", 100)));
        List<MadeFile> latest = List.of(
                version(1, 10, "shrinks", 100),
                version(2, 10, "grows", 40_000),
                version(3, 10, "large", 40_000),
                version(4, 10, "new\nline", 100),
                version(7, 1, "replaced", 100),
                version(6, 9, "fails", 100));
        bench.write(latest.subList(0, 5));
        MadeFile changing = version(6, 10, "fails", 100);
        changing.changed = true;
        bench.write(List.of(changing));

        int archives = bench.tape.filemarks() - 1;
        for (int step = 0; step <= archives; step++) {
            Files.write(outer.resolve("tape"), bench.tape.tapeFile(backwards && step > 0 ? archives + 1 - step : step));
            succeed(step == 0 ? "tar -xf \"$TAPE\"" : command("tar"));
        }

        assertSumsPass();
        for (MadeFile file : latest) {
            assertThat(into.resolve("files/" + file.file.path().latin1())).hasBinaryContent(file.bytes);
        }
        succeed("echo >> pieces/3.10/files/large/00000001");
        assertThat(run(command("find scoutfs")).output().lines().filter(line -> line.contains(": FAILED")))
                .containsExactly("files/large: FAILED");
    }

    @Test
    void aNameThatWasAFileAndADirectoryGivesBoth() throws Exception {
        List<MadeFile> files = List.of(
                version(1, 1, "a", 100),
                version(2, 1, "a/in", 40_000),
                version(3, 1, "b/in", 100),
                version(4, 1, "b", 100));
        bench.write(files);

        extract();

        assertSumsPass();
        List<String> names = List.of("a.~file~", "a/in", "b/in", "b.~file~");
        for (int i = 0; i < names.size(); i++) {
            assertThat(into.resolve("files/" + names.get(i))).hasBinaryContent(files.get(i).bytes);
        }
    }

    @Test
    void aTerabyteOfHolesCostsNothing() throws Exception {
        long size = 1L << 40;
        Contents lastPartOnly = new Contents() {
            @Override
            public int read(long offset, MemorySegment into) {
                return (int) into.fill((byte) 'x').byteSize();
            }

            @Override
            public void checkUnchanged() {}

            @Override
            public long nextData(long offset) {
                return Math.max(offset, size - 1);
            }

            @Override
            public boolean wantsPlainSum() {
                return false;
            }
        };
        try (Appender appender = bench.append(Bench.TINY)) {
            appender.add(new Transfer(MadeFile.described(1, "sparse", size), lastPartOnly));
            appender.confirm();
        }
        assertThat(bench.tape.usedBytes()).isLessThan(30_000);
        extract();
        assertSumsPass();
        assertThat(succeed("stat -c %s files/sparse; tail -c 2 files/sparse")).isEqualTo(size + "\nxx");
    }

    @Test
    void aVoidMemberDoesNotPassAndHarmsNoOther() throws Exception {
        List<MadeFile> files = new ArrayList<>();
        for (String name : List.of("before", "changed", "shrunk", "failed", "pieces", "after")) {
            files.add(MadeFile.of(files.size(), name, name.equals("pieces") ? 40_000 : 9000));
        }
        files.get(1).changed = true;
        files.get(2).endsAt = 5000;
        files.get(3).failsAt = 0;
        files.get(4).failsAt = 39_000;
        bench.write(files);
        extract();
        Ran check = run(command("find scoutfs"));
        assertThat(check.status()).isNotZero();
        assertThat(check.output().lines().filter(line -> line.contains(": FAILED")))
                .containsExactlyInAnyOrder(
                        "files/changed: FAILED",
                        "files/shrunk: FAILED",
                        "files/failed: FAILED",
                        "files/pieces: FAILED open or read");
        assertThat(into.resolve("files/failed")).hasBinaryContent(new byte[9000]);
        assertThat(bench.confirmed.stream().flatMap(tarFile -> tarFile.members().stream()))
                .filteredOn(Member::isVoid)
                .map(Member::voidReason)
                .containsExactly(
                        "it has changed",
                        "shrunk has shrunk: it ends at byte 5000 instead of 9000",
                        "Input/output error",
                        "Input/output error");
        bench.assertHas(List.of(files.getFirst(), files.getLast()));
    }
}
