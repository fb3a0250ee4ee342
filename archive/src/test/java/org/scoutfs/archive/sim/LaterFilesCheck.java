package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.tape.TapeData;
import org.scoutfs.archive.tape.TapePiece;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;

/**
 * Checks the state that a rebuild makes of the files behind the last catalog. The volume never had exactly that tree,
 * so the check removes the state afterwards, and the restore takes the one below it.
 */
final class LaterFilesCheck {
    private final World world;
    private final TapeStore store;

    LaterFilesCheck(World world, TapeStore store) {
        this.world = world;
        this.store = store;
    }

    void run() throws FsException, IOException {
        List<CatalogState> states = store.catalog().states();
        if (states.isEmpty() || store.wasDamaged(states.getLast())) {
            return;
        }
        CatalogState latest = states.getLast();
        SeenTree now = SeenTree.of(store.catalog().lookup(latest));
        requireAllConfirmed(latest, now);
        if (states.size() == 1 || !store.isOfRebuild(latest)) {
            return;
        }
        SeenTree before = SeenTree.of(store.catalog().lookup(states.get(states.size() - 2)));
        before.paths.forEach((path, inode) -> world.require(
                now.paths.containsKey(path) && now.paths.get(path).ino() == inode.ino(),
                "%s has lost %s",
                latest,
                path));
        for (Map.Entry<String, SeenTree.Inode> file : now.paths.entrySet()) {
            requireOwnContents(file.getKey(), file.getValue(), before.paths.get(file.getKey()));
        }
        world.count(Event.LATER_FILES_RESTORED);
        StateObjects.delete(store.objects, List.of(latest));
        store.objects.delete(ExpectedStates.NOTES);
    }

    /**
     * Each record that it has added leads to a copy of this inode with this size, and no file has become an earlier
     * version.
     */
    private void requireOwnContents(String path, SeenTree.Inode inode, SeenTree.@Nullable Inode before)
            throws IOException {
        world.require(
                before == null
                        || before.stored().item().dataVersion()
                                <= inode.stored().item().dataVersion(),
                "%s has gone back",
                path);
        world.require(
                before != null
                        || !Modes.isRegular(inode.mode())
                        || !ArchiveRecord.all(inode.ino(), inode.stored()).isEmpty(),
                "%s has no copy",
                path);
        ArchiveRecord record = ArchiveRecord.of(inode.ino(), inode.stored(), store.direct());
        if (record != null
                && (before == null || !record.equals(ArchiveRecord.of(inode.ino(), before.stored(), store.direct())))) {
            SparseBytes bytes = store.read(record);
            world.require(
                    bytes == null ? store.wasDamaged(record) : bytes.size == record.size(),
                    "%s has got %s, which cannot be read",
                    path,
                    record);
        }
    }

    /** Without damage, and with one history and a right clock, all that was written after the state is in it. */
    private void requireAllConfirmed(CatalogState state, SeenTree tree) throws IOException {
        if (world.damaged || world.losses > 1 || world.has(Feature.SNAPSHOTS) || world.has(Feature.CLOCK_JUMPS)) {
            return;
        }
        Map<Long, Long> versions = new HashMap<>();
        tree.paths
                .values()
                .forEach(
                        inode -> versions.put(inode.ino(), inode.stored().item().dataVersion()));
        TapeData data = store.data();
        for (Address origin : store.pieces.keySet()) {
            TarFile tarFile = data.tarFile(origin);
            List<TapePiece> pieces = data.pieces(origin);
            if (tarFile != null && !pieces.isEmpty() && tarFile.written().seconds() > state.unixSeconds()) {
                SourceFile file = pieces.getFirst().member().file();
                world.require(
                        versions.getOrDefault(file.inode(), -1L) >= file.dataVersion(),
                        "%s lacks %s, which is on %s",
                        state,
                        file,
                        origin);
            }
        }
    }
}
