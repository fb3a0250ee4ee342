package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.past.RestoreStores;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Option;

/** The options that say which stores {@code restore}, {@code undelete} and {@code rollback} take contents from. */
final class RestoreSources {
    @Option(
            order = HelpLayout.RARE,
            names = "--only",
            description = "Use only the stores that are named. By default, the other stores of the same volume are"
                    + " used too.")
    private boolean only;

    @Option(
            order = HelpLayout.RARE,
            names = "--key",
            paramLabel = "FILE",
            description =
                    "Refuse each named store that is not encrypted with this key, as it may be forged. With or without"
                            + " this option, the key of an encrypted store must be in /etc/scoutfs/keys.")
    private @Nullable Path keyFile;

    /**
     * Open stores.
     *
     * @param namedFsids the volumes of the stores that the user has named
     */
    record Opened(StoreSet stores, List<Long> namedFsids) {}

    boolean isOnly() {
        return only;
    }

    /**
     * Opens the named stores, and those that they or a mounted volume know.
     *
     * @param known {@link ArchiveSettings#NONE} if no volume is mounted
     */
    Opened open(StoreOptions stores, ArchiveSettings known, Host host, Consumer<String> remarks)
            throws FsException, IOException {
        KnownKey key = keyFile == null ? KnownKey.NONE : KeyFiles.installed(keyFile);
        StoreOpener named = stores.openNamed(host, known);
        for (ArchiveStore store : named.opened()) {
            key.requireOf(store);
        }
        List<Long> fsids = named.opened().stream().map(ArchiveStore::fsid).toList();
        long now = host.clock().wallTime().seconds();
        return new Opened(RestoreStores.open(named, known, only, now, remarks).requireAny(remarks), fsids);
    }
}
