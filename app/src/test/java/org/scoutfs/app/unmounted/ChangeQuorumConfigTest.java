package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.format.QuorumBlockEvent.BEGIN;
import static org.scoutfs.format.QuorumBlockEvent.ELECT;
import static org.scoutfs.format.QuorumBlockEvent.END;
import static org.scoutfs.format.QuorumBlockEvent.FENCE;
import static org.scoutfs.format.QuorumBlockEvent.STOP;
import static org.scoutfs.format.QuorumBlockEvent.TERM;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.print.VolumePrinter;
import org.scoutfs.app.status.VolumeState;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.Host;
import org.scoutfs.mount.GoldenVolume;
import org.scoutfs.quorum.EarlierLeaders;

@Tag("slow")
class ChangeQuorumConfigTest {
    private static final int PORT = 24810;
    private static final long RID = 0x1234_5678_9abc_de00L;
    private static final String MUST_BE_UNMOUNTED =
            "The filesystem must be fully recovered and cleanly unmounted to change the quorum config\n"
                    + "change-quorum-config: 'scoutfs status META-DEVICE' shows who has it. Unmount it there; if that"
                    + " mount has crashed, mount the volume once, which recovers it, and unmount it\n"
                    + "scoutfs: change-quorum-config failed: Device or resource busy (16)\n";

    @TempDir
    private Path dir;

    private static InProcess.Result change(Path meta, String... slots) {
        String[] words = new String[3 + 2 * slots.length];
        words[0] = "change-quorum-config";
        words[1] = "-F";
        words[2] = meta.toString();
        for (int i = 0; i < slots.length; i++) {
            words[3 + 2 * i] = "-Q";
            words[4 + 2 * i] = slots[i];
        }
        return InProcess.run(words);
    }

    @Test
    void replacesAllSlotsAndMountsUseThem() throws Exception {
        Images images = Images.create(dir, PORT);
        images.mounted(mount -> Images.write(mount, "/before", 5000));
        SuperBlock before = Images.superBlock(images.meta());

        InProcess.Result result =
                change(images.meta(), "3,127.0.0.1," + (PORT + 1), "7,10.0.0.7,5000", "9,10.0.0.9,5000");

        assertThat(result.err()).isEmpty();
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).isEqualTo("""
            Successfully changed quorum config for scoutfs filesystem:
              meta device path:       %s
              fsid:                   %x
              uuid:                   %s
              quorum config version:  2
              quorum slots:           3: 127.0.0.1:%d
                                      7: 10.0.0.7:5000
                                      9: 10.0.0.9:5000
            """.formatted(images.meta(), before.fsid(), before.uuid(), PORT + 1));
        SuperBlock after = Images.superBlock(images.meta());
        assertThat(after.header().seq()).isEqualTo(1);
        assertThat(after.fsRoot()).isEqualTo(before.fsRoot());
        assertThat(change(images.meta(), "3,127.0.0.1," + (PORT + 1)).exitCode())
                .isZero();
        assertThat(Images.superBlock(images.meta()).quorumConfig().version()).isEqualTo(3);
        images.mounted(3, mount -> {
            assertThat(Images.files(mount).stat("/before").size()).isEqualTo(5000);
            Images.write(mount, "/after", 5000);
        });
        images.check();
    }

    @Test
    void volumeWithIpv6SlotsSaysSoUntilItHasIpv4Ones() throws Exception {
        Images images = Images.create(dir, PORT + 9);
        for (Path path : List.of(images.meta(), images.data())) {
            SuperBlock block = Images.superBlock(path);
            block.setQuorumConfig(block.quorumConfig().withSlot(0, new InetAddr(InetAddr.FAMILY_IPV6, PORT + 9, 0)));
            try (BlockDevice device = UnmountedDevices.open("some", path, Access.READ_WRITE)) {
                UnmountedDevices.writeSuper(device, block);
            }
        }
        String meta = images.meta().toString();

        assertThatThrownBy(() -> images.mounted(mount -> {})).hasMessageContaining("IPv6 addresses");
        for (InProcess.Result result :
                List.of(InProcess.run("check", meta, images.data().toString()), InProcess.run("status", meta))) {
            assertThat(result.out() + result.err()).contains("IPv6 addresses", "scoutfs change-quorum-config");
        }
        assertThat(InProcess.run("check", meta, images.data().toString()).exitCode())
                .isZero();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (BlockDevice device = Images.open(images.meta())) {
            VolumePrinter.print(device, printed, true);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("IPv6 addresses");

        assertThat(change(images.meta(), "0,127.0.0.1," + (PORT + 9)).exitCode())
                .isZero();
        images.mounted(mount -> Images.write(mount, "/after", 5000));
        images.check();
    }

    @Test
    void worksOnTheVolumeOfTheReference() throws Exception {
        GoldenVolume.unpack(dir);
        Images images = new Images(dir.resolve("meta.img"), dir.resolve("data.img"));

        assertThat(change(images.meta(), "0,127.0.0.1," + (PORT + 2)).exitCode())
                .isZero();

        int rows = GoldenVolume.manifest().size();
        images.mounted(mount -> {
            int[] found = {0};
            Images.files(mount).walk("/", (path, attributes) -> found[0]++);
            assertThat(found[0]).isGreaterThan(rows / 2);
            Images.write(mount, "/after", 5000);
        });
        images.check();
    }

    @Test
    void refusesAVolumeThatIsMounted() throws Exception {
        Images images = Images.create(dir, PORT + 3);

        images.mounted(mount -> {
            InProcess.Result result = change(images.meta(), "0,127.0.0.1,1");
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err())
                    .startsWith(
                            "failed to open meta device '%s': Device or resource busy (16)\n".formatted(images.meta()))
                    .contains("\nchange-quorum-config: it is mounted, or another program uses it")
                    .endsWith("\nscoutfs: change-quorum-config failed: Device or resource busy (16)\n");
        });
    }

    @Test
    void refusesAVolumeWhoseMountNeverLeft() throws Exception {
        Images images = Images.create(dir, PORT + 4);
        images.mounted(mount -> {
            Images.write(mount, "/file", 5000);
            mount.forceUnmount();
        });
        SuperBlock before = Images.superBlock(images.meta());
        assertThat(before.mountedClients().isEmpty()).isFalse();

        InProcess.Result both = change(images.meta(), "1,127.0.0.1,1");
        assertThat(both.exitCode()).isEqualTo(1);
        assertThat(both.out()).isEmpty();
        assertThat(both.err())
                .matches("meta superblock mounted clients btree is not empty.\n"
                        + "mount in quorum slot 0 could still be running.\n"
                        + "  begin: write_nr \\d+ timestamp \\d+\\.\\d{9}\n"
                        + "    end: write_nr 0 timestamp 0\\.000000000\n"
                        + MUST_BE_UNMOUNTED.replace("(", "\\(").replace(")", "\\)"));

        assertThat(changeWithLost(images, "0").err()).isEqualTo(both.err());

        endQuorum(images, before.fsid());
        assertThat(change(images.meta(), "1,127.0.0.1,1").err())
                .isEqualTo("meta superblock mounted clients btree is not empty.\n" + MUST_BE_UNMOUNTED);
        assertThat(Images.superBlock(images.meta()).toString()).isEqualTo(before.toString());
    }

    /** Slot 0 is of this host; the others have addresses that are reserved for documentation. */
    private Images threeSlots(int port) throws Exception {
        Images images = Images.create(dir, port);
        assertThat(change(images.meta(), "0,127.0.0.1," + port, "1,203.0.113.1,1", "2,203.0.113.2,1")
                        .exitCode())
                .isZero();
        return images;
    }

    private static void record(Images images, int slot, long term, QuorumBlockEvent... events) throws Exception {
        long fsid = Images.superBlock(images.meta()).fsid();
        try (Host host = Host.system();
                BlockDevice meta = Images.open(images.meta());
                MetaDevice device = new MetaDevice(meta, host, 1)) {
            QuorumBlockFile file = new QuorumBlockFile(device, fsid);
            for (QuorumBlockEvent event : events) {
                file.write(slot, file.read(slot).withEvent(event, RID + slot, term, Timespec.ZERO));
            }
        }
    }

    private static InProcess.Result check(Images images) {
        return InProcess.run("check", images.meta().toString(), images.data().toString());
    }

    private static InProcess.Result changeWithLost(Images images, String slot) {
        return InProcess.run(
                "change-quorum-config",
                "-F",
                "--lost-slot",
                slot,
                "-Q",
                "1,203.0.113.1,1",
                images.meta().toString());
    }

    @Test
    void fencedLeaderDoesNotCountAndIsNotFencedAgainAtTheNewAddress() throws Exception {
        Images images = threeSlots(PORT + 8);
        record(images, 1, 1, BEGIN, ELECT, FENCE);
        record(images, 2, 2, BEGIN, ELECT);
        assertThat(check(images).err()).contains("slot 1 could still be running", "slot 2 could still be running");
        record(images, 2, 2, FENCE, STOP, END);

        assertThat(check(images).exitCode()).isZero();
        assertThat(InProcess.run(
                                "repair",
                                images.meta().toString(),
                                images.data().toString())
                        .exitCode())
                .isZero();
        assertThat(InProcess.run("status", "--long", images.meta().toString()).out())
                .contains("no leader", "fenced")
                .doesNotContain("leads");

        // Without slot 2 no FENCE event says that the leader of slot 1 was fenced.
        String first = "0,127.0.0.1," + (PORT + 8);
        assertThat(change(images.meta(), first, "1,127.0.0.2," + (PORT + 8), "3,127.0.0.3," + (PORT + 8))
                        .exitCode())
                .isZero();
        VolumeState state = VolumeState.read(images.meta());
        assertThat(EarlierLeaders.suspects(state.slots(), state.config(), 9, 1)).isEmpty();
        assertThat(check(images).exitCode()).isZero();
        assertThat(change(images.meta(), first).exitCode()).isZero();
        images.mounted(mount -> Images.write(mount, "/after", 5000));
    }

    @Test
    void memberOfAnotherHostThatNeverEndedCountsUntilItIsDeclaredLost() throws Exception {
        Images images = threeSlots(PORT + 5);
        record(images, 1, 1, BEGIN, TERM);
        record(images, 2, 2, BEGIN, ELECT, FENCE, STOP, END);

        assertThat(change(images.meta(), "1,127.0.0.1,1").err())
                .startsWith("mount in quorum slot 1 could still be running.\n")
                .contains("slot 1 at 203.0.113.1:1 is dead or waits", "change-quorum-config --lost-slot 1");
        assertThat(InProcess.run("status", "--long", images.meta().toString()).out())
                .contains("slot 1 is not mounted");
        assertThat(changeWithLost(images, "2").exitCode()).isEqualTo(1);
        for (String absent : List.of("-1", "3", "15")) {
            assertThat(changeWithLost(images, absent).exitCode()).isEqualTo(64);
        }

        assertThat(changeWithLost(images, "1").exitCode()).isZero();
        assertThat(check(images).exitCode()).isZero();
    }

    @Test
    void memberOfThisHostCountsWhileItsProcessLives() throws Exception {
        Images images = threeSlots(PORT + 9);
        record(images, 0, 1, BEGIN);
        // as a container has it: through another node
        try (BlockDevice other = Images.open(Images.file(dir, "node", 1 << 20))) {
            assertThat(other.markAlive(RID)).isTrue();
            assertThat(check(images).err()).contains("slot 0 could still be running");
        }
        assertThat(check(images).exitCode()).isZero();
    }

    /** What the mount in slot 0 would have written had it left. */
    private static void endQuorum(Images images, long fsid) throws Exception {
        try (Host host = Host.system();
                BlockDevice meta = Images.open(images.meta());
                MetaDevice device = new MetaDevice(meta, host, 1)) {
            QuorumBlockFile file = new QuorumBlockFile(device, fsid);
            file.write(0, file.read(0).withEvent(QuorumBlockEvent.END, 1, 1, Timespec.ZERO));
        }
    }

    @Test
    void refusesWhatIsNoMetadataDevice() throws Exception {
        Images images = Images.create(dir, PORT + 6);

        InProcess.Result data = change(images.data(), "1,127.0.0.1,1");
        assertThat(data.err()).contains("is a data device").endsWith("failed: Invalid argument (22)\n");
        Path nothing = Images.file(dir, "nothing", 1 << 20);
        InProcess.Result empty = change(nothing, "1,127.0.0.1,1");
        assertThat(empty.exitCode()).isEqualTo(1);
        assertThat(empty.err()).startsWith("failed to read meta super block: Invalid argument (22): ");
        assertThat(change(dir.resolve("absent"), "1,127.0.0.1,1").err())
                .startsWith(
                        "failed to open meta device '" + dir.resolve("absent") + "': No such file or directory (2)\n");
    }

    @Test
    void wrongCallsAreUsageErrors() throws Exception {
        Images images = Images.create(dir, PORT + 7);
        String meta = images.meta().toString();

        assertThat(InProcess.run("change-quorum-config", meta, "-Q", "0,127.0.0.1,1")
                        .exitCode())
                .isEqualTo(64);
        assertThat(InProcess.run("change-quorum-config", meta, "-F").exitCode()).isEqualTo(64);
        assertThat(change(images.meta(), "15,127.0.0.1,1").exitCode()).isEqualTo(64);
        assertThat(change(images.meta(), "1,127.0.0.1,1", "1,127.0.0.2,1").err())
                .startsWith("change-quorum-config: Quorum slot 1 already specified before slot '1,127.0.0.2,1'\n");
    }
}
