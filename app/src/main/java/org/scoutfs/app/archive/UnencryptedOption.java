package org.scoutfs.app.archive;

import java.util.List;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Option;

/** Refuses to copy files that are encrypted so far into a store without a key, unless that is asked for. */
final class UnencryptedOption {
    private static final String NAME = "--insecure-unencrypted";

    @Option(names = NAME, description = "Allow files that are encrypted so far to go into a store without encryption.")
    private boolean allowed;

    void checkHeir(StoreSet stores, ArchiveStore retiring, ArchiveStore heir) throws FsException {
        if (!retiring.publicKey().isEmpty() && heir.publicKey().isEmpty()) {
            refuse(stores.shown(retiring.id()), stores.shown(heir.id()), "add a store with --key as the heir");
        }
    }

    /**
     * Checks a store without a key that is to get copies under a name. It is refused if it takes the place of an
     * encrypted store of that name, or if all stores in use are encrypted. If none is in use, all others count.
     */
    void checkAdded(ArchiveSettings settings, String name) throws FsException {
        List<KnownStore> used = settings.stores().stream()
                .filter(store -> store.state().isUsable())
                .toList();
        List<KnownStore> all = used.isEmpty() ? settings.stores() : used;
        for (KnownStore other : settings.stores().reversed()) {
            if (isEncrypted(other)
                    && (other.name().equals(name)
                            || all.contains(other) && all.stream().allMatch(UnencryptedOption::isEncrypted))) {
                refuse(other.shown(), name, "make the new store with --key");
            }
        }
    }

    private static boolean isEncrypted(KnownStore store) {
        return !store.key().publicKey().isEmpty();
    }

    private void refuse(String encrypted, String plain, String remedy) throws FsException {
        if (!allowed) {
            throw new FsException(
                    Errno.EPERM,
                    "the store " + encrypted + " is encrypted, and " + plain + " would get its files in the clear",
                    new Advice(remedy + "; or, if you want that, repeat this command with " + NAME));
        }
    }
}
