package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.iscsi.TgtLibrary;

/** Two copies in a library of tgt. Both devices, both warm places and a cartridge are lost, and all comes back. */
@Tag("system")
class TapeDrillIT {
    private static final int PORT = 23976;
    private static final long SECONDS = 600;
    private static final long SEED = 43;

    private static final String LISTING = """
        cd '%s' && find tree -printf '%%p %%y %%m %%U %%T@ %%l\\n' | sort | od -c
        find tree -type f -print0 | sort -z | xargs -0 sha256sum | od -c
        """;

    @TempDir
    private Path dir;

    private Map<String, String> environment = Map.of();

    @Test
    void theCartridgesAloneGiveTheVolumeBack() throws Exception {
        TgtLibrary tgt = new TgtLibrary(Files.createDirectory(dir.resolve("library")), 6, 10);
        environment = Map.of("JAVA_TOOL_OPTIONS", tgt.javaOptions());
        try {
            String listing = archiveAndLose(tgt.barcodes());
            restoreAndCompare(listing, tgt.barcodes().get(1));
        } finally {
            tgt.end();
        }
    }

    private String archiveAndLose(List<String> barcodes) throws Exception {
        Path lost = Files.createDirectory(dir.resolve("lost"));
        String first = lost.resolve("first").toString();
        String second = lost.resolve("second").toString();
        String listing;
        try (TestCluster cluster = TestCluster.create(lost, PORT, 1, 2, "");
                ArchiveAgent drives = agent(cluster.mountPoint(0), first)) {
            Path mount = cluster.mountPoint(0);
            makeStore(mount, first, barcodes.subList(0, 3));
            makeStore(mount, second, barcodes.subList(3, 6));
            makeTree(Files.createDirectory(mount.resolve("tree")));
            listing = Programs.shell(SECONDS, LISTING.formatted(mount));
            drives.succeed(SECONDS, "run", "--once");
            scoutfs("archive", "verify", "--store", first, "--cartridges");
            drives.archiveAndReleaseAll(SECONDS);

            Programs.Result alone = drives.run(SECONDS, "stage", "--store", second, mount + "/tree/d/small");
            assertThat(alone.output()).contains("come when an agent of this volume runs");
            assertThat(alone.exitCode()).isOne();

            drives.start("--catalog-interval", "1h");
            readOnAnotherHost(cluster.mountPoint(1));
            String copy = Files.createDirectory(dir.resolve("copy")).toString();
            scoutfs("archive", "undelete", "--store", first, "/tree/large", "--into", copy);
            assertThat(Path.of(copy, "large")).hasBinaryContent(large());
            // it has the end of the large file, and the latest state of this store
            scoutfs("tape", "export", "--store", first, barcodes.get(1));
            drives.stop();
        }
        Programs.succeed(SECONDS, List.of("rm", "-rf", "--one-file-system", lost.toString()));
        return listing;
    }

    private void makeStore(Path mount, String store, List<String> barcodes) throws Exception {
        String name = Path.of(store).getFileName().toString();
        scoutfs("archive", "store", "add", "-p", mount.toString(), name, store, "--tape");
        ArchiveAgent.acceptOneCopy(mount);
        // so that a small file has pieces
        ObjectStorage storage = new DirectoryStorage(Path.of(store), 1);
        TapeSettings made = TapeSettings.read(storage);
        Limits limits = new Limits(4 << 20, 4 << 20, 8 << 20, 64 << 20, 8);
        new TapeSettings(made.host(), made.library(), limits, made.waitSeconds(), made.blockBytes(), Set.of())
                .write(storage);
        scoutfs("tape", "label", "--store", store, barcodes.get(0), barcodes.get(1), barcodes.get(2));
    }

    private static byte[] large() {
        byte[] bytes = new byte[(13 << 20) + 5];
        new Random(SEED).nextBytes(bytes);
        return bytes;
    }

    private static void makeTree(Path tree) throws Exception {
        Files.write(tree.resolve("large"), large());
        Programs.shell(SECONDS, """
            set -e; cd '%s'; mkdir d
            echo small > d/small; echo other > d/other; : > empty; ln -s d/small link; ln d/other hard
            echo a > 'with blank'; echo b > "$(printf 'new\\nline')"; echo c > "$(printf 'not\\377utf8')"; echo d > ./-dash
            truncate -s 40M sparse; echo end >> sparse
            chown 1234 d/other; chmod 640 d/other; sync -f .
            """.formatted(tree));
    }

    private void readOnAnotherHost(Path mount) throws Exception {
        List<String> words = new ArrayList<>(List.of("unshare", "--uts", "sh", "-c"));
        words.addAll(List.of("echo elsewhere > /proc/sys/kernel/hostname && exec \"$@\"", "sh"));
        words.addAll(ArchiveAgent.command(Map.of()));
        words.addAll(List.of("archive", "run", "-p", mount.toString()));
        Process agent = Programs.start(words);
        CompletableFuture<String> output = Programs.output(agent);
        try {
            assertThat(Programs.succeed(SECONDS, List.of("cat", mount + "/tree/d/other")))
                    .isEqualTo("other\n");
        } finally {
            agent.toHandle().destroy();
        }
        assertThat(output.get(SECONDS, TimeUnit.SECONDS)).contains("this agent only stages");
    }

    private void restoreAndCompare(String listing, String lostCartridge) throws Exception {
        String first = dir.resolve("first").toString();
        String second = dir.resolve("second").toString();
        try (TestVolume volume = TestVolume.existing(Files.createDirectory(dir.resolve("new")));
                ArchiveAgent drives = agent(volume.mountPoint(), first)) {
            String meta = volume.meta().toString();
            String data = volume.data().toString();
            Programs.succeed(SECONDS, List.of("truncate", "-s", "64G", meta, data));
            assertThat(scoutfs("archive", "restore", "--store", first, "--store", second, "--from-tape", meta, data))
                    .contains("not seen: " + lostCartridge, "0 files are empty");

            // one of the two has an outdated catalog
            restoreLargeFile(first, second);
            restoreLargeFile(second, first);

            volume.mount("");
            drives.start("--catalog-interval", "1h");
            assertThat(Programs.shell(SECONDS, LISTING.formatted(volume.mountPoint())))
                    .as(drives.log())
                    .isEqualTo(listing);
            assertThat(scoutfs("tape", "rebuild", "--store", first, "--store", second))
                    .contains("stays as it is");
            drives.stop();

            Files.writeString(volume.mountPoint().resolve("later"), "later");
            Programs.succeed(SECONDS, List.of("sync", "-f", volume.mountPoint().toString()));
            assertThat(drives.succeed(SECONDS, "run", "--once")).contains("archived 2 files");
            volume.unmount();
            volume.check();
        }
    }

    private void restoreLargeFile(String one, String other) throws Exception {
        String copy = Files.createTempDirectory(dir, "without-agent").toString();
        scoutfs("archive", "undelete", "--store", one, "--store", other, "/tree/large", "--into", copy);
        assertThat(Path.of(copy, "large")).hasBinaryContent(large());
    }

    private ArchiveAgent agent(Path mount, String store) {
        return new ArchiveAgent(mount, store, dir.resolve("agent.log"), environment);
    }

    private String scoutfs(String... words) throws Exception {
        List<String> command = ArchiveAgent.command(environment);
        command.addAll(List.of(words));
        String output = Programs.succeed(SECONDS, command);
        System.out.println(String.join(" ", words) + "\n" + output);
        return output;
    }
}
