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

/** Finds out which files the volume has right now, which may be minutes after the latest state of the catalog. */
@FunctionalInterface
interface PresentFiles {
    /** Returns those of the given inodes that exist. A file that the asker no longer owns counts as gone. */
    Set<Long> existing(List<Long> inos, Asker asker) throws FsException;

    static PresentFiles of(Volume volume) {
        return (inos, asker) -> {
            VolumeIndexes indexes = volume.indexes();
            return indexes == null ? allocated(volume, inos) : owned(indexes, inos, asker);
        };
    }

    /** Returns the inodes that exist and belong to the asker. A damaged inode counts as present. */
    private static Set<Long> owned(VolumeIndexes indexes, List<Long> inos, Asker asker) throws FsException {
        Set<Long> present = new HashSet<>();
        for (FileFacts file : indexes.facts(inos, false, (ino, _) -> present.add(ino))) {
            if (asker.privileged() || file.stat().uid() == asker.uid()) {
                present.add(file.ino());
            }
        }
        return present;
    }

    /**
     * Returns the inodes that are allocated. This is for volumes of format version 1, which provide no
     * {@link FileFacts}. The files are not opened, because some may be FIFOs.
     */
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
