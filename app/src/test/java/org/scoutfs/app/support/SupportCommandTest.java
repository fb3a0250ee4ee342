package org.scoutfs.app.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;

/** Directories of files stand for mounts. */
class SupportCommandTest {
    private static final String IDENT = "f.012345.r.fedcba";

    @TempDir
    private Path dir;

    private Path mount() throws IOException {
        Path directory = Files.createDirectories(dir.resolve("run").resolve(IDENT));
        Files.writeString(directory.resolve("fsid"), "0123456789abcdef\n");
        Files.writeString(directory.resolve("rid"), "fedcba9876543210\n");
        Files.writeString(directory.resolve("mountpoint"), "/mnt/big customer\n");
        Files.writeString(directory.resolve("server"), "10.1.2.3:42000\n");
        Files.writeString(directory.resolve("options"), "https://me:hunter2@customer.example/\n");
        Files.writeString(directory.resolve("log"), "client connected to 10.1.2.3:42000, password=hunter2\n");
        Files.writeString(directory.resolve("file_lock_list"), "paths of users");
        return directory;
    }

    private InProcess.Result support(Path file, String... more) {
        List<String> words = new ArrayList<>(
                List.of("support", "--mounts", dir.resolve("run").toString(), "-o", file.toString()));
        words.addAll(List.of(more));
        return InProcess.run(words.toArray(String[]::new));
    }

    /** As any tar finds it. */
    private Path unpacked(Path file) throws Exception {
        Path to = Files.createDirectory(dir.resolve(file.getFileName() + ".d"));
        assertThat(new ProcessBuilder("tar", "-xzf", file.toString(), "-C", to.toString(), "--strip-components=1")
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
        return to;
    }

    @Test
    void hasFiguresAndLogsButNoPasswordsAndReplacesNothing() throws Exception {
        mount();
        Path file = dir.resolve("report.tar.gz");
        InProcess.Result result = support(file);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("taken      versions", "wrote " + file);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        Path found = unpacked(file);
        assertThat(Files.readString(found.resolve("mounts/" + IDENT + "/log")))
                .isEqualTo("client connected to 10.1.2.3:42000, password=(taken out)\n");
        assertThat(found.resolve("mounts/" + IDENT + "/options")).hasContent("https://taken-out@customer.example/");
        assertThat(found.resolve("mounts/" + IDENT + "/file_lock_list")).doesNotExist();
        assertThat(found.resolve("host/versions.txt")).content().contains("scoutfs ", "Java ");
        assertThat(found.resolve("status.txt")).content().contains("/mnt/big customer", "exit code ");
        assertThat(found.resolve("report.txt")).content().contains("not taken  process of " + IDENT);

        long size = Files.size(file);
        InProcess.Result again = support(file);
        assertThat(again.exitCode()).isEqualTo(1);
        assertThat(again.err()).contains("exists: name another file with -o");
        assertThat(Files.size(file)).isEqualTo(size);
    }

    @Test
    void sameNameHasTheSameOtherWord() throws Exception {
        mount();
        Path one = dir.resolve("one.tar.gz");
        Path two = dir.resolve("two.tar.gz");
        assertThat(support(one, "--obscure=word").exitCode()).isZero();
        assertThat(support(two, "--obscure=word").exitCode()).isZero();

        Path found = unpacked(one);
        String server = Files.readString(found.resolve("mounts/" + IDENT + "/server"));
        assertThat(server).matches("ip-[0-9a-f]{8}:42000\n");
        assertThat(Files.readString(found.resolve("mounts/" + IDENT + "/log"))).contains(server.strip());
        assertThat(Files.readString(found.resolve("mounts/" + IDENT + "/mountpoint")))
                .matches("/mnt/name-[0-9a-f]{8}\n");
        assertThat(unpacked(two).resolve("mounts/" + IDENT + "/server")).hasContent(server.strip());
        String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        try (Stream<Path> files = Files.walk(found)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String text = new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.ISO_8859_1);
                assertThat(text).as(file.toString()).doesNotContain("customer", "10.1.2.3");
                assertThat(text).as(file.toString()).doesNotContainPattern("(?<![\\w-])" + host + "(?![\\w-])");
            }
        }
    }

    /** A pipe that nobody writes to stands for a daemon that hangs. */
    @Test
    @Timeout(120)
    @Tag("slow")
    void mountThatHangsCostsItsOwnPart() throws Exception {
        Path directory = mount();
        Files.delete(directory.resolve("server"));
        assertThat(new ProcessBuilder("mkfifo", directory.resolve("server").toString())
                        .start()
                        .waitFor())
                .isZero();
        Path file = dir.resolve("report.tar.gz");
        assertThat(support(file).exitCode()).isZero();
        assertThat(unpacked(file).resolve("host/versions.txt")).isRegularFile();
    }

    @Test
    void settingsAreNamedAndThoseThatCanBeSecretHaveNoValue() {
        assertThat(HostParts.settings("""
            # IPMI password is x
            SCOUTFS_FENCED_DELAY=1
            SCOUTFS_FENCED_RUN=/usr/libexec/scoutfs-fenced/fence-ssh
            SCOUTFS_FENCED_RUN_ARGS="-P hunter2"
            export IPMI=hunter2
            hunter2
            """)).isEqualTo("""
                SCOUTFS_FENCED_DELAY=1
                SCOUTFS_FENCED_RUN=/usr/libexec/scoutfs-fenced/fence-ssh
                SCOUTFS_FENCED_RUN_ARGS=(taken out)
                export IPMI=(taken out)
                (taken out)
                """);
    }
}
