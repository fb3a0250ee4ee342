package org.scoutfs.archive.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.sim.KnownTree.Contents;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.format.Timespec;

/**
 * All trees that the volumes of a seed had, one for each change; their numbers are <i>moments</i>. One user changes a
 * volume, and syncs a mount before it uses another one: so each commit leaves one of these.
 */
final class TreeHistory {
    private final List<KnownTree> moments = new ArrayList<>(List.of(KnownTree.empty()));

    /** The last change that a call has returned from. */
    private int done;

    /** The last one that is certain to be durable. */
    private int durable;

    /** The first one since the last power failure or restore. */
    private int resumed;

    /** From one moment to another, both included. */
    record Span(int first, int last) {}

    KnownTree now() {
        return moments.getLast();
    }

    KnownTree at(int moment) {
        return moments.get(moment);
    }

    int last() {
        return moments.size() - 1;
    }

    int done() {
        return done;
    }

    int resumed() {
        return resumed;
    }

    /** The moments that a power failure can leave now. */
    Span uncertain() {
        return new Span(durable, last());
    }

    /** A change begins: from now on the volume may have this tree. */
    void begin(KnownTree next) {
        moments.add(next);
    }

    void end() {
        done = last();
    }

    /** The change that has begun has failed, and changed nothing. */
    void undo() {
        moments.set(last(), at(done));
        end();
    }

    /** @param moment what was {@link #done} when a sync of all mounts began that has succeeded */
    void synced(int moment) {
        durable = Math.max(durable, moment);
    }

    /** The contents that a file had within some moments, the oldest first. */
    List<Contents> contents(int id, Span span) {
        return moments.subList(span.first, span.last + 1).stream()
                .map(tree -> tree.nodes.get(id))
                .filter(Objects::nonNull)
                .map(node -> node.contents)
                .distinct()
                .toList();
    }

    /** The contents that a path had, of any file, from a moment on. */
    List<Contents> contents(String path, int first) {
        return moments.subList(first, moments.size()).stream()
                .map(tree -> tree.paths().get(path))
                .filter(node -> node != null && node.isRegular())
                .map(node -> node.contents)
                .distinct()
                .toList();
    }

    /** The first and the last moment of a span that had a tree. Compares all but the bytes of files. */
    Span find(SeenTree seen, Span within, Object what) {
        List<Integer> found = IntStream.rangeClosed(within.first, within.last)
                .filter(moment ->
                        at(moment).paths().size() == seen.paths.size() && difference(at(moment), seen) == null)
                .boxed()
                .toList();
        if (found.isEmpty()) {
            throw new AssertionError(what + " has none of the trees of " + within
                    + IntStream.rangeClosed(Math.max(within.first, within.last - 20), within.last)
                            .mapToObj(moment -> "\nas of change " + moment + ": " + difference(at(moment), seen))
                            .collect(Collectors.joining()));
        }
        return new Span(found.getFirst(), found.getLast());
    }

    /**
     * Goes on with the tree that a power failure or a snapshot has left.
     *
     * @return files that may have bytes of a write that was not synced, under the data_version from before it
     */
    Set<Integer> survived(SeenTree seen, Span uncertain) {
        int moment = find(seen, uncertain, "the volume").last;
        Set<Integer> torn = new TreeSet<>();
        KnownTree next = at(moment).copy();
        at(moment).paths().forEach((path, node) -> {
            if (node.isRegular()) {
                // blocks are written in place
                List<Contents> since = contents(node.id, new Span(moment, uncertain.last));
                SparseBytes bytes = seen.paths.get(path).bytes();
                if (bytes != null
                        && !bytes.isMixOf(
                                withFormer(since).map(one -> one.bytes).toList())) {
                    throw new AssertionError(path + " has " + bytes + " after the power failure, not " + since);
                }
                SeenTree.Inode inode = seen.paths.get(path);
                if (node.contents.mtime == null || since.size() > 1 && inode.onlineBlocks() > 0) {
                    torn.add(node.id);
                    next.put(
                            bytes == null
                                    ? node
                                    : node.withContents(new Contents(bytes, node.contents).at(inode.mtime())));
                }
            }
        });
        goOn(next, seen);
        return torn;
    }

    /** A change that was cut off may not have reached the volume. */
    private static Stream<Contents> withFormer(List<Contents> since) {
        Contents first = since.getFirst();
        return Stream.concat(since.stream(), Stream.ofNullable(first.mtime == null ? first.before : null));
    }

    /** Goes on with a tree that the volume has durably. */
    void goOn(KnownTree tree, SeenTree seen) {
        KnownTree next = tree.copy();
        tree.paths().forEach((path, node) -> {
            SeenTree.Inode inode = seen.paths.get(path);
            next.put(node.seenAs(inode.ino(), inode.mtime()));
        });
        begin(next);
        end();
        durable = done;
        resumed = done;
    }

    /** Null if there is none. */
    static @Nullable String difference(KnownTree tree, SeenTree seen) {
        if (!tree.paths().keySet().equals(seen.paths.keySet())) {
            return "names " + seen.paths.keySet() + ", not " + tree.paths().keySet();
        }
        for (Map.Entry<String, Node> path : tree.paths().entrySet()) {
            Node node = path.getValue();
            SeenTree.Inode inode = seen.paths.get(path.getKey());
            Timespec mtime = node.isRegular() ? node.contents.mtime : node.mtime;
            List<Object> expected = Arrays.asList(
                    node.ino == 0 ? inode.ino() : node.ino,
                    node.mode,
                    node.isDirectory() ? 2 + tree.subdirectories(node.id) : tree.links(node.id),
                    node.xattrs,
                    node.target,
                    node.isRegular() ? node.contents.bytes.size : inode.size(),
                    mtime == null ? inode.mtime() : mtime);
            List<Object> found = Arrays.asList(
                    inode.ino(),
                    inode.mode(),
                    inode.links(),
                    inode.xattrs(),
                    inode.target(),
                    inode.size(),
                    inode.mtime());
            if (!expected.equals(found)) {
                return path.getKey() + " has " + found + ", not " + expected;
            }
        }
        return null;
    }
}
