package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.mount.Cluster.ROOT;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.ArchiveFiles.StageSource;
import org.scoutfs.vfs.Vfs;

class MetadataReserveTest {
    /** It has room for two mounts, and is full with three. */
    private static final long META_BYTES = 6L << 30;

    private static final byte[] MARK = Cluster.name(Marks.PLAIN + "roster.agent.1");
    private static final byte[] VALUE = {1};

    @Test
    void recallsAndRolesUseTheReserveAndNothingElseDoes() throws Exception {
        long seed = Seeds.next("MetadataReserveTest");
        byte[] contents = new byte[3 << 20];
        new Random(seed).nextBytes(contents);
        try (Cluster cluster = new Cluster(seed, 1, 2, META_BYTES)) {
            Cluster.Node node = cluster.member(0);
            cluster.mountAll(List.of(node));
            Vfs vfs = node.vfs();
            long ino = cluster.call(() -> Cluster.write(vfs, Vfs.ROOT_INO, "file", contents));
            OpenFile file = cluster.call(() -> vfs.open(ROOT, ino, Modes.O_RDWR));
            long version = cluster.call(() -> vfs.getVersions(ino).dataVersion());
            cluster.run(() -> vfs.archiveFiles().release(file, 0, contents.length, version));
            cluster.mountAll(List.of(cluster.client(), cluster.client()));

            cluster.run(() -> {
                vfs.syncfs();
                assertIsFull(() -> Cluster.write(vfs, Vfs.ROOT_INO, "other", VALUE));
                assertIsFull(() -> vfs.setxattr(ROOT, ino, MARK, VALUE, 0, false));
                assertIsFull(() -> vfs.setxattr(ROOT, Vfs.ROOT_INO, Cluster.name("user.a"), VALUE, 0, false));

                vfs.setxattr(ROOT, Vfs.ROOT_INO, MARK, VALUE, 0, false);
                vfs.setxattr(ROOT, Vfs.ROOT_INO, Cluster.name("scoutfs.hide.archive.catalog"), VALUE, 0, false);
                assertIsFull(() -> vfs.setxattr(ROOT, ino, request(1), new byte[0], 0, false));
                vfs.setxattr(ROOT, ino, request(IndexMark.AWAITED), new byte[0], 0, false);
                StageSource source = StageSource.of(MemorySegment.ofArray(contents));
                vfs.archiveFiles().stage(file, version, 0, contents.length, source);

                assertThat(vfs.getxattr(ROOT, Vfs.ROOT_INO, MARK)).isEqualTo(VALUE);
                assertThat(Cluster.read(vfs, file, contents.length)).isEqualTo(contents);
                assertIsFull(() -> vfs.write(file, contents.length, MemorySegment.ofArray(VALUE), false));
                vfs.syncfs();
            });
        }
    }

    private static byte[] request(long order) {
        return Cluster.name(new IndexMark(IndexMark.Kind.STAGE, 0, order).name());
    }

    private static void assertIsFull(ThrowingCallable change) {
        assertThatThrownBy(change)
                .isInstanceOfSatisfying(
                        FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
    }
}
