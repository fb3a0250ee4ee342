package org.scoutfs.archive.rules;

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
 * The parent directories of a batch of inodes, up to the root. They are read again for each batch, because any of them
 * may have been moved. Not thread-safe.
 */
public final class Directories {
    private final Map<Long, FileFacts> read = new HashMap<>();
    private final Map<Long, PathState> states = new HashMap<>();

    /** A directory, and how far its path matches the paths of the rules. */
    public record Directory(FileFacts facts, PathState state) {}

    /** Reads the parent directories of the inodes. Reads nothing if no rule has a path. */
    Directories(VolumeIndexes indexes, Rules rules, List<FileFacts> inodes, VolumeIndexes.Failed failed)
            throws FsException {
        states.put(Volume.ROOT, rules.root());
        Set<Long> asked = new HashSet<>(Set.of(Volume.ROOT));
        for (List<FileFacts> level = rules.needsPaths() ? inodes : List.of(); !level.isEmpty(); ) {
            level.stream()
                    .filter(inode -> inode.stat().isDirectory())
                    .forEach(directory -> read.put(directory.ino(), directory));
            List<Long> parents = level.stream()
                    .flatMap(inode -> inode.links().stream())
                    .map(FileFacts.Link::directory)
                    .filter(asked::add)
                    .toList();
            level = indexes.facts(parents, true, failed);
        }
    }

    /**
     * Returns how far a directory's path matches the rules. Returns null if the path is unknown, because a directory on
     * it is gone, is damaged, or was moved meanwhile.
     */
    @Nullable
    PathState state(long directory) {
        Deque<FileFacts> way = new ArrayDeque<>();
        long at = directory;
        while (!states.containsKey(at)) {
            FileFacts facts = read.get(at);
            if (facts == null || facts.links().isEmpty() || way.size() > read.size()) {
                return null;
            }
            way.push(facts);
            at = facts.links().getFirst().directory();
        }
        PathState state = Objects.requireNonNull(states.get(at));
        for (FileFacts step : way) {
            state = state.below(step.links().getFirst().name());
            states.put(step.ino(), state);
        }
        return state;
    }

    /**
     * Returns a directory that was read. Returns null for the root, if its path is unknown, or if no rule has a path.
     */
    public @Nullable Directory get(long ino) {
        FileFacts facts = ino == Volume.ROOT ? null : read.get(ino);
        PathState state = facts == null ? null : state(ino);
        return facts == null || state == null ? null : new Directory(facts, state);
    }
}
