package org.scoutfs.archive.past;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;

/** Knows which files the volume has at this moment, which may be minutes after its last state. */
@FunctionalInterface
interface PresentFiles {
    /** Returns those of some inodes that exist. One that is no longer the asker's is as good as gone to them. */
    Set<Long> among(List<Long> inos, Asker asker) throws FsException;

    static PresentFiles of(Volume volume) {
        return (inos, asker) -> {
            VolumeIndexes indexes = volume.indexes();
            return indexes == null ? allocated(volume, inos) : owned(indexes, inos, asker);
        };
    }

    /** A damaged inode counts as present. */
    private static Set<Long> owned(VolumeIndexes indexes, List<Long> inos, Asker asker) throws FsException {
        Set<Long> present = new HashSet<>();
        for (FileFacts file : indexes.facts(inos, false, (ino, _) -> present.add(ino))) {
            if (asker.privileged() || file.stat().uid() == asker.uid()) {
                present.add(file.ino());
            }
        }
        return present;
    }

    /** A volume of format version 1 gives no facts. Opening the files would not do: some are FIFOs. */
    private static Set<Long> allocated(Volume volume, List<Long> inos) throws FsException {
        Set<Long> present = new HashSet<>();
        long[] group = {};
        for (long ino : new TreeSet<>(inos)) {
            if (group.length == 0 || ino > group[group.length - 1]) {
                group = volume.group(ino);
            }
            if (Arrays.binarySearch(group, ino) >= 0) {
                present.add(ino);
            }
        }
        return present;
    }
}
