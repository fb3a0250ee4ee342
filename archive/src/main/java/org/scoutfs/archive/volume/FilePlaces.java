package org.scoutfs.archive.volume;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/** Finds the paths and owners of many files, with one call for each level of directories. */
public final class FilePlaces {
    /**
     * Where a file is, by its first name.
     *
     * @param path from the root of the volume, which itself has the empty one; users' text
     */
    public record Place(String path, long owner) {}

    private FilePlaces() {}

    /**
     * Returns the places by inode number. Files that have no name are left out.
     *
     * @param failed hears of each file or directory that cannot be read, and which is left out with all below it
     */
    public static Map<Long, Place> of(Volume volume, List<Long> inos, VolumeIndexes.Failed failed) throws FsException {
        Map<Long, FileFacts> known = new HashMap<>();
        for (List<Long> level = inos; !level.isEmpty(); ) {
            List<FileFacts> found = volume.indexes().facts(level, true, failed);
            found.forEach(file -> known.put(file.ino(), file));
            level = found.stream()
                    .flatMap(file -> file.links().stream().limit(1))
                    .map(FileFacts.Link::directory)
                    .filter(ino -> !known.containsKey(ino))
                    .distinct()
                    .toList();
        }
        Map<Long, Place> places = new HashMap<>();
        Map<Long, String> directories = new HashMap<>(Map.of(Volume.ROOT, ""));
        for (long ino : inos) {
            FileFacts file = known.get(ino);
            String path = path(ino, known, directories);
            if (file != null && path != null) {
                places.put(
                        ino, new Place(path, Integer.toUnsignedLong(file.stat().uid())));
            }
        }
        return places;
    }

    private static @Nullable String path(long ino, Map<Long, FileFacts> known, Map<Long, String> paths) {
        Deque<FileFacts> way = new ArrayDeque<>();
        long at = ino;
        while (!paths.containsKey(at)) {
            FileFacts file = known.get(at);
            // Directories that were moved between two calls may seem to be in each other.
            if (file == null || file.links().isEmpty() || way.size() > known.size()) {
                return null;
            }
            way.push(file);
            at = file.links().getFirst().directory();
        }
        String path = paths.get(at);
        for (FileFacts file : way) {
            path += "/" + file.links().getFirst().name();
            paths.put(file.ino(), path);
        }
        return path;
    }
}
