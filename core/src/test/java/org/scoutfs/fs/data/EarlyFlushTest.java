package org.scoutfs.fs.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** One file is written in order. Its block b is at block b of the device. */
class EarlyFlushTest {
    private static final long INO = 1;
    private static final int STEP_PAGES = 1024;

    private final Host host = Host.system();
    private final Counters counters = new Counters();
    private final GatedDevice device = new GatedDevice(1L << 30);
    private final DataIo io = new DataIo(device, host, counters, 1);
    private final PageCache cache = new PageCache(128 << 20, io, new ChangeStamps(), counters);
    private final Writeback writeback = cache.writeback();
    private long pages;

    @AfterEach
    void close() {
        io.close();
        cache.close();
        host.close();
    }

    @Test
    void aStreamIsFlushedBeforeItsCommit() throws Exception {
        append(EarlyFlush.PAGES - STEP_PAGES);
        assertThat(device.flushes).hasValue(0);
        append(STEP_PAGES);
        assertThat(device.flushes).hasValue(1);
        commit();
        assertThat(device.flushes).hasValue(1);
        append(STEP_PAGES);
        assertThat(device.flushes).hasValue(1);
    }

    @Test
    void theNextCommitWritesAgainWhatAFailedFlushMayHaveLost() throws Exception {
        device.failFlushes = true;
        append(EarlyFlush.PAGES);
        assertThat(writeback.dirtyPages()).isEqualTo(EarlyFlush.PAGES);
        device.failFlushes = false;
        commit();
        assertThat(counters.get("data_writeback_pages").get()).isEqualTo(2L * EarlyFlush.PAGES);
        assertThat(io.stable().isComplete()).isTrue();
    }

    /** Returns when the only worker has written the pages, and has ended any flush. */
    private void append(int count) throws FsException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[STEP_PAGES * DataIo.BLOCK]);
        for (long end = pages + count; pages < end; pages += STEP_PAGES) {
            writeback.reserve(STEP_PAGES);
            writeback.unreserve(STEP_PAGES - cache.writeWhole(INO, pages, pages, STEP_PAGES, bytes, 0));
            writeback.grown(INO, pages * DataIo.BLOCK, (pages + STEP_PAGES) * DataIo.BLOCK);
            assertThat(io.workers().<Boolean, FsException>call(() -> true)).isTrue();
        }
    }

    private void commit() throws FsException {
        writeback.startWriteback();
        writeback.finishWriteback();
    }
}
