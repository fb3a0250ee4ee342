package org.scoutfs.archive.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeChanges;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;

/** A volume that changes at random, and says its changes as a reader of the real one does. */
final class ModelVolume implements VolumeChanges {
    static final int FORMAT_VERSION = 2;

    private static final class Node {
        final InodeItem item = new InodeItem();
        final TreeMap<Long, Entry> entries = new TreeMap<>();
        List<CatalogInode.Xattr> xattrs = List.of();

        boolean isDirectory() {
            return DirentType.DIRECTORY.isOf(item.mode());
        }
    }

    private final Random random;
    private final TreeMap<Long, Node> nodes = new TreeMap<>();
    private long nextIno = 1000;
    long seq = 1;

    ModelVolume(Random random) {
        this.random = random;
        newNode(1, DirentType.DIRECTORY);
    }

    private Node newNode(long ino, DirentType type) {
        Node node = new Node();
        node.item.setMode(type.modeBits() | 0640);
        node.item.setNlink(type == DirentType.DIRECTORY ? 2 : 1);
        node.item.setNextReaddirPos(2);
        nodes.put(ino, node);
        touch(node);
        return node;
    }

    private void touch(Node node) {
        node.item.setMetaSeq(seq);
        node.item.setVersion(node.item.version() + 1);
    }

    private long anyOf(Collection<Long> inos) {
        return inos.stream().skip(random.nextInt(inos.size())).findFirst().orElseThrow();
    }

    private long directory() {
        return anyOf(nodes.keySet().stream()
                .filter(ino -> nodes.get(ino).isDirectory())
                .toList());
    }

    /** Some changes of any kind, in one commit. */
    void change(int count) {
        seq++;
        for (int i = 0; i < count; i++) {
            switch (random.nextInt(10)) {
                case 0, 1, 2, 3 -> create();
                case 4 -> write(anyOf(nodes.keySet()));
                case 5, 6 -> rename();
                case 7 -> remove();
                case 8 -> linkAgain();
                default -> removeTree();
            }
        }
    }

    private void create() {
        DirentType type = random.nextInt(3) == 0 ? DirentType.DIRECTORY : DirentType.REGULAR;
        // as volumes do: directories and other files have batches of their own
        long ino = type == DirentType.DIRECTORY ? nextIno++ : 10_000_000 + nextIno++;
        long in = directory();
        newNode(ino, type);
        addEntry(in, name(), ino, type);
    }

    private String name() {
        return "n" + random.nextInt(30);
    }

    void addEntry(long directory, String name, long ino, DirentType type) {
        Node in = nodes.get(directory);
        removeEntry(in, name);
        // gaps, as removed entries leave them: so a few entries are in several runs
        long pos = in.item.nextReaddirPos() + random.nextInt(100);
        in.item.setNextReaddirPos(pos + 1);
        in.entries.put(pos, new Entry(pos, ino, type.code(), name.getBytes(UTF_8)));
        touch(in);
    }

    private @Nullable Entry entry(Node directory, String name) {
        byte[] bytes = name.getBytes(UTF_8);
        return directory.entries.values().stream()
                .filter(entry -> Arrays.equals(entry.name(), bytes))
                .findFirst()
                .orElse(null);
    }

    private void removeEntry(Node directory, String name) {
        Entry entry = entry(directory, name);
        if (entry != null) {
            directory.entries.remove(entry.pos());
            touch(directory);
            drop(entry.ino());
        }
    }

    private void drop(long ino) {
        Node node = nodes.get(ino);
        if (node.isDirectory()) {
            List.copyOf(node.entries.values()).forEach(entry -> drop(entry.ino()));
            nodes.remove(ino);
        } else {
            node.item.setNlink(node.item.nlink() - 1);
            touch(node);
            if (node.item.nlink() == 0) {
                nodes.remove(ino);
            }
        }
    }

    private void write(long ino) {
        Node node = nodes.get(ino);
        node.item.setSize(random.nextInt(1_000_000));
        node.item.setDataVersion(node.item.dataVersion() + 1);
        node.item.setMtime(new Timespec(random.nextInt(1_000_000_000), random.nextInt(1_000_000_000)));
        byte[] value = new byte[random.nextInt(100)];
        random.nextBytes(value);
        node.xattrs =
                random.nextBoolean() ? List.of() : List.of(new CatalogInode.Xattr("user.a".getBytes(UTF_8), value));
        touch(node);
    }

    private @Nullable Entry anyEntry(Node directory) {
        return directory.entries.isEmpty() ? null : directory.entries.get(anyOf(directory.entries.keySet()));
    }

    private Set<Long> below(long ino) {
        Set<Long> below = new HashSet<>(Set.of(ino));
        nodes.get(ino).entries.values().stream()
                .filter(entry -> nodes.get(entry.ino()).isDirectory())
                .forEach(entry -> below.addAll(below(entry.ino())));
        return below;
    }

    private void rename() {
        Node from = nodes.get(directory());
        long to = directory();
        Entry entry = anyEntry(from);
        String name = name();
        if (entry == null
                || nodes.get(entry.ino()).isDirectory() && below(entry.ino()).contains(to)) {
            return;
        }
        Entry there = entry(nodes.get(to), name);
        if (there != null
                && (there.ino() == entry.ino() || nodes.get(there.ino()).isDirectory())) {
            return;
        }
        from.entries.remove(entry.pos());
        touch(from);
        touch(nodes.get(entry.ino()));
        addEntry(to, name, entry.ino(), DirentType.ofCode(entry.type()).orElseThrow());
    }

    private void linkAgain() {
        Entry entry = anyEntry(nodes.get(directory()));
        if (entry != null && !nodes.get(entry.ino()).isDirectory()) {
            Node node = nodes.get(entry.ino());
            node.item.setNlink(node.item.nlink() + 1);
            touch(node);
            addEntry(directory(), "l" + random.nextInt(1_000_000), entry.ino(), DirentType.REGULAR);
        }
    }

    private void remove() {
        Node directory = nodes.get(directory());
        Entry entry = anyEntry(directory);
        if (entry != null && !nodes.get(entry.ino()).isDirectory()) {
            removeEntry(directory, new String(entry.name(), UTF_8));
        }
    }

    private void removeTree() {
        Node directory = nodes.get(directory());
        Entry entry = anyEntry(directory);
        if (entry != null && nodes.size() > 30) {
            removeEntry(directory, new String(entry.name(), UTF_8));
        }
    }

    private static List<CatalogRecord> records(long ino, Node node) {
        SortedMap<Long, List<Entry>> parts = new TreeMap<>();
        node.entries
                .values()
                .forEach(entry -> parts.computeIfAbsent(CatalogEntries.part(entry.pos()), part -> new ArrayList<>())
                        .add(entry));
        List<CatalogInode.Run> runs = parts.keySet().stream()
                .map(part -> new CatalogInode.Run(part, 1))
                .toList();
        CatalogInode inode = new CatalogInode(node.item, node.xattrs, null, node.isDirectory() ? runs : null);
        List<CatalogRecord> records = new ArrayList<>();
        records.add(new CatalogRecord(ino, Kind.INODE, 0, inode.encode(FORMAT_VERSION)));
        parts.forEach((part, entries) ->
                records.add(new CatalogRecord(ino, Kind.ENTRIES, part, new CatalogEntries(entries).encode())));
        return records;
    }

    /** What a catalog of it has to be now. */
    List<String> records() {
        List<CatalogRecord> all = new ArrayList<>();
        nodes.forEach((ino, node) -> all.addAll(records(ino, node)));
        return all.stream().sorted(CatalogRecord.ORDER).map(ModelVolume::text).toList();
    }

    static String text(CatalogRecord record) {
        return record.ino() + " " + record.kind() + " " + record.part() + " " + Arrays.hashCode(record.value());
    }

    static List<String> read(CatalogSource source) throws FsException, IOException {
        List<String> all = new ArrayList<>();
        source.forEach(record -> all.add(text(record)));
        return all;
    }

    /** In no order, and some of them twice. */
    @Override
    public CommittedCatalog.Progress read(long afterSeq, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        List<CatalogRecord> changed = new ArrayList<>();
        nodes.forEach((ino, node) -> {
            if (Long.compareUnsigned(node.item.metaSeq(), afterSeq) > 0 || afterSeq == 0) {
                changed.addAll(records(ino, node));
            }
        });
        Collections.shuffle(changed, random);
        for (CatalogRecord record : changed) {
            if (random.nextInt(10) == 0 && record.ino() != 1) {
                visitor.record(new CatalogRecord(record.ino(), record.kind(), record.part(), new byte[3]));
            }
            visitor.record(record);
        }
        return new CommittedCatalog.Progress(seq, true);
    }

    /** The inode that a path leads to, as the model knows it. */
    long ino(List<byte[]> path) {
        long at = 1;
        for (byte[] name : path) {
            Entry entry = entry(nodes.get(at), new String(name, UTF_8));
            at = Objects.requireNonNull(entry).ino();
        }
        return at;
    }

    InodeItem item(List<byte[]> path) {
        return nodes.get(ino(path)).item.copy();
    }

    /** All paths that there are. */
    List<List<byte[]>> paths() {
        List<List<byte[]>> paths = new ArrayList<>(List.of(List.of()));
        addPaths(1, List.of(), paths);
        return paths;
    }

    private void addPaths(long directory, List<byte[]> to, List<List<byte[]>> paths) {
        for (Entry entry : nodes.get(directory).entries.values()) {
            List<byte[]> path = new ArrayList<>(to);
            path.add(entry.name());
            paths.add(path);
            addPaths(entry.ino(), path, paths);
        }
    }
}
