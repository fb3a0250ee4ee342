package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.StorageKind;
import org.scoutfs.archive.storage.StorageKinds;
import org.scoutfs.archive.storage.StorageOptions;
import org.scoutfs.archive.storage.s3.S3Options;
import org.scoutfs.archive.transfer.MemoryBudget;
import org.scoutfs.archive.transfer.StoreLinks;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/** Opens places: what a user names after {@code --store}, and what a volume remembers of its stores. */
public final class Storages {
    private Storages() {}

    /**
     * Writes nothing, and finds out with the first use whether it works.
     *
     * @param store path of a directory, or the place of a {@link StorageKind}, such as {@code s3://BUCKET/PREFIX}
     * @param options for remote places; an option in the place itself wins
     * @param host lives longer
     */
    public static ObjectStorage open(String store, StorageOptions options, Host host) throws IOException {
        if (isRemote(store)) {
            return StorageKinds.of(store).open(store, options, host);
        }
        if (isForbidden(store)) {
            throw StoreAccess.refused(store, new AccessDeniedException(store));
        }
        return new DirectoryStorage(NameText.path(store), host.random().nextLong());
    }

    /**
     * Returns a text that opens the same storage in the same way on any host, without options. It has no credentials.
     * The options of a later command apply where the text says nothing.
     */
    public static String fullPlace(String store, StorageOptions options) throws IOException {
        return isRemote(store)
                ? StorageKinds.of(store).fullPlace(store, options)
                : NameText.of(NameText.path(store).toAbsolutePath().normalize());
    }

    /** Returns a remote place without its options and without a slash at its end, and a directory as it is. */
    public static String withoutOptions(String place) {
        return isRemote(place) ? place.split("\\?", 2)[0].replaceFirst("(?<![:/])/+$", "") : place;
    }

    /** Opens a store, also one whose contents are in another place. */
    public static ArchiveStore openStore(String store, StorageOptions options, Host host) throws IOException {
        ObjectStorage storage = open(store, options, host);
        try {
            return ArchiveStore.open(
                    storage,
                    name -> open(name, options, host),
                    host.random().nextLong(),
                    StoreLinks.of(host, MemoryBudget.OF_PROCESS));
        } catch (IOException e) {
            storage.close();
            throw e;
        }
    }

    /** As {@link ArchiveStore#openControl}, with the settings of the environment. */
    public static ArchiveStore openControl(String store, Host host) throws IOException {
        return openControl(store, new S3Options(), host);
    }

    /** As {@link ArchiveStore#openControl}. */
    public static ArchiveStore openControl(String store, StorageOptions options, Host host) throws IOException {
        ObjectStorage storage = open(store, options, host);
        try {
            return ArchiveStore.openControl(storage, host.random().nextLong());
        } catch (IOException e) {
            storage.close();
            throw e;
        }
    }

    /** How a store is called in messages and labels: directories as paths, so without a slash at the end. */
    public static String shown(String store) {
        return isRemote(store) ? store : NameText.of(NameText.path(store));
    }

    /** Whether a store can be looked for: its directory is there, or it is remote. */
    public static boolean hasPlace(String store) {
        return isRemote(store) || Files.isDirectory(NameText.path(store));
    }

    /** Whether a directory has the mark of a store. */
    public static boolean holdsStore(String directory) {
        return Files.exists(NameText.path(directory).resolve(StoreHeader.NAME));
    }

    /** Whether the directory of a store is closed to this user. */
    public static boolean isForbidden(String store) {
        return !isRemote(store) && hasPlace(store) && !Files.isExecutable(NameText.path(store));
    }

    /** Whether a place is no directory. One of an unknown kind is remote too, and cannot be opened. */
    public static boolean isRemote(String place) {
        return StorageKinds.hasScheme(place);
    }
}
