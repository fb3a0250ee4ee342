package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.s3.S3Options;
import org.scoutfs.archive.storage.s3.S3Storage;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/** Opens what a user names after {@code --store}. */
public final class Storages {
    private static final String BUCKET = "s3://";

    private Storages() {}

    /**
     * Writes nothing, and finds out with the first use whether it works.
     *
     * @param store path of a directory, or {@code s3://BUCKET/PREFIX}
     * @param options for those in buckets
     * @param host lives longer
     */
    public static ObjectStorage open(String store, S3Options options, Host host) throws IOException {
        if (isForbidden(store)) {
            throw StoreAccess.refused(store, new AccessDeniedException(store));
        }
        if (!isBucket(store)) {
            return new DirectoryStorage(NameText.path(store), host.random().nextLong());
        }
        try {
            return S3Storage.open(store, options, host.clock(), host.random());
        } catch (NoClassDefFoundError e) {
            throw new IOException("only the commands of 'scoutfs archive' reach stores in buckets such as " + store, e);
        }
    }

    /** Opens a store, also one whose contents are in another place. */
    public static ArchiveStore openStore(String store, S3Options options, Host host) throws IOException {
        ObjectStorage storage = open(store, options, host);
        try {
            return ArchiveStore.open(
                    storage, name -> open(name, options, host), host.random().nextLong());
        } catch (IOException e) {
            storage.close();
            throw e;
        }
    }

    /** As {@link ArchiveStore#openControl}, with the settings of the environment. */
    public static ArchiveStore openControl(String store, Host host) throws IOException {
        ObjectStorage storage = open(store, new S3Options(), host);
        try {
            return ArchiveStore.openControl(storage, host.random().nextLong());
        } catch (IOException e) {
            storage.close();
            throw e;
        }
    }

    /** How a store is called in messages and labels: directories as paths, so without a slash at the end. */
    public static String shown(String store) {
        return isBucket(store) ? store : NameText.of(NameText.path(store));
    }

    /** Whether a store can be looked for: its directory is there, or it is in a bucket. */
    public static boolean hasPlace(String store) {
        return isBucket(store) || Files.isDirectory(NameText.path(store));
    }

    /** Whether the directory of a store is closed to this user. */
    public static boolean isForbidden(String store) {
        return !isBucket(store) && hasPlace(store) && !Files.isExecutable(NameText.path(store));
    }

    /** Whether the text names a bucket, and no directory. */
    public static boolean isBucket(String store) {
        return store.startsWith(BUCKET);
    }
}
