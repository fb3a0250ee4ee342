package org.scoutfs.archive.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * The two objects with which a store can be read without this program: the description of its formats, and a reader in
 * Python.
 */
public final class RecoveryKit {
    public static final String DESCRIPTION = "README";
    public static final String PROGRAM = "recover.py";

    private RecoveryKit() {}

    /**
     * Writes those of the two objects that are missing, or differ from this program's. Cartridges carry their own
     * instructions.
     */
    public static void update(ArchiveStore store) throws IOException {
        if (store.layout().needsDrives()) {
            return;
        }
        ObjectStorage storage = store.storage();
        for (String name : List.of(DESCRIPTION, PROGRAM)) {
            byte[] own = bytes(name);
            ObjectStorage.Info there = storage.info(name);
            if (there == null
                    || there.bytes() != own.length
                    || !there.cold() && !Arrays.equals(own, storage.get(name))) {
                storage.put(name, own);
            }
        }
    }

    private static byte[] bytes(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(RecoveryKit.class.getResourceAsStream(name), name)) {
            return in.readAllBytes();
        }
    }
}
