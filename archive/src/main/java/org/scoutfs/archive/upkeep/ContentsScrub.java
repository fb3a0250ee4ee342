package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.FileComparison;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.host.Pace;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Compares file contents on the data device with the checksums that a store has for the same data version of the same
 * file. It changes nothing and reads nothing that is offline. Files that have changed since they were archived, or
 * change meanwhile, are skipped. Not thread-safe.
 */
public final class ContentsScrub implements AutoCloseable {
    private static final int BATCH = 128;

    /** The number of bytes after which {@link #next} returns, so that the caller can save its position. */
    private static final long ENOUGH_BYTES = 64L << 20;

    private final Volume volume;
    private final ArchiveStore store;
    private final Pace pace;

    ContentsScrub(Volume volume, ArchiveStore store, Pace pace) {
        this.volume = volume;
        this.store = store;
        this.pace = pace;
    }

    /**
     * Opens a volume and its store for the comparison.
     *
     * @param mount a path within a mount
     * @param storePath the store's directory
     * @throws FsException if the paths are not a mount and a store, or these do not belong together
     */
    public static ContentsScrub open(Host host, String mount, Path storePath, Pace pace) throws FsException {
        ArchiveStore store;
        try {
            store = Storages.openStore(NameText.of(storePath), new S3Options(), host);
        } catch (IOException e) {
            throw new FsException(Errno.ENOENT, Reason.of(e), e);
        }
        Volume volume = new MountedVolume(mount);
        try {
            Ownership.requireReader(volume, mount, store);
        } catch (FsException e) {
            volume.close();
            throw e;
        }
        return new ContentsScrub(volume, store, pace);
    }

    /**
     * Compares the next files, in the order of their last changes.
     *
     * @param problems receives a message for each file whose contents differ
     * @return the position at which to continue; null after the last file
     */
    public @Nullable SeqEntry next(SeqEntry from, List<String> problems)
            throws FsException, IOException, InterruptedException {
        List<SeqEntry> batch = new ChangeIndex(volume, from, BATCH).next();
        long before = pace.bytes();
        SeqEntry next = null;
        for (SeqEntry entry : batch) {
            compare(entry.ino(), problems);
            next = ChangeIndex.after(entry.seq(), entry.ino());
            if (pace.bytes() - before >= ENOUGH_BYTES) {
                break;
            }
        }
        return next;
    }

    private void compare(long ino, List<String> problems) throws FsException, IOException, InterruptedException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ_DEVICE)) {
            VolumeFile.State state = file.state();
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            boolean comparable = state.regular()
                    && state.size() > 0
                    && state.offline() == 0
                    && record != null
                    && record.covers(state);
            if (comparable && record != null) {
                // A file that was released meanwhile must not be read, because that would recall it.
                VolumeFile.Range differs = FileComparison.firstDifference(
                        file, () -> store.openTable(record.location()), record, bytes -> {
                            pace.take(bytes);
                            return isUnchangedAndOnline(file, state);
                        });
                if (differs != null && isUnchangedAndOnline(file, state)) {
                    problems.add("%s: bytes %d to %d are not those that were archived as %s/%s"
                            .formatted(
                                    volume.name(ino),
                                    differs.from(),
                                    differs.to() - 1,
                                    store.location(),
                                    record.location().object()));
                }
            }
        } catch (ObjectException e) {
            // Damage in the store is left to 'scoutfs archive verify'.
        } catch (FsException e) {
            if (e.errno() == Errno.EIO) {
                problems.add(volume.name(ino) + ": contents cannot be read: " + Failures.text(e.errno()));
            } else if (e.errno() != Errno.ESTALE && e.errno() != Errno.ENOENT) {
                throw new FsException(
                        e.errno(), "cannot read " + volume.name(ino) + ": " + Failures.text(e.errno()), e);
            }
        }
    }

    /** Returns whether a file still has the data version that is being compared, and is completely online. */
    private static boolean isUnchangedAndOnline(VolumeFile file, VolumeFile.State state) throws FsException {
        VolumeFile.State now = file.state();
        return now.version() == state.version() && now.size() == state.size() && now.offline() == 0;
    }

    @Override
    public void close() throws FsException {
        volume.close();
    }
}
