package org.scoutfs.archive;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.KnownTree.Contents;
import org.scoutfs.archive.KnownTree.Name;
import org.scoutfs.archive.KnownTree.Node;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/** Changes a volume at random, and notes in a {@link TreeHistory} before each call what it will have done. */
final class RandomUser {
    private static final int NODES = 30;
    private static final int NAMES = 12;
    private static final int SMALL_BYTES = 20_000;
    /** More than what shares an object of a packed store. */
    private static final int LARGE_BYTES = 1_300_000;

    private final Random random;
    private final TreeHistory history;
    private int nodes = KnownTree.ROOT;

    RandomUser(Random random, TreeHistory history) {
        this.random = random;
        this.history = history;
    }

    /** A call on an inode that is kept meanwhile. */
    @FunctionalInterface
    private interface Call {
        void run(long ino) throws FsException;
    }

    private static byte[] bytes(String text) {
        return EmbeddedVolume.bytes(text);
    }

    private static void with(Vfs vfs, Node node, Call call) throws FsException {
        vfs.lookup(EmbeddedVolume.CALLER, node.ino, bytes("."));
        try {
            call.run(node.ino);
        } finally {
            vfs.forget(node.ino, 1);
        }
    }

    /** Carries a change out that was noted. */
    @FunctionalInterface
    private interface Change {
        void run() throws FsException;
    }

    private void make(Vfs vfs, KnownTree next, List<Node> changed, Change change) throws FsException {
        history.begin(next);
        change.run();
        for (Node node : changed) {
            with(vfs, node, ino -> {
                Attributes now = vfs.getattr(ino);
                node.mtime = now.mtime();
                if (node.contents != null) {
                    node.contents.mtime = now.mtime();
                }
            });
        }
        history.end();
    }

    /** One change, or none. */
    void change(Vfs vfs) throws FsException {
        KnownTree next = history.now().copy();
        int dir = any(next.nodes.values().stream().filter(Node::isDirectory).toList()).id;
        List<Name> names = next.allNames();
        @Nullable Name name = names.isEmpty() ? null : any(names);
        if (name == null || next.nodes.size() < NODES && random.nextInt(4) == 0) {
            create(vfs, next, dir);
        } else if (random.nextInt(3) == 0) {
            changeNames(vfs, next, dir, name);
        } else {
            Node node = next.node(name.id());
            if (node.isRegular() && random.nextInt(4) != 0) {
                write(vfs, next, node);
            } else {
                setAttribute(vfs, next, node);
            }
        }
    }

    private <T> T any(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    private String newName() {
        return "n" + random.nextInt(NAMES);
    }

    private void create(Vfs vfs, KnownTree next, int dir) throws FsException {
        String name = newName();
        if (next.namesIn(dir).containsKey(name)) {
            return;
        }
        int kind = random.nextInt(6);
        String target = kind == 0 ? "t".repeat(1 + random.nextInt(300)) : null;
        int mode = kind == 0 ? Modes.S_IFLNK | 0777 : kind == 1 ? Modes.S_IFDIR | 0755 : Modes.S_IFREG | 0644;
        Node made = Node.of(
                ++nodes, mode, target, kind > 1 ? new Contents(history.nextContents(), new byte[0], null) : null);
        next.put(made);
        next.name(dir, name, made.id);
        Node parent = next.node(dir);
        make(
                vfs,
                next,
                List.of(parent, made),
                () -> with(vfs, parent, ino -> {
                    Attributes now = switch (kind) {
                        case 0 -> vfs.symlink(EmbeddedVolume.CALLER, ino, bytes(name), bytes("" + target));
                        case 1 -> vfs.mkdir(EmbeddedVolume.CALLER, ino, bytes(name), 0755);
                        default -> vfs.mknod(EmbeddedVolume.CALLER, ino, bytes(name), Modes.S_IFREG | 0644, 0);
                    };
                    made.ino = now.ino();
                    vfs.forget(now.ino(), 1);
                }));
        if (made.isRegular()) {
            KnownTree then = history.now().copy();
            write(vfs, then, then.node(made.id));
        }
    }

    private void changeNames(Vfs vfs, KnownTree next, int dir, Name name) throws FsException {
        Node node = next.node(name.id());
        Node from = next.node(name.dir());
        int what = random.nextInt(4);
        if (what == 0) {
            if (node.isDirectory() && !next.namesIn(node.id).isEmpty()) {
                return;
            }
            next.name(from.id, name.name(), null);
            Node parent = next.node(from.id);
            make(
                    vfs,
                    next,
                    List.of(parent),
                    () -> with(vfs, parent, ino -> {
                        if (node.isDirectory()) {
                            vfs.rmdir(EmbeddedVolume.CALLER, ino, bytes(name.name()));
                        } else {
                            vfs.unlink(EmbeddedVolume.CALLER, ino, bytes(name.name()));
                        }
                    }));
            return;
        }
        String newName = newName();
        Integer there = next.namesIn(dir).get(newName);
        if (what == 1) {
            if (there == null && !node.isDirectory()) {
                next.name(dir, newName, node.id);
                Node parent = next.node(dir);
                make(
                        vfs,
                        next,
                        List.of(parent),
                        () -> with(
                                vfs,
                                parent,
                                to -> with(vfs, node, ino -> {
                                    vfs.link(EmbeddedVolume.CALLER, ino, to, bytes(newName));
                                    vfs.forget(ino, 1);
                                })));
            }
            return;
        }
        boolean replaceable = there == null
                || there != node.id && !node.isDirectory() && !next.node(there).isDirectory();
        if (replaceable && !next.isWithin(dir, node.id)) {
            next.name(dir, newName, node.id);
            next.name(from.id, name.name(), null);
            Node source = next.node(from.id);
            Node target = next.node(dir);
            make(
                    vfs,
                    next,
                    List.of(source, target),
                    () -> with(
                            vfs,
                            source,
                            one -> with(
                                    vfs,
                                    target,
                                    other -> vfs.rename(
                                            EmbeddedVolume.CALLER,
                                            one,
                                            bytes(name.name()),
                                            other,
                                            bytes(newName),
                                            0))));
        }
    }

    private void setAttribute(Vfs vfs, KnownTree next, Node node) throws FsException {
        if (node.target != null) {
            return;
        }
        if (random.nextBoolean()) {
            int mode = random.nextInt(01000);
            Node changed = node.withMode(mode);
            next.put(changed);
            make(
                    vfs,
                    next,
                    List.of(),
                    () -> with(
                            vfs,
                            changed,
                            ino -> vfs.setattr(EmbeddedVolume.CALLER, ino, AttributeChanges.NONE.withMode(mode))));
            return;
        }
        String name = "user.a" + random.nextInt(3);
        boolean remove = node.xattrs.containsKey(name) && random.nextBoolean();
        String value = "v".repeat(random.nextInt(random.nextInt(8) == 0 ? 5000 : 50)) + random.nextInt(100);
        Node changed = node.withXattr(name, remove ? null : value);
        next.put(changed);
        make(
                vfs,
                next,
                List.of(),
                () -> with(vfs, changed, ino -> {
                    if (remove) {
                        vfs.removexattr(EmbeddedVolume.CALLER, ino, bytes(name));
                    } else {
                        vfs.setxattr(EmbeddedVolume.CALLER, ino, bytes(name), bytes(value), 0, false);
                    }
                }));
    }

    /** Replaces what files have by the same, and syncs it. */
    void writeAgain(Vfs vfs, Set<Integer> files) throws FsException {
        for (int file : files) {
            KnownTree next = history.now().copy();
            Node node = next.node(file);
            Contents before = Objects.requireNonNull(node.contents);
            Node changed = node.withContents(new Contents(history.nextContents(), before.bytes, before));
            next.put(changed);
            make(
                    vfs,
                    next,
                    List.of(changed),
                    () -> with(vfs, changed, ino -> {
                        vfs.setattr(EmbeddedVolume.CALLER, ino, AttributeChanges.NONE.withSize(0L));
                        write(vfs, ino, 0, before.bytes);
                    }));
        }
        int moment = history.done();
        vfs.syncfs();
        history.synced(moment);
    }

    private static void write(Vfs vfs, long ino, int offset, byte[] bytes) throws FsException {
        OpenFile file = vfs.open(EmbeddedVolume.CALLER, ino, Modes.O_RDWR);
        try {
            vfs.write(file, offset, MemorySegment.ofArray(bytes), false);
        } finally {
            vfs.release(file);
        }
    }

    /** Writes somewhere, appends or truncates. */
    private void write(Vfs vfs, KnownTree next, Node node) throws FsException {
        Contents before = node.contents;
        if (before == null) {
            throw new IllegalStateException("a file without contents");
        }
        int size = before.bytes.length;
        boolean truncate = size > 0 && random.nextInt(4) == 0;
        int offset = random.nextInt(40) == 0
                ? LARGE_BYTES
                : switch (random.nextInt(3)) {
                    case 0 -> 0;
                    case 1 -> size;
                    default -> random.nextInt(size + 1);
                };
        byte[] written = new byte[truncate ? 0 : 1 + random.nextInt(SMALL_BYTES)];
        random.nextBytes(written);
        int end = truncate ? (random.nextInt(3) == 0 ? 0 : random.nextInt(2 * size)) : offset + written.length;
        byte[] bytes = Arrays.copyOf(before.bytes, truncate ? end : Math.max(size, end));
        if (!truncate) {
            System.arraycopy(written, 0, bytes, offset, written.length);
        }
        Node changed = node.withContents(new Contents(history.nextContents(), bytes, before));
        next.put(changed);
        make(
                vfs,
                next,
                List.of(changed),
                () -> with(vfs, changed, ino -> {
                    if (truncate) {
                        vfs.setattr(EmbeddedVolume.CALLER, ino, AttributeChanges.NONE.withSize((long) end));
                        return;
                    }
                    write(vfs, ino, offset, written);
                }));
    }
}
