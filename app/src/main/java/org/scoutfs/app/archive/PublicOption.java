package org.scoutfs.app.archive;

import java.io.IOException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Option;

/** Refuses to copy files in the clear into a bucket that anybody can read, unless that is asked for. */
final class PublicOption {
    @Option(
            order = HelpLayout.RARE,
            names = "--insecure-public",
            description = "Allow a store without encryption in a bucket that anybody can read without keys.")
    private boolean allowed;

    boolean isAllowed() {
        return allowed;
    }

    void requirePrivate(ArchiveStore store) throws FsException, IOException {
        if (!allowed && store.isPublic()) {
            throw refusal(store.location());
        }
    }

    /** Checks the place of a new store before that is made, because an existing store cannot get a key. */
    void requirePrivate(ObjectStorage storage, KnownKey key) throws FsException, IOException {
        if (storage.isRemote() && !allowed && key.publicKey().isEmpty()) {
            NewStore.requireEmpty(storage);
            if (storage.isPublic()) {
                throw refusal(storage.location());
            }
        }
    }

    private static FsException refusal(String place) {
        return new FsException(
                Errno.EPERM,
                StorageKinds.withoutOptions(place) + " answers requests without keys, so anybody could read all files",
                new Advice("remove the anonymous access from the bucket, encrypt a new store with --key, or give"
                        + " --insecure-public"));
    }
}
