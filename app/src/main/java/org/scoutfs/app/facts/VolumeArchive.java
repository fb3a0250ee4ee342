package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.KnownStore;
import org.scoutfs.archive.roster.Roster;
import org.scoutfs.archive.status.StoreMarks;
import org.scoutfs.archive.status.StrandedFiles;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/**
 * What a volume knows of its archive, which is the same on all hosts. Only root can read it.
 *
 * @param mountPoint on this host; users' text
 * @param marks by the id of the store
 * @param stranded the files that only unused stores have; null if all stores are in use
 * @param searching whether a store is lost, and it is not known yet which files only that store had
 */
public record VolumeArchive(
        String mountPoint,
        ArchiveSettings settings,
        Roster roster,
        Map<Long, StoreMarks> marks,
        @Nullable StrandedFiles stranded,
        boolean searching) {
    static VolumeArchive none(String mountPoint) {
        return new VolumeArchive(mountPoint, ArchiveSettings.NONE, Roster.EMPTY, Map.of(), null, false);
    }

    static VolumeArchive read(String mountPoint) throws FsException {
        try (Volume volume = new MountedVolume(mountPoint)) {
            ArchiveSettings settings = ArchiveSettings.read(volume);
            return new VolumeArchive(
                    mountPoint,
                    settings,
                    Roster.read(volume),
                    StoreMarks.read(volume, settings.ids(KnownStore.State::isUsable)),
                    StrandedFiles.read(volume, settings),
                    StrandedFiles.areUnknown(volume, settings));
        }
    }

    StoreMarks marksOf(long store) {
        return marks.getOrDefault(store, StoreMarks.NONE);
    }

    List<Problem> problems(String fsid) {
        List<Problem> found = new ArrayList<>();
        if (searching) {
            found.add(Problem.searching(fsid));
        }
        if (settings.hasFewerStores()) {
            found.add(Alert.ARCHIVE_FEWER_COPIES.problem(
                    "volume " + fsid,
                    "the volume has " + Counted.of(settings.activeStores(), "active store") + ", and had "
                            + settings.wantedStores()));
        }
        if (!withoutKeyCopy().isEmpty()) {
            found.add(Alert.ARCHIVE_KEY_UNCONFIRMED.problem(
                    "volume " + fsid, "store " + String.join(", ", withoutKeyCopy())));
        }
        if (!lessProtected().isEmpty()) {
            found.add(Alert.ARCHIVE_PROTECTION_LOST.problem(
                    "volume " + fsid, "store " + String.join(", ", lessProtected())));
        }
        return found.stream().map(problem -> problem.forMount(mountPoint)).toList();
    }

    public List<String> withoutKeyCopy() {
        return names(store -> store.key().lacksCopy());
    }

    public List<String> lessProtected() {
        return names(store -> marksOf(store.id()).protection().hasFallen());
    }

    private List<String> names(Predicate<KnownStore> which) {
        return settings.stores().stream()
                .filter(store -> store.state().isUsable())
                .filter(which)
                .map(KnownStore::name)
                .toList();
    }
}
