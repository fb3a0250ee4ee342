package org.scoutfs.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.ArchiveMounts.Node;

/**
 * What a program has stored into a mapping and nobody has synced counts for everybody who looks at the file, on its
 * mount and on others.
 */
@Timeout(value = 60, unit = SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class MappedFilesTest {
    private static final int PAGE = 4096;
    private static final int O_CREAT_RDWR = 0x42;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;

    private ArchiveMounts mounts;
    private Client here;
    private Client there;

    @BeforeAll
    void mount() throws Exception {
        mounts = new ArchiveMounts(Transport.DEVICE);
        here = mounts.client();
        there = mounts.client();
    }

    @AfterAll
    void unmount() throws Exception {
        mounts.close();
    }

    /** An empty file of 64 pages, mapped here. */
    private long mapped(String name) {
        long fd = here.number("open", mounts.a.path(name), O_CREAT_RDWR, "0644");
        assertThat(here.number("ftruncate", fd, 64 * PAGE)).isZero();
        return here.number("mmap", fd, 64 * PAGE, 3);
    }

    private void store(long map, int page, char value) {
        assertThat(here.number("poke", map, page * PAGE + 7, (int) value)).isZero();
    }

    @Test
    void storedPagesAreData() {
        for (Node node : new Node[] {mounts.a, mounts.b}) {
            String name = "sparse-" + node.directory.getFileName();
            long map = mapped(name);
            Client client = node == mounts.a ? here : there;
            long fd = client.number("open", node.path(name), 0);
            store(map, 20, 'x');
            assertThat(client.number("lseek", fd, 0, SEEK_DATA)).isEqualTo(20 * PAGE);
            assertThat(client.number("lseek", fd, 20 * PAGE, SEEK_HOLE)).isEqualTo(21 * PAGE);
            store(map, 21, 'x');
            store(map, 40, 'x');
            assertThat(client.number("lseek", fd, 20 * PAGE, SEEK_HOLE)).isEqualTo(22 * PAGE);
            assertThat(client.number("lseek", fd, 22 * PAGE, SEEK_DATA)).isEqualTo(40 * PAGE);
            assertThat(client.number("lseek", fd, 41 * PAGE, SEEK_DATA)).isNegative();
            assertThat(client.number("lseek", fd, 0, SEEK_HOLE)).isZero();
        }
    }

    @Test
    void archiveAgentsSeeThem() throws Exception {
        long map = mapped("archived");
        long ino = Long.parseLong(here.call("stat", mounts.a.path("archived")).split(" ", -1)[0]);
        long before = mounts.a.archive().getAttrX(ino, 4, 0).dataVersion();
        store(map, 3, 'x');
        assertThat(mounts.a.archive().extents(ino, 0, 64 * PAGE, 10)).hasSize(1);
        store(map, 3, 'y');
        assertThat(mounts.a.archive().getAttrX(ino, 4, 0).dataVersion()).isGreaterThan(before + 1);
    }

    /**
     * Behind the end that the kernel knows there is only SIGBUS, without a question to anybody: so it is told before
     * what was read can make a program look there.
     */
    @Test
    void aReaderOfTheFileFindsWhatAnotherMountHasAdded() throws Exception {
        for (String how : new String[] {"pread", "peek"}) {
            long fd = here.number("open", mounts.a.path("grown-" + how), O_CREAT_RDWR, "0644");
            assertThat(here.number("pwrite", fd, 0, "short")).isEqualTo(5);
            long map = here.number("mmap", fd, 64 * PAGE, 3);
            assertThat(here.number("peek", map, 0)).isEqualTo('s');
            long other = there.number("open", mounts.b.path("grown-" + how), 2);
            assertThat(there.number("pwrite", other, 20 * PAGE, "longer")).isEqualTo(6);
            assertThat(there.number("pwrite", other, 0, "L")).isEqualTo(1);
            if (how.equals("pread")) {
                assertThat(here.call("pread", fd, 0, 1)).isEqualTo("'L'");
            } else {
                assertThat(here.number("peek", map, 0)).isEqualTo('L');
            }
            assertThat(here.number("peek", map, 20 * PAGE)).isEqualTo('l');
            assertThat(here.number("peek", map, 10 * PAGE)).isZero();
        }
    }

    @Test
    void aMappingMadeAfterTheWriteHasTheNewPart() throws Exception {
        long fd = here.number("open", mounts.a.path("told"), O_CREAT_RDWR, "0644");
        long other = there.number("open", mounts.b.path("told"), 2);
        assertThat(there.number("pwrite", other, 20 * PAGE, "longer")).isEqualTo(6);
        long map = here.number("mmap", fd, 64 * PAGE, 3);
        assertThat(here.number("peek", map, 20 * PAGE)).isEqualTo('l');
    }

    /** An embedding program writes past the kernel above. */
    @Test
    void writesOfAnEmbeddingProgramDoNotUndoThem() throws Exception {
        long map = mapped("embedded");
        store(map, 1, 'm');
        long ino = Long.parseLong(here.call("stat", mounts.a.path("embedded")).split(" ", -1)[0]);
        OpenFile file = mounts.a.open(ino);
        mounts.a.mount.vfs().write(file, PAGE + 8, MemorySegment.ofArray("w".getBytes(UTF_8)), false);
        assertThat(here.number("peek", map, PAGE + 8)).isEqualTo('w');
        store(map, 1, 'n');
        assertThat(here.number("msync", map)).isZero();
        byte[] found = new byte[2];
        mounts.a.mount.vfs().read(file, PAGE + 7, MemorySegment.ofArray(found));
        assertThat(found).containsExactly('n', 'w');
    }
}
