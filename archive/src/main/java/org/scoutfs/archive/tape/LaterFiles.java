package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.host.WallTime;
import org.scoutfs.libc.NameText;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.BytePath;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;

/**
 * Adds the files that were written to tape after the latest state to a rebuilt catalog. The indexes provide their
 * paths, owners, modes and checksums. They go into one more state of the same moment, so a restore needs no special
 * handling for them. Not thread-safe.
 */
final class LaterFiles {
    /**
     * How far back before the latest state tar files are searched. A file's record normally reaches a state within
     * minutes after the file was written.
     */
    private static final long SEARCHED_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private final Catalog catalog;
    private final CatalogState state;
    private final CatalogLookup lookup;
    private final StateTree tree;
    private final Map<Long, Found> found = new TreeMap<>();

    /** The latest data version that was found of one file, with its records by store id. */
    private record Found(SourceFile file, long writtenSeconds, Map<Long, ArchiveRecord> records) {}

    private LaterFiles(Catalog catalog, CatalogState state) throws IOException {
        this.catalog = catalog;
        this.state = state;
        this.lookup = catalog.lookup(state);
        this.tree = new StateTree(lookup);
    }

    /**
     * Adds the files that were written to tape after the latest state to the catalog, and returns how many files were
     * added or updated.
     *
     * @param stores the rebuilt stores of the same volume
     * @param report receives a line for each file that cannot get its original name
     */
    static int add(Catalog catalog, CatalogState latest, Host host, List<TapeData> stores, Consumer<String> report)
            throws FsException, IOException {
        LaterFiles later = new LaterFiles(catalog, latest);
        for (TapeData store : stores) {
            for (CartridgeRecord record : store.cartridges().all()) {
                later.search(store, record);
            }
        }
        if (!later.found.isEmpty()) {
            later.publish(HistoryId.after(latest.history(), host), report);
        }
        return later.found.size();
    }

    private void search(TapeData store, CartridgeRecord cartridge) throws FsException, IOException {
        for (int number = cartridge.last().fileNumber(); number > 0; number--) {
            TarFile tarFile = store.tarFile(cartridge.label(), number);
            if (tarFile == null) {
                continue;
            }
            if (tarFile.written().seconds() < state.unixSeconds() - SEARCHED_SECONDS) {
                return;
            }
            for (TapePiece piece : store.knownMembers(cartridge.label(), number)) {
                if (piece.isOfFile() && piece.member().isLastPiece()) {
                    consider(store, piece.origin(), piece.member());
                }
            }
        }
    }

    /**
     * Remembers a copy if the latest state lacks it. The time at which the copy was first written decides, because a
     * repack also copies files that were removed long ago.
     */
    private void consider(TapeData store, Address origin, Member last) throws FsException, IOException {
        SourceFile file = last.file();
        TarFile first = store.tarFile(origin);
        if (first == null || !isLacking(store, file, first.written().seconds())) {
            return;
        }
        List<TapePiece> pieces = store.pieces(origin);
        Found before = found.get(file.inode());
        if (pieces.isEmpty() || before != null && before.file.dataVersion() > file.dataVersion()) {
            return;
        }
        if (before == null
                || before.file.dataVersion() < file.dataVersion()
                || before.file.sizeBytes() != file.sizeBytes()) {
            before = new Found(file, first.written().seconds(), new TreeMap<>());
            found.put(file.inode(), before);
        }
        CopyLocation location = TapeObject.of(pieces).location(origin);
        before.records.putIfAbsent(
                store.storeId(),
                new ArchiveRecord(
                        store.storeId(),
                        location,
                        file.sizeBytes(),
                        time(file.mtime()),
                        before.writtenSeconds,
                        Objects.requireNonNullElse(last.sha256(), ""),
                        ""));
    }

    private boolean isLacking(TapeData store, SourceFile file, long writtenSeconds) throws FsException, IOException {
        boolean later = writtenSeconds >= state.unixSeconds();
        CatalogInode inode = lookup.inode(file.inode());
        if (inode == null) {
            // A file that is not in the state is added only if it was written later; otherwise it was removed before
            // the state.
            return later;
        }
        InodeItem item = inode.item();
        boolean recorded = ArchiveRecord.all(file.inode(), inode).entrySet().stream()
                .anyMatch(copy -> copy.getKey().store() == store.storeId()
                        && copy.getKey().version() >= file.dataVersion());
        if (recorded || !Modes.isRegular(item.mode())) {
            return false;
        }
        if (file.dataVersion() == item.dataVersion()) {
            return file.sizeBytes() == item.size()
                    && (later || time(file.mtime()).equals(item.mtime()));
        }
        // An older data version is added only if its path still leads to the inode: in an earlier history, the inode
        // number may have belonged to another file.
        return file.dataVersion() > item.dataVersion() ? later : tree.has(file.path(), file.inode());
    }

    /** The state gets a history of its own, because another store may have the real states after this moment. */
    private void publish(HistoryId history, Consumer<String> report) throws FsException, IOException {
        tree.beginNumbersAt(Math.max(lookup.superBlock().nextIno(), Collections.max(found.keySet()) + 1));
        try (CatalogUpdate update = catalog.update(history, state)) {
            // Of two files with one path, the later one gets the name.
            for (Found one : found.values().stream()
                    .sorted(Comparator.comparingLong(Found::writtenSeconds).reversed())
                    .toList()) {
                SourceFile file = one.file;
                CatalogInode inode = lookup.inode(file.inode());
                if (inode == null) {
                    inode = CatalogInode.of(StateTree.item(file, Modes.S_IFREG | file.mode()));
                    String path = tree.link(file);
                    if (!path.equals(file.path().latin1())) {
                        report.accept("the file /" + file.path() + " is newer than the catalog, and gets the name /"
                                + new BytePath(path));
                    }
                }
                update.add(new CatalogRecord(
                        file.inode(),
                        CatalogRecord.Kind.INODE,
                        0,
                        withContents(inode, one).encode()));
            }
            tree.addTo(update);
            update.publish(state.seq(), state.unixSeconds());
        }
    }

    private static CatalogInode withContents(CatalogInode inode, Found one) {
        List<CatalogInode.Xattr> xattrs = new ArrayList<>(inode.xattrs());
        one.records.forEach((store, record) -> {
            byte[] name = NameText.encode(ArchiveRecord.name(store));
            xattrs.removeIf(xattr -> Arrays.equals(xattr.name(), name));
            xattrs.add(new CatalogInode.Xattr(name, NameText.encode(record.text())));
        });
        if (one.file.dataVersion() <= inode.item().dataVersion() && inode.item().size() != 0) {
            return inode.withXattrs(xattrs);
        }
        InodeItem item = inode.item().copy();
        if (one.file.dataVersion() >= item.dataVersion()) {
            item.setSize(one.file.sizeBytes());
            item.setDataVersion(one.file.dataVersion());
            item.setMtime(time(one.file.mtime()));
        }
        return inode.withItem(item).withXattrs(xattrs).withoutHoles();
    }

    static Timespec time(WallTime time) {
        return new Timespec(time.seconds(), time.nanos());
    }
}
