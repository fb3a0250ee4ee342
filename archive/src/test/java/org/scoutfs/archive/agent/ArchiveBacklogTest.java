package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

class ArchiveBacklogTest {
    @TempDir
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir);
    }

    private ArchiveBacklog backlog() throws Exception {
        return ArchiveBacklog.of(f.volume, f.store().position());
    }

    @Test
    void countsWhatTheStoreLacks() throws Exception {
        f.volume.create(bytes(1, 100));
        f.archiver().pass(false);
        assertThat(backlog()).isEqualTo(new ArchiveBacklog(f.volume.fsid(), 0, 0, DiskOnly.of(0), 0, false, false));
        f.clock.pass(60);
        long since = f.clock.seconds();
        long copied = f.volume.create(bytes(2, 1000));
        // as after cp -p
        f.volume.inode(copied).mtime = new Timespec(5, 0);
        f.volume.create(new byte[0]);
        f.clock.pass(60);
        f.volume.create(bytes(3, 200));

        assertThat(backlog())
                .isEqualTo(new ArchiveBacklog(f.volume.fsid(), 2, 1200, DiskOnly.of(2 * 4096), since, false, false));
    }

    @Test
    void whatCouldNotBeArchivedStaysInIt() throws Exception {
        long since = f.clock.seconds();
        long ino = f.volume.create(bytes(1, 300));
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.READ) {
                throw new FsException(Errno.EIO);
            }
        };
        assertThat(f.archiver().pass(false)).isEqualTo(1);
        f.clock.pass(60);

        assertThat(backlog())
                .isEqualTo(new ArchiveBacklog(f.volume.fsid(), 1, 300, DiskOnly.of(4096), since, false, false));
        f.volume.unlink(ino);
        assertThat(backlog().files()).isZero();
    }

    @Test
    void ofManySomeAreOpened() throws Exception {
        int count = 5 * ArchiveBacklog.MAX_SAMPLES + 1;
        for (int i = 0; i < count; i++) {
            f.volume.create(bytes(1, 10));
        }
        int[] opened = new int[1];
        f.volume.meanwhile = (call, i) -> opened[0]++;

        assertThat(backlog().files()).isEqualTo(count);
        assertThat(backlog().bytes()).isEqualTo(10L * count);
        assertThat(opened[0]).isLessThanOrEqualTo(2 * ArchiveBacklog.MAX_SAMPLES);
    }

    @Test
    void saysThatItHasNotCountedAll() throws Exception {
        long ino = f.volume.create(bytes(1, 10));
        InvocationHandler endless = (_, method, args) -> method.getName().equals("changed")
                ? Collections.nCopies((int) args[1], new SeqEntry(1, ino))
                : method.invoke(f.volume, args);
        Volume volume =
                (Volume) Proxy.newProxyInstance(Volume.class.getClassLoader(), new Class<?>[] {Volume.class}, endless);

        ArchiveBacklog backlog = ArchiveBacklog.of(volume, f.store().position());

        assertThat(backlog.files()).isEqualTo(ArchiveBacklog.MAX_FILES);
        assertThat(backlog.more()).isTrue();
    }
}
