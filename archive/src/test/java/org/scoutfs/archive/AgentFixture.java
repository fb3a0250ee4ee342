package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.Stager;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/** An agent's parts on a {@link FakeVolume} and a real directory. */
public final class AgentFixture {
    public static final int PART = ArchiveStore.PART_BYTES;

    public final AdjustableClock clock = new AdjustableClock();
    public final FakeVolume volume = new FakeVolume(clock);
    public final StringWriter lines = new StringWriter();
    public final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
    public final Path root;
    public boolean stop;

    public AgentFixture(Path directory) throws IOException {
        this(directory, false);
    }

    /** @param packed whether small files share objects of the store */
    public AgentFixture(Path directory, boolean packed) throws IOException {
        this.root = directory.resolve("store");
        if (packed) {
            ArchiveStore.createPacked(root, 7, volume.fsid());
        } else {
            ArchiveStore.create(root, 7, volume.fsid());
        }
    }

    public ArchiveStore store() throws IOException {
        return ArchiveStore.open(root, 1);
    }

    public Sources sources() throws IOException {
        return new Sources(List.of(store()));
    }

    /** As of an agent that was started just now. */
    public Archiver archiver() throws IOException {
        return archiver(store(), 0);
    }

    public Archiver archiver(ArchiveStore store, long packNanos) {
        return new Archiver(
                volume,
                store,
                ino -> Stager.stageNow(volume, new Sources(List.of(store)), clock, log, () -> stop, ino),
                new SameThread(),
                clock,
                log,
                () -> stop,
                packNanos);
    }

    /** The volume is gone when a record is to be set, and comes back for the next pass. */
    public void archiveWithLossOfTheVolume() throws Exception {
        volume.meanwhile = (call, _) -> volume.alive = call != FakeVolume.Call.SET_RECORD;
        assertThatThrownBy(() -> archiver().pass()).isInstanceOf(FsException.class);
        assertThat(store().position().seq()).isZero();
        volume.alive = true;
        volume.meanwhile = (_, _) -> {};
        archiver().pass();
    }

    public Releaser releaser() throws IOException {
        return new Releaser(volume, List.of(store()), ino -> false, clock, log, () -> stop, false);
    }

    public Stager stager() throws IOException {
        return new Stager(volume, new Sources(List.of(store())), new SameThread(), clock, log, () -> stop);
    }

    /** A file that is archived and released. */
    public long released(byte[] contents) throws Exception {
        long ino = volume.create(contents);
        archiver().pass();
        release(ino);
        return ino;
    }

    public Releaser.Outcome release(long ino) throws FsException, IOException {
        return releaser().release(ino, 0).outcome();
    }

    public ArchiveRecord record(long ino) throws IOException {
        return Objects.requireNonNull(ArchiveRecord.parse(volume.inode(ino).record(store().recordName())), "no record");
    }

    public boolean isArchived(long ino) throws IOException {
        ArchiveRecord record = ArchiveRecord.parse(volume.inode(ino).record(store().recordName()));
        return record != null && record.object().version() == volume.inode(ino).version;
    }

    public static byte[] bytes(long seed, int count) {
        byte[] bytes = new byte[count];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}
