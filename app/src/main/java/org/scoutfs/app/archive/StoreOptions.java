package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.s3.S3Options;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The stores that a command of {@code scoutfs archive} works on. */
public final class StoreOptions {
    @Option(
            names = {"-s", "--store"},
            paramLabel = "STORE",
            required = true,
            description = "Use this store: a directory, or s3://BUCKET/PREFIX. Repeat the option for several stores.")
    private List<String> stores = List.of();

    @Mixin
    private S3Options buckets = new S3Options();

    /** As the user named them. */
    List<String> names() {
        return stores;
    }

    ObjectStorage storage(String store, Host host) throws IOException {
        return Storages.open(store, buckets, host);
    }

    /** All stores that were named. */
    public List<ArchiveStore> open(Host host) throws FsException {
        List<ArchiveStore> opened = new ArrayList<>();
        for (String store : stores) {
            try {
                opened.add(Storages.openStore(store, buckets, host));
            } catch (IOException e) {
                Errno errno = e.getCause() instanceof AccessDeniedException
                        ? Errno.EACCES
                        : e.getCause() instanceof ObjectException ? Errno.EIO : Errno.ENOENT;
                throw new FsException(errno, Reason.of(e), e);
            }
        }
        requireApart(opened);
        return opened;
    }

    /** Two stores that use the same attribute of files would take each other's records away. */
    private static void requireApart(List<ArchiveStore> stores) throws FsException {
        Map<String, ArchiveStore> records = new HashMap<>();
        for (ArchiveStore store : stores) {
            ArchiveStore other = records.put(store.recordName(), store);
            if (other != null) {
                throw new FsException(
                        Errno.EINVAL,
                        other.id() == store.id()
                                ? other.location() + " and " + store.location() + " are the same store"
                                : "of several stores only one can be of version 1 or 2: make " + store.location()
                                        + " anew with 'scoutfs archive init'");
            }
        }
    }
}
