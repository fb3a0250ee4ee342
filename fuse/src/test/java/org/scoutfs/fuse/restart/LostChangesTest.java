package org.scoutfs.fuse.restart;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.MemoryVfs;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.host.Host;
import org.scoutfs.ledger.HeapMemory;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** What a successor finds of changes and losses that no request stands for. {@code RestartIT} has the requests. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LostChangesTest {
    private final Host host = Host.system();
    private final HeapMemory memory = new HeapMemory();
    private final Semaphore leader = new Semaphore(0);
    private volatile long transaction = 7;
    private volatile boolean refused;
    private LongConsumer deviceLoses;

    private final MemoryVfs vfs = new MemoryVfs(false) {
        @Override
        public int writeMapped(OpenFile file, long offset, MemorySegment src) throws FsException {
            leader.acquireUninterruptibly();
            if (refused) {
                throw new FsException(Errno.ENOLINK);
            }
            return (int) src.byteSize();
        }

        @Override
        public long openTransaction() {
            return transaction;
        }

        @Override
        public void setLossObserver(LongConsumer observer) {
            deviceLoses = observer;
        }
    };

    private final OpenFiles files = new OpenFiles(vfs, host);
    private OpenFile file;

    @BeforeEach
    void start() throws FsException {
        daemon(Ledger.create(memory), files);
        file = vfs.create(SimpleCredentials.root(), Vfs.ROOT_INO, "f".getBytes(US_ASCII), 0644, Modes.O_RDWR)
                .file();
    }

    @AfterEach
    void end() {
        leader.release();
        host.close();
    }

    private LostChanges daemon(Ledger ledger, OpenFiles its) {
        return new LostChanges(ledger, vfs, its, new HandleRecords(ledger, its), new Counters());
    }

    private LostChanges successor(HeapMemory left) throws FsException {
        return daemon(Ledger.of(left), new OpenFiles(vfs, host));
    }

    private void defer() {
        files.deferred.take(new Handle(file, false, false, null), 0, MemorySegment.ofArray(new byte[10]));
    }

    private void write() {
        leader.release();
        files.deferred.awaitWritten(0, -1);
    }

    private boolean isReportedAfterACrash() throws FsException {
        ChangeRecords notes = new ChangeRecords(Ledger.of(memory.copy()));
        notes.inherit(transaction + 1, inos -> assertThat(inos).isEmpty());
        return notes.takeLoss(file.ino());
    }

    @Test
    void deferredWriteCountsUntilTheTransactionThatTakesItIsCommitted() throws FsException {
        defer();
        transaction = 8;
        assertThat(successor(memory.copy()).assess(8)).isEqualTo(1);

        write();

        assertThat(successor(memory.copy()).assess(8)).isEqualTo(1);
        assertThat(successor(memory.copy()).assess(9)).isZero();
        assertThat(isReportedAfterACrash()).isFalse();
    }

    @Test
    void deferredWriteThatFailsIsReportedByTheNextDaemon() throws FsException {
        refused = true;
        defer();
        write();

        assertThat(isReportedAfterACrash()).isTrue();
    }

    @Test
    void lossOfTheDeviceIsReportedByTheNextDaemon() throws FsException {
        deviceLoses.accept(file.ino());

        assertThat(isReportedAfterACrash()).isTrue();
    }

    @Test
    void verdictOutlivesASuccessorThatCommitsAndDies() throws FsException {
        defer();
        HeapMemory left = memory.copy();
        assertThat(successor(left).assess(7)).isEqualTo(1);

        LostChanges second = successor(left);
        assertThat(second.assess(8)).isEqualTo(1);

        second.accept();
        assertThat(successor(left).assess(9)).isZero();
    }
}
