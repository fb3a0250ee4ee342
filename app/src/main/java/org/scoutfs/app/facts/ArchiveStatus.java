package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.MountFacts;

/**
 * The archives of this host's volumes at one moment, as {@link Stores} has gathered them. {@code status}, {@code top},
 * the page and the metrics only put this into words and numbers. An answer that comes later does not change it.
 *
 * @param seconds the Unix time of the poll
 * @param volumes by fsid
 * @param unlisted the fsids of the volumes whose stores are missing, because they have not said which they have
 * @param warnings the problems of volumes that {@code stores} does not show; each unlisted volume has one
 */
public record ArchiveStatus(
        long seconds,
        List<StoreFacts> stores,
        SortedMap<String, Fact<VolumeArchive>> volumes,
        Set<String> unlisted,
        List<Problem> warnings) {
    /** Returns the problems of the archives, and of some mounts and scrubs; the urgent ones first. */
    public List<Problem> problems(List<MountFacts> mounts, List<ScrubFacts> scrubs) {
        Stream<List<Problem>> others = Stream.of(Problem.of(mounts, stores, seconds), warnings);
        return Stream.concat(others, scrubs.stream().map(ScrubFacts::problems))
                .flatMap(List::stream)
                .sorted(Comparator.comparing(problem -> !problem.urgent()))
                .toList();
    }

    public List<StoreTable> tables() {
        return StoreTable.of(this);
    }

    /** Returns the figures of each volume that has one of the stores, and has answered. */
    public List<ArchiveFigures> figures() {
        return ArchiveFigures.of(stores);
    }

    /** Returns null if the volume has none of the stores, or has not answered. */
    public @Nullable ArchiveFigures figuresOf(String fsid) {
        return figures().stream()
                .filter(volume -> volume.fsid().equals(fsid))
                .findFirst()
                .orElse(null);
    }

    /** Returns what is not known to be archived, a line for each store or volume; nothing only if all files are. */
    public List<String> unarchived() {
        List<String> lines = new ArrayList<>();
        volumes.forEach((fsid, volume) -> {
            VolumeArchive archive = volume.orNull();
            if (archive == null || !archive.gaps().isEmpty()) {
                lines.add("volume " + fsid + ": "
                        + (archive == null ? "its stores are not known" : "a rule has no store"));
            } else if (stores.stream()
                    .noneMatch(store -> store.isActive() && store.volume().equals(volume))) {
                lines.add("volume " + fsid + ": no active store was examined");
            }
        });
        for (StoreFacts store : stores) {
            if (store.isActive() && !store.isComplete()) {
                lines.add(store.name() + ": "
                        + switch (store.backlogText()) {
                            case Fact.Known<String>(String files) -> files;
                            case Fact.Unknown<String>(Unanswered why) -> why.text();
                        });
            }
        }
        return volumes.isEmpty() ? List.of("no volume answers on this host") : lines;
    }
}
