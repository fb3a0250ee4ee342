package org.scoutfs.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** Everything that a mount has made comes out of the metadata device, while the mount is there. */
class CommittedCatalogTest {
    private static final int PORT = 26310;
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final int BLOCK = 4096;

    private final Host host = Host.system();

    @AfterEach
    void close() {
        host.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static long create(Vfs vfs, String name) throws FsException {
        Vfs.Created created = vfs.create(ROOT, Vfs.ROOT_INO, bytes(name), 0644, Modes.O_RDWR);
        vfs.release(created.file());
        return created.attributes().ino();
    }

    private static void write(Vfs vfs, long ino, long firstBlock, int blocks) throws FsException {
        OpenFile file = vfs.open(ROOT, ino, Modes.O_RDWR);
        try {
            vfs.write(file, firstBlock * BLOCK, MemorySegment.ofArray(new byte[blocks * BLOCK]), false);
        } finally {
            vfs.release(file);
        }
    }

    /** Also of volumes whose inodes have no project id. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void givesAllKindsOfFilesWithTheirAttributes(int formatVersion) throws Exception {
        CatalogVolume volume = CatalogVolume.create(PORT + formatVersion, formatVersion);
        byte[] large = new byte[65535];
        new Random(7).nextBytes(large);
        try (Mount mount = volume.mount(host)) {
            Vfs vfs = mount.vfs();
            long file = create(vfs, "file");
            write(vfs, file, 0, 3);
            vfs.setxattr(ROOT, file, bytes("user.large"), large, 0, false);
            vfs.setxattr(ROOT, file, bytes("user.empty"), new byte[0], 0, false);
            vfs.setxattr(ROOT, file, bytes("scoutfs.hide.archive"), bytes("packs/1"), 0, false);
            vfs.setxattr(ROOT, file, bytes("scoutfs.totl.all.1.2.3"), bytes("17"), 0, false);
            long dir = vfs.mkdir(ROOT, Vfs.ROOT_INO, bytes("dir"), 0750).ino();
            vfs.link(ROOT, file, dir, bytes("second"));
            String target = "../" + "t".repeat(4000);
            vfs.symlink(ROOT, dir, bytes("link"), bytes(target));
            vfs.symlink(ROOT, dir, bytes("short"), bytes("x"));
            vfs.mknod(ROOT, dir, bytes("device"), Modes.S_IFBLK | 0600, 3 << 20 | 9);
            vfs.mknod(ROOT, dir, bytes("fifo"), Modes.S_IFIFO | 0600, 0);
            vfs.mknod(ROOT, dir, bytes("socket"), Modes.S_IFSOCK | 0600, 0);
            vfs.setattr(ROOT, file, AttributeChanges.NONE.withOwner(1000, 2000));
            vfs.syncfs();

            CatalogView view = CatalogVolume.read(host, volume.meta());
            assertThat(view.tree()).isEqualTo(CatalogView.treeOf(vfs)).hasSize(9);
            assertThat(view.inode(view.find("dir", "link")).target()).isEqualTo(bytes(target));
            assertThat(view.inode(file).xattrs())
                    .anyMatch(xattr -> Arrays.equals(xattr.value(), large))
                    .hasSize(4);
            assertThat(view.superBlock().fsid()).isEqualTo(mount.fsid());
            assertThat(view.quotaRules()).isEmpty();
        }
    }

    @Test
    void saysWhereFilesHaveHoles() throws Exception {
        CatalogVolume volume = CatalogVolume.create(PORT, 2);
        try (Mount mount = volume.mount(host)) {
            Vfs vfs = mount.vfs();
            long empty = create(vfs, "empty");
            long whole = create(vfs, "whole");
            write(vfs, whole, 0, 5);
            long hollow = create(vfs, "hollow");
            vfs.setattr(ROOT, hollow, AttributeChanges.NONE.withSize(10L * BLOCK));
            long sparse = create(vfs, "sparse");
            write(vfs, sparse, 2, 3);
            write(vfs, sparse, 7, 1);
            write(vfs, sparse, 1L << 30, 1);
            long reserved = create(vfs, "reserved");
            write(vfs, reserved, 0, 2);
            OpenFile file = vfs.open(ROOT, reserved, Modes.O_RDWR);
            vfs.fallocate(file, 0, 0, 8L * BLOCK);
            vfs.fallocate(file, 1, 0, 20L * BLOCK);
            vfs.release(file);
            vfs.syncfs();
            List<CatalogInode.Run> runs =
                    List.of(new CatalogInode.Run(2, 3), new CatalogInode.Run(7, 1), new CatalogInode.Run(1L << 30, 1));
            CatalogView view = CatalogVolume.read(host, volume.meta());
            assertThat(view.inode(empty).runs()).isNull();
            assertThat(view.inode(whole).runs()).isNull();
            assertThat(view.inode(hollow).runs()).isEmpty();
            assertThat(view.inode(sparse).runs()).isEqualTo(runs);
            assertThat(view.inode(reserved).runs()).containsExactly(new CatalogInode.Run(0, 2));

            // What is in an archive is no hole.
            Attributes found = vfs.getattr(sparse);
            file = vfs.open(ROOT, sparse, Modes.O_RDWR);
            vfs.archiveFiles().release(file, 3L * BLOCK, 10L * BLOCK, found.dataVersion());
            vfs.release(file);
            vfs.syncfs();
            view = CatalogVolume.read(host, volume.meta());
            assertThat(view.inode(sparse).item().offlineBlocks()).isEqualTo(3);
            assertThat(view.inode(sparse).runs()).isEqualTo(runs);
        }
    }

    @Test
    void givesQuotaRulesWithEveryRead() throws Exception {
        CatalogVolume volume = CatalogVolume.create(PORT, 2);
        try (Mount mount = volume.mount(host);
                CommittedCatalog catalog = new CommittedCatalog(host, volume.meta())) {
            QuotaRule.Name one = new QuotaRule.Name(1, QuotaRule.SOURCE_LITERAL, 0);
            QuotaRule first = new QuotaRule(1, List.of(one, one, one), QuotaRule.OP_INODE, 10, 0);
            QuotaRule second = new QuotaRule(2, List.of(one, one, one), QuotaRule.OP_DATA, 1L << 40, 0);
            mount.vfs().archiveQueries().addQuotaRule(ROOT, first);
            mount.vfs().archiveQueries().addQuotaRule(ROOT, second);
            mount.vfs().syncfs();
            long seq = catalog.read(0, new CatalogView()).seq();
            CatalogView view = new CatalogView();
            catalog.read(seq, view);
            MemorySegment rules = MemorySegment.ofArray(view.quotaRules());
            assertThat(rules.byteSize()).isEqualTo(2 * QuotaRule.SIZE);
            assertThat(List.of(QuotaRule.read(rules, 0), QuotaRule.read(rules, QuotaRule.SIZE)))
                    .containsExactlyInAnyOrder(first, second);
        }
    }

    /**
     * A directory over many leaves, from which most entries were removed again, of which few runs can be remembered.
     */
    @Test
    @Tag("slow")
    void givesLargeDirectoriesInParts() throws Exception {
        long seed = Seeds.next("CommittedCatalogTest.givesLargeDirectoriesInParts");
        Random random = new Random(seed);
        CatalogVolume volume = CatalogVolume.create(PORT, 2);
        try (Mount mount = volume.mount(host);
                CommittedCatalog few = new CommittedCatalog(host, volume.meta(), 1 << 20, 100, 1000, 3)) {
            Vfs vfs = mount.vfs();
            long dir = vfs.mkdir(ROOT, Vfs.ROOT_INO, bytes("large"), 0755).ino();
            long file = create(vfs, "file");
            int names = 40 * CatalogEntries.POSITIONS;
            for (int i = 0; i < names; i++) {
                vfs.link(ROOT, file, dir, bytes("name" + i));
            }
            vfs.syncfs();
            CatalogView view = CatalogVolume.read(host, volume.meta());
            assertThat(view.inode(dir).runs()).containsExactly(new CatalogInode.Run(0, 41));
            assertThat(view.entries(dir)).hasSize(names);
            long seq = few.read(0, view).seq();

            for (int i = 0; i < names; i++) {
                if (i / CatalogEntries.POSITIONS % 4 != 1 || random.nextInt(20) != 0) {
                    vfs.unlink(ROOT, dir, bytes("name" + i));
                }
            }
            vfs.syncfs();
            assertThat(CatalogVolume.tree(host, volume.meta())).isEqualTo(CatalogView.treeOf(vfs));
            few.read(seq, view);
            assertThat(view.inode(dir).runs()).hasSizeBetween(1, 3);
            assertThat(view.tree()).isEqualTo(CatalogView.treeOf(vfs));
        }
    }

    @Test
    void givesOnlyWhatHasChanged() throws Exception {
        CatalogVolume volume = CatalogVolume.create(PORT, 2);
        try (Mount mount = volume.mount(host);
                CommittedCatalog catalog = new CommittedCatalog(host, volume.meta())) {
            Vfs vfs = mount.vfs();
            long dir = vfs.mkdir(ROOT, Vfs.ROOT_INO, bytes("dir"), 0755).ino();
            for (int i = 0; i < 1000; i++) {
                vfs.mknod(ROOT, dir, bytes("file" + i), Modes.S_IFREG | 0644, 0);
            }
            vfs.syncfs();
            CatalogView view = new CatalogView();
            CommittedCatalog.Progress progress = catalog.read(0, view);
            assertThat(progress.complete()).isTrue();
            assertThat(view.received()).isGreaterThan(1000);

            vfs.setattr(ROOT, view.find("dir", "file500"), AttributeChanges.NONE.withMode(0600));
            vfs.syncfs();
            long before = view.received();
            progress = catalog.read(progress.seq(), view);
            assertThat(view.tree()).isEqualTo(CatalogView.treeOf(vfs));
            // the file, and the volume's two
            assertThat(view.received() - before).isEqualTo(3);

            // The volume was set back to an older state since the seq was read.
            CatalogView all = new CatalogView();
            catalog.read(progress.seq() + (1L << 40), all);
            assertThat(all.tree()).isEqualTo(view.tree());
        }
    }
}
