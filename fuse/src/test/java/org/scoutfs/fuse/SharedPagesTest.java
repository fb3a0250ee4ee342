package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.SimpleCredentials;

/**
 * One process writes into a page, another one stores into it through a mapping, and the write is slow: the file has
 * both.
 */
@Timeout(value = 30, unit = SECONDS)
@ParameterizedClass
@CsvSource({"DEVICE", "IO_URING"})
@Tag("slow")
class SharedPagesTest {
    private static final int O_WRONLY = 1;
    private static final int O_RDWR = 2;
    private static final int O_DIRECT = 0x4000;
    private static final int SEEK_HOLE = 4;

    @Parameter(0)
    Transport transport;

    private Mounted m;
    private Client storing;
    private Client writing;
    private long file;
    private long map;

    @BeforeEach
    void mount() throws Exception {
        m = new Mounted(FuseOptions.of("memory").withTransport(transport).withCalm(0));
        storing = m.client();
        writing = m.client();
        assertThat(storing.number("put", m.path("f"), "0123456789")).isEqualTo(10);
        file = Long.parseLong(storing.call("stat", m.path("f")).split(" ", -1)[0]);
        map = storing.number("mmap", storing.number("open", m.path("f"), O_RDWR), 4096, 3);
        assertThat(storing.number("peek", map, 0)).isEqualTo('0');
    }

    @AfterEach
    void unmount() throws Exception {
        try {
            assertThat(m.count("fuse_unexpected_failures")).isZero();
        } finally {
            m.close();
        }
    }

    @Test
    void aWriteAndAStoreBothStay() throws Exception {
        writeSlowly(writing.number("open", m.path("f"), O_RDWR));
        assertThat(contents()).isEqualTo("'0w2m456789'");
    }

    @Test
    void soDoAWriteOnlyOneAndAStore() throws Exception {
        writeSlowly(writing.number("open", m.path("f"), O_WRONLY));
        assertThat(contents()).isEqualTo("'0w2m456789'");
    }

    @Test
    void soDoOnePastTheCacheAndAStore() throws Exception {
        writeSlowly(writing.number("open", m.path("f"), O_RDWR | O_DIRECT));
        assertThat(contents()).isEqualTo("'0w2m456789'");
    }

    /** The store needs the page, which is gone: it comes when the write is over. */
    private void writeSlowly(long fd) throws Exception {
        Gates.Gate slow = m.vfs.gates.close("write", file);
        CompletableFuture<String> write = writing.later("pwrite", fd, 1, "w");
        await().until(() -> slow.waiting() == 1);
        CompletableFuture<String> store = storing.later("poke", map, 3, (int) 'm');
        await().until(() -> store.isDone() || m.mount.waits().size() == 2);
        slow.open();
        assertThat(write.get(5, SECONDS)).isEqualTo("1");
        assertThat(store.get(5, SECONDS)).isEqualTo("0");
    }

    private String contents() {
        assertThat(storing.number("msync", map)).isZero();
        return writing.call("get", m.path("f"));
    }

    /** The kernel may write back what was stored at any time, also between two looks at the file. */
    @Test
    void aHoleThatIsFilledWhileItIsLookedForIsNone() throws Exception {
        long fd = writing.number("open", m.path("f"), O_RDWR);
        assertThat(writing.number("ftruncate", fd, 4 * MemoryNode.CHUNK)).isZero();
        Gates.Gate found = m.vfs.gates.close("found", file);
        CompletableFuture<String> hole = writing.later("lseek", fd, 0, SEEK_HOLE);
        await().until(() -> found.waiting() == 1);
        OpenFile other = m.vfs.open(SimpleCredentials.root(), file, O_RDWR);
        m.vfs.write(other, MemoryNode.CHUNK, MemorySegment.ofArray(new byte[] {'x'}), false);
        m.vfs.release(other);
        found.open();
        assertThat(hole.get(5, SECONDS)).isEqualTo("" + 2 * MemoryNode.CHUNK);
    }

    @Test
    void whatIsStoredBehindTheEndNeverComesIntoTheFile() {
        long fd = writing.number("open", m.path("f"), O_RDWR);
        for (Runnable growth : new Runnable[] {
            () -> assertThat(writing.number("ftruncate", fd, 20)).isZero(),
            () -> assertThat(writing.number("pwrite", fd, 5000, "x")).isEqualTo(1),
            () -> assertThat(writing.number("fallocate", fd, 0, 0, 6000)).isZero(),
        }) {
            assertThat(writing.number("ftruncate", fd, 10)).isZero();
            assertThat(storing.number("poke", map, 15, (int) 'g')).isZero();
            growth.run();
            // A page that is written itself cannot go before the write is over.
            await().until(() -> storing.number("peek", map, 15) == 0);
            assertThat(storing.number("msync", map)).isZero();
            assertThat(writing.call("pread", fd, 9, 7)).doesNotContain("g");
        }
    }

    @Test
    void whatIsStoredOnceTheFileIsLongerStays() {
        long fd = writing.number("open", m.path("f"), O_RDWR);
        for (int i = 0; i < 50; i++) {
            assertThat(writing.number("ftruncate", fd, 10)).isZero();
            assertThat(storing.number("peek", map, 0)).isEqualTo('0');
            assertThat(writing.number("pwrite", fd, i % 2 == 0 ? 20 : 5000, "x"))
                    .isEqualTo(1);
            assertThat(storing.number("poke", map, 15, (int) 's')).isZero();
            assertThat(storing.number("msync", map)).isZero();
            assertThat(writing.call("pread", fd, 15, 1)).isEqualTo("'s'");
        }
    }
}
