package org.scoutfs.fuse.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.MemoryVfs;
import org.scoutfs.host.Host;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** Bytes that the kernel wrote back too early wait in order, and everybody who has to see them waits for them. */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeferredWritebackTest {
    private final Semaphore leader = new Semaphore(0);
    private final List<String> written = Collections.synchronizedList(new ArrayList<>());
    private volatile boolean forced;
    private volatile boolean broken;

    private final MemoryVfs vfs = new MemoryVfs(false) {
        @Override
        public int writeMapped(OpenFile file, long offset, MemorySegment src) throws FsException {
            leader.acquireUninterruptibly();
            if (broken) {
                throw new IllegalStateException("a defect");
            }
            if (forced) {
                throw new FsException(Errno.ENOLINK, "forced down");
            }
            written.add(file.ino() + "@" + offset);
            return (int) src.byteSize();
        }
    };
    private final Host host = Host.system();
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private final Host watched = host.watchedBy((thread, failure) -> failures.add(failure), "late");
    private final DeferredWriteback late = new DeferredWriteback(vfs, host.clock(), watched.threads());

    private long first;
    private long second;

    @BeforeEach
    void files() throws FsException {
        first = take("first", 0);
        second = take("second", 0);
    }

    @AfterEach
    void close() {
        host.close();
    }

    private long take(String name, long offset) throws FsException {
        Vfs.Created created =
                vfs.create(SimpleCredentials.root(), Vfs.ROOT_INO, name.getBytes(StandardCharsets.US_ASCII), 0644, 2);
        late.take(new Handle(created.file(), false, false, null), offset, MemorySegment.ofArray(new byte[10]));
        late.take(new Handle(created.file(), false, false, null), offset + 10, MemorySegment.ofArray(new byte[10]));
        return created.attributes().ino();
    }

    @Test
    void areWrittenInTheOrderOfEachFile() throws Exception {
        assertThat(late.isEmpty()).isFalse();
        assertThat(late.has(first)).isTrue();
        late.await(second + 1, -1);
        CompletableFuture<Boolean> both = CompletableFuture.supplyAsync(() -> {
            late.awaitWritten(first, second);
            return true;
        });
        leader.release(3);
        await().until(() -> written.size() == 3);
        assertThat(both).isNotDone();
        leader.release();
        assertThat(both.get(20, TimeUnit.SECONDS)).isTrue();
        assertThat(written.stream().filter(store -> store.startsWith(first + "@")))
                .containsExactly(first + "@0", first + "@10");
        assertThat(written.stream().filter(store -> store.startsWith(second + "@")))
                .containsExactly(second + "@0", second + "@10");
        assertThat(late.isEmpty()).isTrue();
    }

    @Test
    void aSyncSaysThatSomethingIsLost() throws Exception {
        forced = true;
        leader.release(4);
        late.awaitWritten(0, -1);
        assertThat(late.isEmpty()).isFalse();
        assertThatThrownBy(() -> late.checkLost(first))
                .isInstanceOfSatisfying(
                        FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO));
        late.checkLost(first);
        assertThatThrownBy(() -> late.checkLost(second)).isInstanceOf(FsException.class);
        assertThat(late.isEmpty()).isTrue();
    }

    /** Revocations wait for it, and with them other mounts. */
    @Test
    void aThreadThatHasFailedIsNotWaitedFor() throws Exception {
        broken = true;
        leader.release(2);
        late.awaitWritten(0, -1);
        assertThat(failures.take()).hasMessage("a defect");
        assertThat(failures.take()).hasMessage("a defect");
        assertThat(late.hasRoom()).isTrue();
        assertThatThrownBy(() -> late.checkLost(first)).isInstanceOf(FsException.class);
    }
}
