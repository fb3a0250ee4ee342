package org.scoutfs.nio;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLockEntry;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.Locker;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.mount.Mount;

/** {@code FileChannel.lock} against a program on another mount, which takes its locks as FUSE does. */
class LocksAcrossMountsTest {
    private static final Locker PROGRAM = new Locker(1, 1, 0);

    private static Mount other;
    private static FileSystem volume;

    private Path file;
    private long ino;
    private FileChannel channel;

    @BeforeAll
    static void mount() throws Exception {
        volume = new ScoutfsFileSystemProvider()
                .newFileSystem(
                        URI.create("scoutfs://locks/"),
                        Map.of(ScoutfsFileSystemProvider.MOUNT, TestVolume.Shared.MOUNT));
        other = TestVolume.mountAgain("");
    }

    @AfterAll
    static void unmount() throws Exception {
        other.close();
        volume.close();
    }

    @BeforeEach
    void create(TestInfo test) throws IOException {
        file = volume.getPath("/" + test.getDisplayName());
        channel = FileChannel.open(file, CREATE_NEW, READ, WRITE);
        ino = (long) Files.getAttribute(file, "unix:ino");
    }

    @AfterEach
    void delete() throws IOException {
        releaseThere();
        channel.close();
        Files.delete(file);
    }

    private boolean lockThere(boolean exclusive, long start, long end) throws FsException {
        return other.vfs().fileLocks().tryLock(ino, new RangeLock(1, false, exclusive, start, end), PROGRAM);
    }

    private void releaseThere() {
        other.vfs().fileLocks().released(ino, PROGRAM.handle());
    }

    private static FileLocks here() {
        return TestVolume.Shared.MOUNT.vfs().fileLocks();
    }

    private static void awaitWaiter() {
        await().until(() -> here().list().stream().anyMatch(FileLockEntry::waiting));
    }

    @Test
    void holdsItsBytesUntilItIsReleasedOrClosed() throws Exception {
        FileLock lock = channel.lock(10, 5, false);
        assertThat(channel.tryLock(100, 0, true)).isNotNull();

        assertThat(lockThere(false, 14, 14)).isFalse();
        assertThat(lockThere(true, 15, 99)).isTrue();
        assertThat(lockThere(false, 100, 100)).isTrue();
        assertThat(lockThere(true, Long.MAX_VALUE, Long.MAX_VALUE)).isFalse();
        assertThat(channel.tryLock(99, 1, true)).isNull();
        lock.release();
        assertThat(lockThere(true, 10, 14)).isTrue();
        channel.close();
        assertThat(lockThere(true, 0, Long.MAX_VALUE)).isTrue();
    }

    @Test
    void waitsForTheOtherMount() throws Exception {
        lockThere(true, 0, 0);
        try (AsynchronousFileChannel asynchronous = AsynchronousFileChannel.open(file, WRITE)) {
            Future<FileLock> lock = asynchronous.lock();
            awaitWaiter();
            assertThat(lock).isNotDone();

            releaseThere();

            assertThat(lock.get().isValid()).isTrue();
            assertThat(lockThere(false, 0, 0)).isFalse();
        }
        assertThat(lockThere(false, 0, 0)).isTrue();
    }

    @Test
    void anInterruptEndsTheWaitAndClosesTheChannel() throws Exception {
        lockThere(true, 0, 0);
        FutureTask<FileLock> lock = new FutureTask<>(channel::lock);
        Thread waiter = Thread.startVirtualThread(lock);
        awaitWaiter();

        waiter.interrupt();

        assertThatThrownBy(lock::get).hasCauseInstanceOf(FileLockInterruptionException.class);
        assertThat(channel.isOpen()).isFalse();
        assertThat(here().list()).isEmpty();
    }

    @Test
    void aCloseEndsTheWait() throws Exception {
        lockThere(true, 0, 0);
        FutureTask<FileLock> lock = new FutureTask<>(channel::lock);
        Thread.startVirtualThread(lock);
        awaitWaiter();

        channel.close();

        assertThatThrownBy(lock::get).cause().isExactlyInstanceOf(AsynchronousCloseException.class);
        assertThat(here().list()).isEmpty();
    }

    @Test
    void anInterruptedThreadCanTryAndKeepsItsInterrupt() throws Exception {
        Thread.currentThread().interrupt();
        try {
            assertThat(channel.tryLock()).isNotNull();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
