package org.scoutfs.archive.past;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.Timespec;

/**
 * Stores in directories whose states and objects a test writes itself, to have those that agents leave only by chance.
 */
public final class WrittenStates {
    /** Of the first state; the others follow by the minute. */
    public static final long TIME = 1_800_000_000;

    public final List<ArchiveStore> stores = new ArrayList<>();
    public long seconds = TIME;

    private final Map<String, Node> names = new TreeMap<>();
    private final Map<String, Long> positions = new HashMap<>();
    private HistoryId history = new HistoryId(1, 0);
    private @Nullable CatalogState latest;
    private long nextIno = 1000;
    private long nextPosition = 2;
    private long seq;

    /** An inode. */
    public static final class Node {
        public final long ino;
        public final InodeItem item = new InodeItem();
        public final Map<String, String> xattrs = new TreeMap<>();
        public @Nullable List<CatalogInode.Run> runs;
        private byte[] contents = new byte[0];

        private Node(long ino, DirentType type) {
            this.ino = ino;
            item.setMode(type.modeBits() | (type == DirentType.DIRECTORY ? 0755 : 0644));
        }

        public Node write(String text) {
            return write(text.getBytes(UTF_8));
        }

        public Node write(byte[] bytes) {
            contents = bytes.clone();
            item.setSize(bytes.length);
            item.setDataVersion(item.dataVersion() + 1);
            item.setMtime(new Timespec(TIME + item.dataVersion(), (int) ino));
            return touch();
        }

        private Node touch() {
            item.setVersion(item.version() + 1);
            return this;
        }

        public CopyLocation archive(ArchiveStore store) throws IOException {
            return copy(store, store.recordName());
        }

        public CopyLocation interim(ArchiveStore store) throws IOException {
            return copy(store, ArchiveRecord.interimName(store));
        }

        private CopyLocation copy(ArchiveStore store, String attribute) throws IOException {
            try (ObjectWriter writer =
                    store.write(new FileVersion(ino, item.dataVersion(), item.size(), 0, item.mtime()))) {
                for (int at = 0; at < contents.length; at += ArchiveStore.PART_BYTES) {
                    writer.addPart(MemorySegment.ofArray(contents)
                            .asSlice(at, Math.min(ArchiveStore.PART_BYTES, contents.length - at)));
                }
                CopyLocation location = writer.finish();
                xattrs.put(attribute, new ArchiveRecord(store.id(), location, item.size(), item.mtime(), TIME).text());
                touch();
                return location;
            }
        }
    }

    public WrittenStates(Path... roots) throws IOException {
        for (Path root : roots) {
            TestStores.createPacked(root, stores.size() + 1, 77);
            stores.add(ArchiveStore.open(root, 1));
        }
        names.put("", new Node(1, DirentType.DIRECTORY));
    }

    public static Catalog catalog(ArchiveStore store) {
        return new Catalog(store.storage());
    }

    /** A new file, in the place of what has the name. */
    public Node create(String path, String text) {
        return link(path, new Node(nextIno++, DirentType.REGULAR).write(text));
    }

    public Node mkdir(String path) {
        return link(path, new Node(nextIno++, DirentType.DIRECTORY));
    }

    public Node link(String path, Node node) {
        names.put(path, node.touch());
        positions.put(path, nextPosition++);
        return node;
    }

    public Node remove(String path) {
        return Objects.requireNonNull(names.remove(path));
    }

    /** The next state is complete, and begins a new history in which numbers and positions come again. */
    public void goBack() throws IOException {
        history = new HistoryId(history.number() + 1, 0);
        latest = null;
        names.keySet().retainAll(List.of(""));
        nextIno = 1000;
        nextPosition = 2;
    }

    /** Writes a state to the first store, and copies it to the others. */
    public CatalogState publish() throws FsException, IOException {
        Catalog first = catalog(stores.getFirst());
        CatalogState state;
        try (CatalogUpdate update = first.update(history, latest)) {
            update.add(new CatalogRecord(0, Kind.VOLUME, 0, superBlock()));
            for (Map.Entry<String, Node> name : names.entrySet()) {
                add(update, name.getKey(), name.getValue());
            }
            state = update.publish(++seq, seconds);
        }
        for (ArchiveStore store : stores.subList(1, stores.size())) {
            new CatalogCopier(catalog(store)).copyLatest(state, List.of(first));
        }
        seconds += 60;
        latest = state;
        return state;
    }

    private static byte[] superBlock() {
        SuperBlock block = new SuperBlock();
        block.setFormatVersion(2);
        byte[] bytes = new byte[SuperBlock.SIZE];
        block.write(MemorySegment.ofArray(bytes), 0);
        return bytes;
    }

    private void add(CatalogUpdate update, String path, Node node) throws IOException {
        List<CatalogInode.Run> runs = node.runs;
        node.item.setNlink((int) names.values().stream().filter(node::equals).count());
        if (DirentType.DIRECTORY.isOf(node.item.mode())) {
            runs = List.of(new CatalogInode.Run(0, 1));
            node.item.setNextReaddirPos(nextPosition);
            update.add(new CatalogRecord(node.ino, Kind.ENTRIES, 0, entries(path + "/")));
        }
        List<CatalogInode.Xattr> xattrs = new ArrayList<>();
        node.xattrs.forEach(
                (name, value) -> xattrs.add(new CatalogInode.Xattr(name.getBytes(UTF_8), value.getBytes(UTF_8))));
        update.add(
                new CatalogRecord(node.ino, Kind.INODE, 0, new CatalogInode(node.item, xattrs, null, runs).encode()));
    }

    private byte[] entries(String directory) {
        Map<Long, CatalogEntries.Entry> entries = new TreeMap<>();
        names.forEach((path, node) -> {
            if (path.startsWith(directory) && path.indexOf('/', directory.length()) < 0) {
                long position = Objects.requireNonNull(positions.get(path));
                int type = DirentType.ofMode(node.item.mode()).orElseThrow().code();
                byte[] name = path.substring(directory.length()).getBytes(UTF_8);
                entries.put(position, new CatalogEntries.Entry(position, node.ino, type, name));
            }
        });
        return new CatalogEntries(List.copyOf(entries.values())).encode();
    }
}
