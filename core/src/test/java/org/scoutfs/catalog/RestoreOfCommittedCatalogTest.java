package org.scoutfs.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.check.VolumeCheck;
import org.scoutfs.device.Access;
import org.scoutfs.device.Seeds;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.SimpleCredentials;

/**
 * The way back from a volume that was lost: what was read from its device while it was in use becomes another volume.
 */
@Tag("slow")
class RestoreOfCommittedCatalogTest {
    private static final int PORT = 27_432;

    private final long seed = Seeds.next("RestoreOfCommittedCatalogTest");

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aVolumeComesBackFromItsDevice(int formatVersion) throws Exception {
        try (Host host = Host.system()) {
            CatalogVolume old = CatalogVolume.create(PORT + formatVersion, formatVersion);
            CommittedSource source;
            MountedCatalog expected;
            long nextIno;
            try (Mount mount = old.mount(host)) {
                new RandomFiles(mount.vfs(), new Random(seed), formatVersion).make(1000);
                mount.vfs().syncfs();
                source = CommittedSource.of(host, old.meta().open(Access.READ_ONLY));
                expected = MountedCatalog.of(mount.vfs().fileSystem(), 0);
                nextIno = CatalogVolume.read(host, old.meta().open(Access.READ_ONLY))
                        .superBlock()
                        .nextIno();
            }
            CatalogVolume volume = CatalogVolume.create(PORT + formatVersion, formatVersion);
            try (Mount mount = volume.mount(host, "quorum_slot_nr=0,exclusive")) {
                VolumeRestore.Result result = new VolumeRestore(
                                mount.vfs().fileSystem(),
                                source,
                                (ino, inode) -> new VolumeRestore.Contents.Version(
                                        inode.item().size(),
                                        inode.item().dataVersion(),
                                        inode.item().mtime()),
                                (inodes, all) -> {})
                        .run();
                assertThat(result.inodes()).isEqualTo(expected.inodes.size());
                assertThat(result.leftOut()).isZero();
                assertThat(MountedCatalog.of(mount.vfs().fileSystem(), 0).lines())
                        .isEqualTo(expected.lines());
                byte[] name = "new".getBytes(StandardCharsets.UTF_8);
                assertThat(mount.vfs()
                                .mkdir(SimpleCredentials.root(), 1, name, 0700)
                                .ino())
                        .isGreaterThanOrEqualTo(nextIno);
            }
            assertThat(VolumeCheck.run(
                                    host,
                                    volume.meta().open(Access.READ_ONLY),
                                    volume.data().open(Access.READ_ONLY))
                            .problems())
                    .isEmpty();
        }
    }
}
