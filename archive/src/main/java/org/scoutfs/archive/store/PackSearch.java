package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Finds a copy in a packed store by inode number and data version alone, for an administrator who vouches for it. This
 * is so rare that no index is kept for it: the packs are searched, the latest first.
 */
final class PackSearch {
    private final ObjectStorage storage;
    private final PackedLayout layout;

    PackSearch(ObjectStorage storage, PackedLayout layout) {
        this.storage = storage;
        this.layout = layout;
    }

    /** Returns the latest matching copy, or null if there is none. A copy outside a pack is preferred. */
    @Nullable
    CopyLocation find(long ino, long version) throws IOException {
        CopyLocation large = findLarge(ino, version);
        if (large != null) {
            return large;
        }
        List<ObjectStorage.Info> packs = new ArrayList<>();
        storage.forEach(PackWriter.PREFIX, packs::add);
        for (ObjectStorage.Info pack : packs.reversed()) {
            for (CopyLocation location : index(pack)) {
                if (location.name().ino() == ino && location.name().version() == version) {
                    return location;
                }
            }
        }
        return null;
    }

    private List<CopyLocation> index(ObjectStorage.Info pack) throws IOException {
        try {
            return PackIndex.read(storage, pack);
        } catch (ObjectException e) {
            return List.of();
        }
    }

    /** Lists the objects outside of packs whose names have this inode number and data version. */
    List<ObjectStorage.Info> ownObjects(long ino, long version) throws IOException {
        List<ObjectStorage.Info> objects = new ArrayList<>();
        storage.forEach(LargeName.folder(ino), object -> {
            LargeName name = LargeName.parse(object.name());
            if (name != null && name.ino() == ino && name.version() == version) {
                objects.add(object);
            }
            return true;
        });
        return objects;
    }

    private @Nullable CopyLocation findLarge(long ino, long version) throws IOException {
        List<ObjectStorage.Info> objects = ownObjects(ino, version);
        if (objects.isEmpty()) {
            return null;
        }
        ObjectStorage.Info latest =
                Collections.max(objects, Comparator.comparingLong(ObjectStorage.Info::modifiedSeconds));
        return layout.identify(latest, ino, version);
    }
}
