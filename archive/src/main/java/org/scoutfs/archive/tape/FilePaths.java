package org.scoutfs.archive.tape;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/**
 * Builds the paths, relative to the root, of the files in one round of a batch. A directory that is moved meanwhile
 * keeps its old path. Not thread-safe.
 */
final class FilePaths {
    private static final int MAX_CHARS = 8192;

    private final Map<Long, FileFacts.Link> directories = new HashMap<>();
    private final Map<Long, String> paths = new HashMap<>(Map.of(Volume.ROOT, ""));
    private final Set<Long> asked = new HashSet<>(Set.of(Volume.ROOT));

    /** Reads the names of all directories above the given files. */
    void read(VolumeIndexes indexes, List<FileFacts> files) throws FsException {
        for (List<FileFacts> level = files; !level.isEmpty(); ) {
            List<Long> parents = level.stream()
                    .flatMap(inode -> inode.links().stream().limit(1))
                    .map(FileFacts.Link::directory)
                    .filter(asked::add)
                    .toList();
            level = indexes.facts(parents, true, (_, _) -> {});
            for (FileFacts directory : level) {
                directory.links().stream().limit(1).forEach(link -> directories.put(directory.ino(), link));
            }
        }
    }

    /**
     * Returns the path of a directory with a trailing slash, or null if the path is not known or is too long for tar.
     */
    @Nullable
    String directory(long ino) {
        Deque<Long> way = new ArrayDeque<>();
        long at = ino;
        while (!paths.containsKey(at)) {
            FileFacts.Link link = directories.get(at);
            if (link == null || way.size() > directories.size()) {
                return null;
            }
            way.push(at);
            at = link.directory();
        }
        String path = Objects.requireNonNull(paths.get(at));
        for (long step : way) {
            path += Objects.requireNonNull(directories.get(step)).name() + "/";
            if (path.length() > MAX_CHARS) {
                return null;
            }
            paths.put(step, path);
        }
        return path;
    }
}
