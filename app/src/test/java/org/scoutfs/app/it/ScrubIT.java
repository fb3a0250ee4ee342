package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.status.VolumeState;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;

/** {@code scoutfs scrub} beside a daemon that writes: it finds what is damaged on the devices, and nothing else. */
@Tag("slow")
class ScrubIT {
    private static final int BLOCK = 4096;

    @TempDir
    private static Path dir;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static TestVolume volume;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("umount");
        volume = TestVolume.create(dir, 23394);
        volume.mount("");
    }

    @AfterAll
    static void unmountAndCheck() throws Exception {
        if (volume != null) {
            try (TestVolume last = volume) {
                last.unmount();
                last.check();
            }
        }
    }

    private static InProcess.Result scrub(String... more) {
        String[] words = new String[more.length + 5];
        words[0] = "scrub";
        words[1] = "--state";
        words[2] = dir.resolve("state").toString();
        words[3] = "--restart";
        System.arraycopy(more, 0, words, 4, more.length);
        words[words.length - 1] = volume.mountPoint().toString();
        return InProcess.run(words);
    }

    /** Returns the offset of a byte in a block that stays in its place while no mount comes or goes. */
    static long offsetInListOfMounts(TestVolume of) throws Exception {
        try (Host host = Host.system();
                BlockDevice device = FileDevice.open(of.meta(), Access.READ_ONLY, Sharing.SHARED);
                MetaDevice meta = new MetaDevice(device, host, 1)) {
            return VolumeLayout.largeOffset(new SuperBlockFile(meta)
                            .read()
                            .mountedClients()
                            .ref()
                            .blkno())
                    + 5000;
        }
    }

    /** Turns the bits of a byte of a device that is in use. */
    static void flip(Path device, long offset) throws IOException {
        try (FileChannel file = FileChannel.open(device, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, offset);
            one.put(0, (byte) ~one.get(0)).rewind();
            file.write(one, offset);
            file.force(true);
        }
    }

    @Test
    void findsDamagedMetadataWhileProgramsWrite() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> write(stop));
        try {
            assertThat(scrub().out()).contains(": clean; ");
            long offset = offsetInListOfMounts(volume);
            flip(volume.meta(), offset);
            try {
                InProcess.Result found = scrub("--json");
                assertThat(found.exitCode()).isEqualTo(4);
                List<Map<String, Object>> rows = JsonLines.parse(found.out());
                assertThat(rows).hasSize(2);
                assertThat(rows.getFirst())
                        .containsExactly(Map.entry(
                                "problem",
                                "mounted_clients: btree block %1$d: metadata block %1$d: checksum does not match"
                                        .formatted(offset >> VolumeLayout.LARGE_BLOCK_SHIFT)));
                assertThat(rows.getLast()).containsEntry("clean", false);
            } finally {
                flip(volume.meta(), offset);
            }
            assertThat(scrub().exitCode()).isZero();
        } finally {
            stop.set(true);
            writer.get();
        }
        assertThat(VolumeState.read(volume.meta()).clients()).hasSize(1);
    }

    private static void write(AtomicBoolean stop) {
        Random random = new Random(1);
        try {
            while (!stop.get()) {
                Path path = volume.mountPoint().resolve("busy" + random.nextInt(100));
                try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                    file.write(ByteBuffer.allocate(random.nextInt(10_000)));
                    file.force(true);
                }
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Changed files are not compared, a damaged one is named and can be brought back. */
    @Test
    void findsOtherContentsThanThoseOfTheArchive() throws Exception {
        Path damaged = volume.mountPoint().resolve("damaged");
        Path changed = volume.mountPoint().resolve("changed");
        byte[] contents = new byte[5 * BLOCK + 100];
        new Random(7).nextBytes(contents);
        Files.write(damaged, contents);
        Files.write(changed, contents);
        String mnt = volume.mountPoint().toString();
        String store = dir.resolve("store").toString();
        assertThat(InProcess.run("archive", "store", "add", "-p", mnt, "store", store)
                        .exitCode())
                .isZero();
        ArchiveAgent.acceptOneCopy(mnt);
        assertThat(InProcess.run("archive", "run", "-p", mnt, "--once").exitCode())
                .isZero();
        assertThat(scrub("--data", store).out())
                .endsWith(": clean; %.2f KiB read\n".formatted(2 * contents.length / 1024.0));

        Files.write(changed, new byte[100]);
        String extent =
                InProcess.run("get-fiemap", "--json", damaged.toString()).out();
        long physical = ((Number) JsonLines.parse(extent).getFirst().get("physical")).longValue();
        // What the daemon has in memory it does not read again.
        volume.unmount();
        flip(volume.data(), physical + 2 * BLOCK);
        volume.mount("");

        InProcess.Result found = scrub("--data", store);
        assertThat(found.exitCode()).isEqualTo(4);
        assertThat(found.out())
                .contains(
                        "problem: /damaged: bytes 0 to " + (contents.length - 1) + " are not those that were archived")
                .doesNotContain("/changed");
        for (String command : List.of("release", "stage")) {
            InProcess.Result done = InProcess.run("archive", command, "-p", mnt, "--store", store, damaged.toString());
            assertThat(done.exitCode())
                    .as("%s: %s%s", command, done.out(), done.err())
                    .isZero();
        }
        assertThat(scrub("--data", store).exitCode()).isZero();
        assertThat(Files.readAllBytes(damaged)).isEqualTo(contents);
    }

    /** What an interrupted scrub has left: where it was, and what it had found. */
    @Test
    void goesOnWhereItWasInterrupted() throws Exception {
        String fsid = "%016x".formatted(VolumeState.read(volume.meta()).fsid());
        Path state = Files.createDirectory(dir.resolve("interrupted"));
        Files.writeString(
                state.resolve(fsid + ".running"),
                "began 1000\nended 0\nbytes 5000000000\nplace items 0f%s\nproblem of the first half\n"
                        .formatted("0".repeat(62)));
        String mnt = volume.mountPoint().toString();
        String[] words = {"scrub", "--json", "--every", "30d", "--state", state.toString(), mnt};

        InProcess.Result resumed = InProcess.run(words);

        assertThat(resumed.exitCode()).isEqualTo(4);
        List<Map<String, Object>> rows = JsonLines.parse(resumed.out());
        assertThat(rows.getFirst()).containsEntry("problem", "of the first half");
        assertThat(((Number) rows.getLast().get("began")).longValue()).isEqualTo(1000);
        assertThat(((Number) rows.getLast().get("read_bytes")).longValue()).isGreaterThan(5_000_000_000L);
        // It began long ago: the next one is due, and after that none for a month.
        assertThat(InProcess.run(words).out()).contains("\"clean\":true");
        assertThat(InProcess.run(words).out()).isEmpty();
    }

    @Test
    void saysWhatCannotBeScrubbed() {
        InProcess.Result elsewhere = InProcess.run("scrub", dir.toString());
        assertThat(elsewhere.exitCode()).isEqualTo(1);
        assertThat(elsewhere.err()).contains("no ScoutFS volume is mounted at '" + dir + "'");
        InProcess.Result noStore = scrub("--data", volume.mountPoint().toString());
        assertThat(noStore.exitCode()).isEqualTo(1);
        assertThat(noStore.err()).contains("is not an archive store");
    }
}
