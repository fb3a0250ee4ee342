package org.scoutfs.archive.status;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;

/**
 * What a store still lacks of its volume: files that have changed since the agent was there, and those that it could
 * not archive. Of more than {@link #MAX_SAMPLES} of either kind only so many are opened, and the rest is taken to be
 * like them.
 *
 * @param files at most {@link #MOST} and those that could not be archived
 * @param bytes in them
 * @param oldestSeconds Unix time of the oldest change; of permissions too, since copies have older times of
 *     modification. 0 if there is no file
 * @param more the count has ended before the last changed file
 */
public record ArchiveBacklog(long fsid, long files, long bytes, long oldestSeconds, boolean more) {
    static final int MAX_SAMPLES = 200;
    static final int MOST = 100_000;
    private static final int BATCH = 1000;

    /** Of which all files were counted. */
    public ArchiveBacklog(long fsid, long files, long bytes, long oldestSeconds) {
        this(fsid, files, bytes, oldestSeconds, false);
    }

    /** What stands before {@link #files} in a sentence. */
    public String atLeast() {
        return more ? "at least " : "";
    }

    /**
     * Of a store.
     *
     * @param name a directory, or {@code s3://BUCKET/PREFIX}
     * @param mountPoints of this host, by fsid
     * @throws FsException if the volume of the store is not mounted here, or does not answer
     * @throws IOException if there is no store
     */
    public static ArchiveBacklog of(String name, Map<Long, String> mountPoints) throws FsException, IOException {
        try (Host host = Host.system();
                ArchiveStore store = Storages.openControl(name, host)) {
            String path = mountPoints.get(store.fsid());
            if (path == null) {
                throw new FsException(
                        Errno.ENOENT,
                        "the volume of the store %s, fsid %016x, is not mounted on this host"
                                .formatted(name, store.fsid()));
            }
            try (Volume volume = new MountedVolume(path)) {
                return of(volume, store);
            }
        }
    }

    /** Of a store of a volume. No files and not {@link #more} only if nothing that was committed is missing. */
    public static ArchiveBacklog of(Volume volume, ArchiveStore store) throws FsException, IOException {
        long stable = volume.stableSeq();
        ArchiveBacklog listed = of(volume, History.position(volume, store));
        return listed.files > 0 || listed.more ? listed : unlisted(volume, store, stable);
    }

    static ArchiveBacklog of(Volume volume, StorePosition position) throws FsException {
        Part again = Part.of(volume, List.copyOf(position.again()));
        List<Long> inos = changed(volume, position);
        Part changed = Part.of(volume, inos);
        long files =
                again.files + changed.files + position.left() - position.again().size();
        return new ArchiveBacklog(
                volume.fsid(),
                files,
                again.bytes + changed.bytes,
                again.files == 0 || changed.files == 0
                        ? again.oldest + changed.oldest
                        : Math.min(again.oldest, changed.oldest),
                inos.size() >= MOST
                        || files == 0 && Math.max(inos.size(), position.again().size()) > MAX_SAMPLES);
    }

    private static List<Long> changed(Volume volume, StorePosition position) throws FsException {
        List<Long> inos = new ArrayList<>();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.after(position.seq(), position.ino()), BATCH);
        while (inos.size() < MOST && inos.addAll(index.nextInos())) {
            // up to the end, or the limit
        }
        return inos;
    }

    /** What was committed and is not in the index yet, which ends before the oldest open transaction of any mount. */
    private static ArchiveBacklog unlisted(Volume volume, ArchiveStore store, long stableSeq)
            throws FsException, IOException {
        Map<Long, InodeItem> found = new HashMap<>();
        try (CommittedChanges changes = volume.changes()) {
            if (changes != null) {
                changes.read(stableSeq, record -> {
                    if (record.kind() == CatalogRecord.Kind.INODE && found.size() < MOST) {
                        CatalogInode inode = CatalogInode.decode(record.value());
                        InodeItem item = inode.item();
                        ArchiveRecord archived = ArchiveRecord.of(record.ino(), inode, store);
                        if (Modes.isRegular(item.mode())
                                && item.size() > 0
                                && item.nlink() > 0
                                && (archived == null || !archived.covers(item))) {
                            found.put(record.ino(), item);
                        }
                    }
                });
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the last changes were read");
        }
        return new ArchiveBacklog(
                volume.fsid(),
                found.size(),
                found.values().stream().mapToLong(InodeItem::size).sum(),
                found.values().stream()
                        .mapToLong(item -> item.ctime().seconds())
                        .min()
                        .orElse(0),
                found.size() >= MOST);
    }

    private record Part(long files, long bytes, long oldest) {
        /** The first one is always among those that are opened: nobody waits longer. */
        static Part of(Volume volume, List<Long> inos) throws FsException {
            int step = Math.max(1, (inos.size() + MAX_SAMPLES - 1) / MAX_SAMPLES);
            long samples = 0;
            long files = 0;
            long bytes = 0;
            long oldest = Long.MAX_VALUE;
            for (int i = 0; i < inos.size(); i += step) {
                samples++;
                try (VolumeFile file = volume.open(inos.get(i), Volume.Access.READ)) {
                    VolumeFile.State state = file.state();
                    if (state.regular() && state.size() > 0) {
                        files++;
                        bytes += state.size();
                        oldest = Math.min(oldest, state.ctime().seconds());
                    }
                } catch (FsException e) {
                    if (!Volume.isGone(e)) {
                        throw e;
                    }
                }
            }
            double share = samples == 0 ? 0 : (double) inos.size() / samples;
            return new Part(Math.round(files * share), Math.round(bytes * share), files == 0 ? 0 : oldest);
        }
    }
}
