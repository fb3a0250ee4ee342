package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/** Keeps a copy of each store's header in the volume, and writes a lost header again from it. */
public final class HeaderKeeper {
    private static final String PREFIX = CatalogKeeper.ROOT_MARKS + "header.";

    private HeaderKeeper() {}

    private static String attribute(long store) {
        return PREFIX + HexFormat.of().toHexDigits(store);
    }

    static void remember(VolumeFile root, ArchiveStore store) throws FsException {
        if (!store.headerText().equals(root.record(attribute(store.id())))) {
            root.setRecord(attribute(store.id()), store.headerText());
        }
    }

    /**
     * Writes the header of a store again if it is lost, and the place proves to be that store. An empty mount point,
     * another store, and a store that was given to another volume get none.
     *
     * @return whether it was written
     */
    public static boolean repair(Volume volume, long id, ObjectStorage control, ArchiveStore.Places places)
            throws FsException, IOException {
        String text;
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            text = root.record(attribute(id));
        }
        if (text == null || !isLost(control)) {
            return false;
        }
        StoreHistory history = NewStore.history(text, control);
        boolean proved = history != null
                ? History.hasToken(volume, id, history.token())
                : isMounted(control) && NewStore.hasSeparateContents(text, places);
        if (!proved) {
            return false;
        }
        NewStore.prepare(control);

        control.put(NewStore.HEADER, (text + "\n").getBytes(US_ASCII));
        return true;
    }

    /** A header with unknown text may be that of a later release, and is never replaced. */
    private static boolean isLost(ObjectStorage control) throws IOException {
        ObjectStorage.Info header = control.info(NewStore.HEADER);
        return header == null || header.bytes() == 0;
    }

    private static boolean isMounted(ObjectStorage control) {
        Path directory = control.directory();
        return directory == null || Files.isDirectory(directory.resolve("tmp"));
    }
}
