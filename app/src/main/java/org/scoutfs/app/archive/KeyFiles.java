package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.archive.backend.AgeKey;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.store.FailureDomain;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** Checks the key files that an administrator names. */
final class KeyFiles {
    private KeyFiles() {}

    /**
     * Returns the key in a file, which must be among the keys of this host, because agents and later commands look only
     * there.
     */
    static KnownKey installed(Path file) throws FsException, IOException {
        List<AgeKey> keys = Keyring.read(file);
        if (keys.size() > 1) {
            throw new FsException(
                    Errno.EINVAL, NameText.of(file) + " has several keys", new Advice("name a file with one key"));
        }
        Keyring host = Keyring.ofHost();
        try {
            return new KnownKey(host.find(keys.getFirst().publicKey(), "").publicKey(), false);
        } catch (IOException e) {
            throw new FsException(
                    Errno.ENOENT,
                    "the key in " + NameText.of(file) + " is not installed on this host",
                    new Advice(
                            "copy the file into " + NameText.of(host.path()) + " on each host, readable only by root"));
        }
    }

    /** Throws unless a file is a copy of the key of a store, and survives the loss of the hosts. */
    static void requireCopy(Path copy, Path mount, KnownStore store) throws FsException, IOException {
        String wanted = store.key().publicKey();
        if (wanted.isEmpty()) {
            throw new FsException(
                    Errno.EINVAL,
                    "the volume knows no key of the store " + store.shown(),
                    new Advice("only a store from 'scoutfs archive store add --key' has one"));
        }
        if (Keyring.read(copy).stream().map(AgeKey::publicKey).noneMatch(wanted::equals)) {
            throw new FsException(
                    Errno.EINVAL,
                    "that is not the key of the store " + store.shown(),
                    new Advice("its public key is " + wanted));
        }
        requireApart(copy, mount, store);
    }

    /** Throws if a key file would be lost with the hosts' keys, the volume or the store, or at the next boot. */
    static void requireApart(Path copy, Path mount, KnownStore store) throws FsException, IOException {
        if (FailureDomain.of(copy).equals(FailureDomain.MEMORY)) {
            throw new FsException(
                    Errno.EINVAL,
                    NameText.of(copy) + " is on a file system in memory, so it is gone after the next boot",
                    new Advice("name the copy on the medium on which you keep it; see encryption.md"));
        }
        requireOtherFileSystem(copy, Keyring.ofHost().path(), "the keys of this host");
        requireOtherFileSystem(copy, mount, "the volume");
        if (!Storages.isRemote(store.place())) {
            requireOtherFileSystem(copy, NameText.path(store.place()), "the store");
        }
    }

    static void requireOtherFileSystem(Path file, Path other, String what) throws FsException, IOException {
        if (Files.exists(other) && Files.getAttribute(file, "unix:dev").equals(Files.getAttribute(other, "unix:dev"))) {
            throw new FsException(
                    Errno.EINVAL,
                    NameText.of(file) + " is on the same file system as " + what + ", so both would be lost together",
                    new Advice("keep the key elsewhere; see encryption.md"));
        }
    }
}
