package org.scoutfs.archive.past;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** Finds out which files the volume has right now, which may be minutes after the latest state of the catalog. */
@FunctionalInterface
interface PresentFiles {
    /** Returns those of the given inodes that exist. A file that the asker no longer owns counts as gone. */
    Set<Long> existing(List<Long> inos, Asker asker) throws FsException;

    /** Whether an inode has a name. */
    default boolean exists(long ino) throws FsException {
        return false;
    }

    /**
     * Returns the inodes that have changed since a state, and all directories above them; null if there are too many,
     * or the volume cannot say.
     */
    default @Nullable Set<Long> changedSince(CatalogState state) throws FsException, IOException {
        return null;
    }

    static PresentFiles of(Volume volume, Consumer<String> problems) {
        return new PresentFiles() {
            private static final int MAX_CHANGED = 100_000;

            @Override
            public Set<Long> existing(List<Long> inos, Asker asker) throws FsException {
                return owned(volume.indexes(), inos, asker);
            }

            @Override
            public boolean exists(long ino) throws FsException {
                return !volume.indexes()
                        .facts(List.of(ino), false, (_, _) -> {})
                        .isEmpty();
            }

            @Override
            public @Nullable Set<Long> changedSince(CatalogState state) throws FsException, IOException {
                volume.sync();
                try (CommittedChanges changes = volume.changes()) {
                    long[] inos = changes == null
                            ? null
                            : changes.changedInodes(new SeqEntry(state.seq() + 1, 0), MAX_CHANGED);
                    if (inos == null || inos.length == MAX_CHANGED) {
                        return null;
                    }
                    Set<Long> changed = LongStream.of(inos).boxed().collect(Collectors.toCollection(HashSet::new));
                    changed.addAll(volume.indexes().directoriesAbove(changed));
                    return changed;
                } catch (FsException e) {
                    problems.accept("cannot read the last changes, so 'ls --deleted' takes longer: " + Reason.of(e));
                    return null;
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("interrupted while the last changes were read");
                }
            }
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
}
