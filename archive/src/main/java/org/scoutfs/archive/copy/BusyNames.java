package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * Saves contents for names whose files are replaced so fast that none lives until its copy is recorded, as when a
 * program saves by rename. If two states have different files without copies under one name, this class opens the name.
 * It stores the contents that it finds there as the interim copy of the file that the state has under that name. Not
 * thread-safe.
 */
public final class BusyNames {
    private static final int MAX_NAMES = 10_000;

    private final Volume volume;
    private final ArchiveStore store;
    private final Settling settling;
    private final FileStatuses statuses;
    private final boolean once;
    private final HostClock clock;
    private final Copier copier;

    /** The names whose files had no copy when they were last seen, the least recently seen first. */
    private final SequencedMap<Name, Seen> names = new LinkedHashMap<>();

    /** A name in a directory. */
    public record Name(long directory, String text) {}

    private record Seen(long ino, long sinceNanos) {}

    BusyNames(Staging staging, ArchiveStore store, Settling settling, boolean once, BooleanSupplier stop) {
        this.volume = staging.volume();
        this.store = store;
        this.settling = settling;
        this.statuses = staging.files();
        this.once = once;
        this.clock = staging.clock();
        this.copier = new Copier(store, stop);
    }

    /** Returns the inode number that each watched name had when it was last seen. */
    public Set<Long> watched() {
        return names.values().stream().map(Seen::ino).collect(Collectors.toSet());
    }

    /** Stops watching the names of the given files, which now have copies. */
    public void stopWatching(Set<Long> inos) {
        names.values().removeIf(seen -> inos.contains(seen.ino));
    }

    /**
     * Notes that a state is about to include a file without any copy, and saves an interim copy if the file under that
     * name keeps being replaced.
     *
     * @return the inode with the record of its interim copy; null if it gets none
     * @throws IOException if the store does not answer
     */
    public @Nullable CatalogInode saveIfBusy(Name name, long ino, CatalogInode inode) throws IOException {
        long now = clock.nanoTime();
        Seen before = names.remove(name);
        long since = before == null ? now : before.sinceNanos;
        InodeItem item = inode.item();
        long size = Settling.copiedBytes(item.size(), item.onlineBlocks() + item.offlineBlocks());
        boolean busy = before != null
                && before.ino != ino
                && (size <= PackWriter.FILE_BYTES || now - since >= settling.overdueNanos(size, true));
        CatalogInode saved = busy || once && !volume.isOpenable(ino) ? save(name, ino, inode) : null;
        names.put(name, new Seen(ino, saved == null ? since : clock.nanoTime()));
        if (names.size() > MAX_NAMES) {
            names.pollFirstEntry();
        }
        return saved;
    }

    private @Nullable CatalogInode save(Name name, long ino, CatalogInode inode) throws IOException {

        InodeItem item = inode.item();
        try (VolumeFile file = openIncluded(name)) {
            if (file == null) {
                return null;
            }
            VolumeFile.State state = file.state();
            // The saved contents get the owner and permissions of the state's file, so both files must have the same.
            if (!file.owner().equals(new VolumeFile.Owner(item.uid(), item.gid(), item.mode()))
                    || state.size() == 0
                    || state.offline() > 0) {
                return null;
            }
            FileVersion read = Copier.version(ino, state);
            Copier.Copied copy = copier.copy(
                    new FileVersion(ino, item.dataVersion(), read.size(), read.holeBytes(), read.mtime()),
                    file,
                    false,
                    false);
            if (copy == null) {
                return null;
            }
            List<CatalogInode.Xattr> xattrs = new ArrayList<>(inode.xattrs());
            byte[] attribute = NameText.encode(ArchiveRecord.interimName(store));
            xattrs.removeIf(xattr -> Arrays.equals(xattr.name(), attribute));
            xattrs.add(new CatalogInode.Xattr(
                    attribute,
                    NameText.encode(new ArchiveRecord(store, copy.location(), state, clock)
                            .withSums(copy.sha256(), "")
                            .text())));
            return inode.withXattrs(xattrs);
        } catch (FsException | ObjectException e) {
            // The file is gone, or the store takes no single files. The archiver reports the problems of files.
            return null;
        }
    }

    /** Opens the file that now has the name. Returns null unless its rule is known, and includes the store. */
    private @Nullable VolumeFile openIncluded(Name name) throws FsException {
        long ino = volume.lookup(name.directory, NameText.encode(name.text));
        FileStatus file = statuses.read(ino);
        return file != null && file.rule().includes(store.id()) ? volume.open(ino, Volume.Access.READ_DEVICE) : null;
    }
}
