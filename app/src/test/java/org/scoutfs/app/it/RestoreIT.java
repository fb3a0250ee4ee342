package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.s3.S3Server;
import org.scoutfs.archive.past.WrittenStates;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.format.InodeItem;

/** Volumes that are lost with both devices, and made anew from nothing but their store. */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RestoreIT {
    private static final int PORT = 23960;
    private static final long SECONDS = 120;

    @TempDir
    private Path dir;

    private Map<String, String> environment = Map.of();

    @BeforeAll
    static void programs() {
        Programs.require("umount", "truncate", "getfattr", "setfacl", "find", "sha256sum");
    }

    @Test
    void fromADirectory() throws Exception {
        loseAndRestore(dir.resolve("store").toString());
    }

    @Test
    void fromPacks() throws Exception {
        loseAndRestore(dir.resolve("store").toString(), "--packed");
    }

    @Test
    void fromABucket() throws Exception {
        try (S3Server server = S3Server.start(Files.createDirectories(dir.resolve("s3")))) {
            Path _ = server.makeBucket("tape");
            environment = server.environment();
            loseAndRestore("s3://tape/volumes/one");
        }
    }

    @Test
    void pathKeepsNewerFiles() throws Exception {
        String store = dir.resolve("store").toString();
        try (TestVolume volume = TestVolume.create(Files.createDirectories(dir.resolve("first")), PORT)) {
            volume.mount("");
            Path mount = volume.mountPoint();
            Path report = Files.createDirectory(mount.resolve("report"));
            Files.writeString(report.resolve("figures"), "figures");
            Files.writeString(report.resolve("text"), "draft");
            scoutfs("archive", "store", "add", "-p", mount.toString(), "store", store);
            scoutfs("archive", "run", "-p", mount.toString(), "--once");
            Files.delete(report.resolve("figures"));
            Files.writeString(report.resolve("text"), "the work of today");
            List<String> restore = List.of("archive", "undelete", report.toString(), "--at", "now");
            List<String> rollBack = List.of("archive", "rollback", report.toString(), "--to", "now");

            InProcess.Result kept = run(restore, "--json");
            assertThat(kept.exitCode()).isEqualTo(3);
            assertThat(kept.out()).contains("/report/text\",\"result\":\"kept\"");
            assertThat(report.resolve("figures")).hasContent("figures");

            Files.move(Path.of(store, "objects"), dir.resolve("away"));
            assertThat(run(rollBack).exitCode()).isEqualTo(1);
            assertThat(report.resolve("text")).hasContent("the work of today");

            Files.move(dir.resolve("away"), Path.of(store, "objects"));
            assertThat(run(rollBack).exitCode()).isZero();
            assertThat(report.resolve("text")).hasContent("draft");
            assertThat(run(restore).exitCode()).isZero();
            assertThat(report.toFile().list()).containsExactlyInAnyOrder("figures", "text");
            volume.unmount();
            volume.check();
        }
    }

    @Test
    void livingVolumeKeepsItsStoreOrGetsItBack() throws Exception {
        String store = dir.resolve("store").toString();
        try (TestVolume volume = TestVolume.create(Files.createDirectories(dir.resolve("first")), PORT)) {
            volume.mount("");
            Path mount = volume.mountPoint();
            List<String> target = List.of("-p", mount.toString(), "--store", store);
            Files.writeString(mount.resolve("file"), "precious");
            scoutfs("archive", "store", "add", "-p", mount.toString(), "store", store);
            ArchiveAgent.acceptOneCopy(mount);
            scoutfs("archive", "run", "-p", mount.toString(), "--once");
            succeed("release", target, mount + "/file");

            InProcess.Result refused = tryRestore(store, "second");
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.err()).contains("is mounted at " + mount, "--drill");
            assertThat(Programs.succeed(10, List.of("find", dir + "/second/meta.img", "-printf", "%b")))
                    .isEqualTo("0");

            volume.unmount();
            assertThat(tryRestore(store, "second").exitCode()).isZero();
            volume.mount("");
            try (ArchiveStore opened = ArchiveStore.open(Path.of(store), 1);
                    ObjectStorage.Held _ = opened.tryLock()) {
                assertThat(run(accept(mount, store)).exitCode()).isEqualTo(1);
            }
            assertThat(scoutfs(accept(mount, store).toArray(String[]::new)))
                    .contains("copy them within keep-past", "--at @");
            Files.writeString(mount.resolve("later"), "later");
            scoutfs("archive", "run", "-p", mount.toString(), "--once");
            succeed("stage", target, mount + "/file");
            assertThat(mount.resolve("file")).hasContent("precious");
            assertThat(succeed("ls", List.of("--deleted"), mount.toString())).doesNotContain("/file", "/later");
            assertThat(succeed("ls", List.of("--store", store), "/")).contains("  archived      later");
            volume.unmount();
        }
    }

    @Test
    void storeThatCannotBeWrittenFillsANewOne() throws Exception {
        Path old = dir.resolve("old");
        WrittenStates states = new WrittenStates(old);
        WrittenStates.Node file = states.create("/file", "precious");
        file.archive(states.stores.getFirst());
        file.item.setFlags(InodeItem.FLAG_RETENTION);
        states.link("/link", file);
        states.create("/thesis", "not archived");
        Files.delete(TestStores.path(
                states.stores.getFirst(), states.create("/lost", "lost").archive(states.stores.getFirst())));
        states.publish();

        List<String> contents = List.of("find", old.toString(), "-printf", "%p %C@\n");
        String before = Programs.succeed(10, contents);
        InProcess.Result drill = tryRestore(old.toString(), "drill", "--drill", "--stage");
        assertThat(drill.exitCode()).as(drill.err()).isEqualTo(3);
        assertThat(drill.out()).contains("empty '/thesis'", "the stores lack 1");
        assertThat(Programs.succeed(10, contents)).isEqualTo(before);

        // each write begins there, also one of root
        Files.delete(old.resolve("tmp"));
        Files.createFile(old.resolve("tmp"));
        InProcess.Result restored = tryRestore(old.toString(), "second");
        assertThat(restored.exitCode()).as(restored.err()).isEqualTo(3);
        assertThat(restored.err()).contains("can only stage from " + old, "archive store add");

        try (TestVolume volume = TestVolume.existing(dir.resolve("second"))) {
            volume.mount("");
            Path mount = volume.mountPoint();
            Files.delete(mount.resolve("lost"));
            scoutfs("archive", "store", "add", "-p", mount.toString(), "new", dir + "/new");
            scoutfs("archive", "run", "-p", mount.toString(), "--once");
            Path back = Files.createDirectory(mount.resolve("back"));
            succeed("undelete", List.of("--store", dir + "/new", "/", "--into", back.toString()));
            assertThat(back.resolve("link")).hasContent("precious");
            assertThatThrownBy(() -> Files.delete(back.resolve("file"))).hasMessageContaining("not permitted");

            Files.delete(old.resolve("tmp"));
            Files.createDirectory(old.resolve("tmp"));
            scoutfs(accept(mount, old.toString()).toArray(String[]::new));
            volume.unmount();
            volume.check();
        }
        try (TestVolume volume = TestVolume.existing(dir.resolve("drill"))) {
            volume.mount("");
            assertThat(run(accept(volume.mountPoint(), old.toString())).err()).contains("has not owned");
            volume.unmount();
        }
    }

    private static List<String> accept(Path mount, String store) {
        return List.of("archive", "store", "accept", "-p", mount.toString(), store);
    }

    private String succeed(String command, List<String> target, String... more)
            throws IOException, InterruptedException {
        return scoutfs(Stream.of(List.of("archive", command), target, List.of(more))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    private InProcess.Result tryRestore(String store, String name, String... more)
            throws IOException, InterruptedException {
        return run(restoreWords(store, dir.resolve(name), PORT + 1, more));
    }

    private static InProcess.Result run(List<String> words, String... more) {
        return InProcess.run(Stream.concat(words.stream(), Stream.of(more)).toArray(String[]::new));
    }

    private String tree(String what, Path place) throws IOException, InterruptedException {
        Path script = Programs.resource("tree.sh", dir);
        return Programs.succeed(SECONDS, List.of("bash", script.toString(), what, place.toString()));
    }

    private String scoutfs(String... words) throws IOException, InterruptedException {
        List<String> command = ArchiveAgent.command(environment);
        command.addAll(List.of(words));
        return Programs.succeed(SECONDS, command);
    }

    private void loseAndRestore(String store, String... layout) throws Exception {
        String latest;
        try (TestVolume volume = TestVolume.create(Files.createDirectories(dir.resolve("first")), PORT)) {
            volume.mount("");
            Path mount = volume.mountPoint();
            List<String> words =
                    new ArrayList<>(List.of("archive", "store", "add", "-p", mount.toString(), "store", store));
            words.addAll(List.of(layout));
            scoutfs(words.toArray(String[]::new));
            ArchiveAgent.acceptOneCopy(mount);
            try (ArchiveAgent agent = agent(mount, store)) {
                tree("make", mount);
                agent.succeed(SECONDS, "run", "--once");
                String earlier = tree("show", mount);
                String then = "@" + System.currentTimeMillis() / 1000;
                // states are told apart by seconds
                Programs.shell(
                        SECONDS,
                        "sleep 2; cd '%s' && rm -r a/b/f1* && mv a/b 'with space' && echo more >> big && mkdir new"
                                .formatted(mount));
                agent.succeed(SECONDS, "run", "--once");
                latest = tree("show", mount);
                assertThat(latest).isNotEqualTo(earlier);
                // beside the volume that has the store
                restore(store, dir.resolve("drill"), PORT + 2, "--drill", "--at", then);
                compare(dir.resolve("drill"), store, earlier);
                bringBack(store, then, Files.createDirectories(mount.resolve("back")));
                bringBack(store, then, Files.createDirectories(dir.resolve("elsewhere")));
            }
            volume.unmount();
        }
        assertThat(restore(store, dir.resolve("second"), PORT + 1, "--stage"))
                .contains("0 files are empty", "the restore has left none empty", "; the stores lack 0");
        compare(dir.resolve("second"), store, latest);
        undeleteFromBeforeTheRestore(dir.resolve("second"));
    }

    private void undeleteFromBeforeTheRestore(Path directory) throws Exception {
        try (TestVolume volume = TestVolume.existing(directory)) {
            volume.mount("");
            Path mount = volume.mountPoint();
            Path gone = mount.resolve("a/b/f1");
            scoutfs("archive", "run", "-p", mount.toString(), "--once");
            assertThat(scoutfs("archive", "ls", "--deleted", mount.toString()))
                    .contains(gone + "\n")
                    .doesNotContain(mount + "/big\n");
            scoutfs("archive", "undelete", gone.toString());
            assertThat(gone).hasContent("file 1");
            volume.unmount();
        }
    }

    private ArchiveAgent agent(Path mount, String store) {
        return new ArchiveAgent(mount, store, dir.resolve("agent.log"), environment);
    }

    private String restore(String store, Path directory, int port, String... more)
            throws IOException, InterruptedException {
        return scoutfs(restoreWords(store, directory, port, more).toArray(String[]::new));
    }

    private static List<String> restoreWords(String store, Path directory, int port, String... more)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Path meta = directory.resolve("meta.img");
        Path data = directory.resolve("data.img");
        Programs.shell(10, "truncate -s 64G '%s' '%s'".formatted(meta, data));
        List<String> words =
                new ArrayList<>(List.of("archive", "restore", "--store", store, "-Q", "0,127.0.0.1," + port));
        words.addAll(List.of(more));
        words.addAll(List.of(meta.toString(), data.toString()));
        return words;
    }

    private void compare(Path directory, String store, String expected) throws Exception {
        try (TestVolume volume = TestVolume.existing(directory)) {
            volume.check();
            volume.mount("");
            try (ArchiveAgent agent = agent(volume.mountPoint(), store)) {
                agent.start();
                assertThat(tree("show", volume.mountPoint())).isEqualTo(expected);
                agent.kill();
            }
            volume.unmount();
            volume.check();
        }
    }

    /** What was removed or changed since, from an earlier state. */
    private void bringBack(String store, String then, Path into) throws Exception {
        for (String path : List.of("/a", "big")) {
            assertThat(scoutfs("archive", "undelete", "--store", store, "--at", then, path, "--into", into.toString()))
                    .contains("\nrestored '" + into);
        }
        assertThat(into.resolve("a/b/f1")).hasContent("file 1");
        assertThat(Files.getAttribute(into.resolve("a/b/f1"), "unix:uid")).isEqualTo(1000);
        assertThat(Files.readSymbolicLink(into.resolve("a/symlink"))).isEqualTo(Path.of("../big"));
        assertThat(Files.mismatch(into.resolve("big"), into.resolve("a/link"))).isEqualTo(-1);
        assertThat(Programs.succeed(
                        SECONDS,
                        List.of("getfattr", "--absolute-names", "--only-values", "-n", "user.note", into + "/a/link")))
                .isEqualTo("two words");
    }
}
