package org.scoutfs.archive.gate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.gate.Witness.Want;
import org.scoutfs.archive.gate.Witness.Who;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.OfflineVersion;

/** Says which data versions some files of the volume want from a store, as of the moment at which it was made. */
final class FileWitness {
    private static final int GROUP = 1024;

    private final ArchiveStore store;
    private final Map<Long, Read> files = new HashMap<>();
    private final Set<Long> unreadable = new HashSet<>();

    /** @param released the version of the file's offline blocks; null if it has none */
    private record Read(
            List<ArchiveRecord> records, @Nullable Long released) {}

    @FunctionalInterface
    private interface Attributes {
        @Nullable
        String get(String name) throws FsException;
    }

    /** @param special the inodes that must not be opened, because opening a FIFO would block */
    FileWitness(Volume volume, ArchiveStore store, List<Long> ascending, InodeSet special) throws FsException {
        this.store = store;
        for (FileFacts file : volume.indexes().facts(ascending, false, (_, _) -> {})) {
            read(file.ino(), VolumeFile.State.of(file), file::attribute);
        }
        long[] group = {};
        long groupNumber = -1;
        for (long ino : ascending) {
            if (files.containsKey(ino) || special.contains(ino)) {
                continue;
            }
            if (Long.divideUnsigned(ino, GROUP) != groupNumber) {
                group = volume.group(ino);
                groupNumber = Long.divideUnsigned(ino, GROUP);
            }
            if (Arrays.binarySearch(group, ino) >= 0) {
                open(volume, ino);
            }
        }
    }

    private void open(Volume volume, long ino) throws FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            read(ino, file.state(), file::record);
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            unreadable.add(ino);
        }
    }

    private void read(long ino, VolumeFile.State state, Attributes attributes) throws FsException {
        ArchiveRecord record = ArchiveRecord.parseIfOwn(attributes.get(store.recordName()), ino, store);
        ArchiveRecord interim = ArchiveRecord.parseIfOwn(attributes.get(ArchiveRecord.interimName(store)), ino, store);
        List<ArchiveRecord> records = new ArrayList<>(record == null ? List.of() : List.of(record));
        Long released = state.offline() == 0
                ? null
                : OfflineContents.of(ino, attributes.get(OfflineVersion.NAME), state, records)
                        .version();
        if (interim != null && !Witness.isOutdone(interim, record)) {
            records.add(interim);
        }
        files.put(ino, new Read(records, released));
    }

    List<Want> wants(Witness.Version version) {
        Read file = files.get(version.ino());
        if (file == null) {
            return unreadable.contains(version.ino()) ? List.of(new Want(Who.UNREADABLE_FILE, null)) : List.of();
        }
        List<Want> wants = file.records.stream()
                .filter(record -> record.version() == version.number())
                .map(record -> new Want(Who.FILE, record.location()))
                .toList();
        // Released contents are wanted even if the file has lost its record of them.
        return wants.isEmpty() && file.released != null && file.released == version.number()
                ? List.of(new Want(Who.FILE, null))
                : wants;
    }
}
