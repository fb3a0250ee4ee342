package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StorageKind;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * Opens storages and stores from the text of a place, as a user gives it with {@code --store} or as a volume remembers
 * it.
 */
public final class Storages {
    /** The start of a place that was meant for mount(8), scp or Windows, or of a URL that lacks a slash. */
    private static final Pattern SERVER = Pattern.compile("[^/]*:|\\\\\\\\");

    private Storages() {}

    /**
     * Opens the storage at a place. Writes nothing; only the first use shows whether the storage works.
     *
     * @param store the path of a directory, or the place of a {@link StorageKind}, such as {@code s3://BUCKET/PREFIX}
     * @param options the options for remote places; an option in the text of the place overrides them
     * @param host must outlive the storage
     */
    public static ObjectStorage open(String store, StorageOptions options, Host host) throws IOException {
        if (isRemote(store)) {
            return StorageKinds.of(store).open(store, options, host);
        }
        requirePath(store);
        if (isForbidden(store)) {
            throw StoreAccess.refused(store, new AccessDeniedException(store));
        }
        return new DirectoryStorage(NameText.path(store), host.random().nextLong());
    }

    /**
     * Returns a text that opens the same storage in the same way on any host, with the options built in but without
     * credentials. The options of a later command apply only where the text has none.
     */
    public static String fullPlace(String store, StorageOptions options) throws IOException {
        if (isRemote(store)) {
            return StorageKinds.of(store).fullPlace(store, options);
        }
        requirePath(store);
        return NameText.of(NameText.path(store).toAbsolutePath().normalize());
    }

    /** Refuses a place that names a server. */
    private static void requirePath(String place) throws IOException {
        if (SERVER.matcher(place).lookingAt()) {
            // The message leaves out the place, which may contain a password.
            throw new IOException(
                    "a place such as HOST:/PATH or s3:/BUCKET is neither a directory nor a bucket: mount a file server"
                        + " and name the directory, write a bucket as s3://BUCKET/PREFIX, or begin a local path with /"
                        + " or ./");
        }
    }

    /** Returns where an object of a place is, for messages. */
    public static String where(String place, Object name) {
        return StorageKinds.withoutOptions(place) + "/" + name;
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

    /** Opens a store with {@link ArchiveStore#openControl}, using the S3 settings of the environment. */
    public static ArchiveStore openControl(String store, Host host) throws IOException {
        return openControl(store, new S3Options(), host);
    }

    /** Opens the control data of the store at a place, with {@link ArchiveStore#openControl}. */
    public static ArchiveStore openControl(String store, StorageOptions options, Host host) throws IOException {
        ObjectStorage storage = open(store, options, host);
        try {
            return ArchiveStore.openControl(storage, host.random().nextLong());
        } catch (IOException e) {
            storage.close();
            throw e;
        }
    }

    /** Returns a place as messages and labels show it. A directory has no trailing slash. */
    public static String displayName(String store) {
        return isRemote(store) ? store : NameText.of(NameText.path(store));
    }

    /** Whether a store could be at this place: the directory exists, or the place is remote. */
    public static boolean hasPlace(String store) {
        return isRemote(store) || Files.isDirectory(NameText.path(store));
    }

    /** Whether a directory has a store header. */
    public static boolean holdsStore(String directory) {
        return Files.exists(NameText.path(directory).resolve(StoreHeader.NAME));
    }

    /** Whether the place is a directory that this user has no permission to enter. */
    public static boolean isForbidden(String store) {
        return !isRemote(store) && hasPlace(store) && !Files.isExecutable(NameText.path(store));
    }

    /**
     * Whether a place is remote rather than a directory. A place with an unknown scheme counts as remote, but cannot be
     * opened.
     */
    public static boolean isRemote(String place) {
        return StorageKinds.hasScheme(place);
    }
}
