package org.scoutfs.archive.sim;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Modes;

/** The files that a volume has to have at one moment. Copies share what has not changed. */
final class KnownTree {
    static final int ROOT = 0;

    /** What was in a file from one change of its contents to the next. */
    static final class Contents {
        final SparseBytes bytes;
        final @Nullable Contents before;

        /** Null as long as the volume has not said so. */
        @Nullable
        Timespec mtime;

        Contents(SparseBytes bytes, @Nullable Contents before) {
            this.bytes = bytes;
            this.before = before;
        }

        Contents at(Timespec time) {
            mtime = time;
            return this;
        }

        /** These, and all that the file had before. */
        Stream<Contents> andEarlier() {
            return Stream.iterate(this, Objects::nonNull, one -> one.before);
        }

        boolean isAtLeast(Contents other) {
            return andEarlier().anyMatch(other::equals);
        }

        @Override
        public String toString() {
            return "(" + bytes + ", " + mtime + ")";
        }
    }

    /** An inode. What only the volume knows is added when it has answered. */
    static final class Node {
        final int id;
        final int mode;
        final SortedMap<String, String> xattrs;
        final @Nullable String target;
        final @Nullable Contents contents;
        /** 0 as long as nobody knows. */
        long ino;

        /** Of what has no contents. */
        @Nullable
        Timespec mtime;

        private Node(
                int id,
                int mode,
                SortedMap<String, String> xattrs,
                @Nullable String target,
                @Nullable Contents contents,
                long ino,
                @Nullable Timespec mtime) {
            this.id = id;
            this.mode = mode;
            this.xattrs = xattrs;
            this.target = target;
            this.contents = contents;
            this.ino = ino;
            this.mtime = mtime;
        }

        static Node of(int id, int mode, @Nullable String target, @Nullable Contents contents) {
            return new Node(id, mode, new TreeMap<>(), target, contents, 0, null);
        }

        Node withMode(int permissions) {
            return new Node(id, mode & Modes.S_IFMT | permissions, xattrs, target, contents, ino, mtime);
        }

        Node withContents(Contents next) {
            return new Node(id, mode, xattrs, target, next, ino, mtime);
        }

        /** @param value null to remove it */
        Node withXattr(String name, @Nullable String value) {
            SortedMap<String, String> next = new TreeMap<>(xattrs);
            if (value == null) {
                next.remove(name);
            } else {
                next.put(name, value);
            }
            return new Node(id, mode, next, target, contents, ino, mtime);
        }

        /** With what only the volume knows. */
        Node seenAs(long seenIno, Timespec seenMtime) {
            Contents known = contents == null || contents.mtime != null
                    ? contents
                    : new Contents(contents.bytes, contents).at(seenMtime);
            return new Node(id, mode, xattrs, target, known, seenIno, seenMtime);
        }

        @Override
        public String toString() {
            return "inode " + ino;
        }

        /** A directory whose names change. */
        Node touched() {
            return new Node(id, mode, xattrs, target, contents, ino, null);
        }

        boolean isDirectory() {
            return Modes.isDirectory(mode);
        }

        boolean isRegular() {
            return Modes.isRegular(mode);
        }
    }

    /** A name in a directory. */
    record Name(int dir, String name, int id) {}

    final Map<Integer, Node> nodes;
    final Map<Integer, SortedMap<String, Integer>> names;

    private final SortedMap<String, Node> paths = new TreeMap<>();

    private KnownTree(Map<Integer, Node> nodes, Map<Integer, SortedMap<String, Integer>> names) {
        this.nodes = nodes;
        this.names = names;
    }

    /** A new volume. */
    static KnownTree empty() {
        Node root = Node.of(ROOT, Modes.S_IFDIR | 0755, null, null);
        root.ino = 1;
        return new KnownTree(new HashMap<>(Map.of(ROOT, root)), new HashMap<>(Map.of(ROOT, new TreeMap<>())));
    }

    KnownTree copy() {
        return new KnownTree(new HashMap<>(nodes), new HashMap<>(names));
    }

    Node node(int id) {
        Node node = nodes.get(id);
        if (node == null) {
            throw new IllegalStateException("no node " + id);
        }
        return node;
    }

    SortedMap<String, Integer> namesIn(int dir) {
        return names.getOrDefault(dir, new TreeMap<>());
    }

    void put(Node node) {
        nodes.put(node.id, node);
        if (node.isDirectory()) {
            names.putIfAbsent(node.id, new TreeMap<>());
        }
    }

    /** @param id null to remove the name */
    void name(int dir, String name, @Nullable Integer id) {
        SortedMap<String, Integer> next = new TreeMap<>(namesIn(dir));
        Integer former = id == null ? next.remove(name) : next.put(name, id);
        names.put(dir, next);
        put(node(dir).touched());
        if (former != null && links(former) == 0) {
            nodes.remove(former);
            names.remove(former);
        }
    }

    int links(int id) {
        return (int) allNames().stream().filter(name -> name.id == id).count();
    }

    int subdirectories(int dir) {
        return (int) namesIn(dir).values().stream()
                .filter(id -> node(id).isDirectory())
                .count();
    }

    /** The regular files that are not empty. */
    List<Node> files() {
        return nodes.values().stream()
                .filter(node -> node.isRegular() && node.contents.bytes.size > 0)
                .toList();
    }

    List<Name> allNames() {
        return names.entrySet().stream()
                .flatMap(dir -> dir.getValue().entrySet().stream()
                        .map(entry -> new Name(dir.getKey(), entry.getKey(), entry.getValue())))
                .toList();
    }

    /** Whether one directory is another one or in it. */
    boolean isWithin(int dir, int other) {
        return dir == other
                || namesIn(other).values().stream().anyMatch(id -> node(id).isDirectory() && isWithin(dir, id));
    }

    /** The tree does not change after this call. */
    SortedMap<String, Node> paths() {
        if (paths.isEmpty()) {
            add("/", ROOT);
        }
        return paths;
    }

    private void add(String path, int id) {
        paths.put(path, node(id));
        namesIn(id).forEach((name, child) -> add((path.equals("/") ? path : path + "/") + name, child));
    }
}
