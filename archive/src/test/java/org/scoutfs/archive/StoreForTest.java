package org.scoutfs.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A directory with an archive store, and what it has to give back. */
final class StoreForTest {
    /** Agents are not asked whose store it is. */
    private static final long FSID = 1;

    private final Path root;
    private final boolean packed;
    private Map<Integer, Integer> archived = Map.of();
    private TreeHistory.Promise promise = TreeHistory.Promise.NOTHING;

    /** @param id among those of a volume */
    StoreForTest(Path root, boolean packed, long id) throws IOException {
        this.root = root;
        this.packed = packed;
        if (packed) {
            TestStores.createPacked(root, id, FSID);
        } else {
            TestStores.createVersion1(root, id, FSID);
        }
    }

    Path root() {
        return root;
    }

    /** Contents that have a record in the volume, by id of the file; later ones have higher numbers. */
    Map<Integer, Integer> archived() {
        return archived;
    }

    void archived(Map<Integer, Integer> more) {
        Map<Integer, Integer> all = new TreeMap<>(archived);
        more.forEach((id, number) -> all.merge(id, number, Math::max));
        archived = Map.copyOf(all);
    }

    /** What it has to give back, if nothing else comes. */
    TreeHistory.Promise promise() {
        return promise;
    }

    void promise(TreeHistory.Promise next) {
        promise = next;
    }

    /** A volume was made of a store, and this one belongs to it now. */
    void follow(boolean fromThis) {
        promise = fromThis ? promise : TreeHistory.Promise.NOTHING;
        archived = promise.contents();
    }

    @Override
    public String toString() {
        return packed ? "packed store" : "store";
    }
}
