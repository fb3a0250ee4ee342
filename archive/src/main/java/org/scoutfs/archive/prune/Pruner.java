package org.scoutfs.archive.prune;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * Removes objects that no file can come back from: its inode does not exist any more, or neither its record nor its
 * present version names the object, and no state of the catalog does. Objects that are young stay: their record may be
 * about to be written. One thread.
 */
public final class Pruner extends Pruning {

    /** @param history what states of the catalog need */
    public Pruner(
            Volume volume,
            ArchiveStore store,
            HostClock clock,
            AgentLog log,
            KeptObjects history,
            long minAgeSeconds,
            boolean dryRun) {
        super(volume, store, clock, log, history, minAgeSeconds, dryRun);
    }

    @Override
    public void prune() throws FsException, IOException {
        List<ObjectStorage.Info> all = new ArrayList<>();
        store.storage().forEach(LargeName.PREFIX, all::add);
        for (ObjectStorage.Info object : all) {
            ObjectName name =
                    ObjectName.parse(object.name().substring(object.name().lastIndexOf('/') + 1));
            if (name == null || history.contains(name.ino(), name.version()) || isNeeded(name)) {
                kept++;
            } else {
                removeIfOld(store.directories().getFirst().resolve(object.name()));
            }
            progress();
        }
    }

    private boolean isNeeded(ObjectName name) throws FsException {
        // also says yes to an inode without a name that is still in use: it may get one
        if (Arrays.binarySearch(volume.group(name.ino()), name.ino()) < 0) {
            return false;
        }
        try (VolumeFile file = volume.open(name.ino(), Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.parse(file.record(store.recordName()));
            if (record != null && record.object().equals(name)) {
                return true;
            }
            VolumeFile.State state = file.state();
            return state.version() == name.version()
                    || state.offline() > 0
                            && OfflineContents.of(name.ino(), file, state, List.of(store))
                                            .version()
                                    == name.version();
        } catch (FsException e) {
            if (e.errno() == Errno.ESTALE || e.errno() == Errno.ENOENT) {
                return true;
            }
            throw e;
        }
    }

    private void removeIfOld(Path path) throws IOException {
        try {
            long age =
                    clock.wallTime().seconds() - Files.getLastModifiedTime(path).to(TimeUnit.SECONDS);
            if (age < minAgeSeconds) {
                kept++;
                return;
            }
            removed(1, Files.size(path));
            if (dryRun) {
                log.plain("would remove " + NameText.of(path));
            } else {
                Files.delete(path);
            }
        } catch (NoSuchFileException e) {
            // a writer has finished it or given it up
        }
    }
}
