package org.scoutfs.archive.tape.maintenance;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * Searches the catalogs for copies in other stores of data versions that no file of the volume has any more. Not
 * thread-safe.
 */
final class EarlierCopies {
    /**
     * The maximum number of data versions that one repack searches for, to limit memory use. The next repack searches
     * for the rest.
     */
    private static final int MAX_VERSIONS = 500_000;

    private final StoreSet stores;
    private final ArchiveStore own;
    private final Set<Version> wanted = new HashSet<>();
    private final Map<Version, Set<Copy>> found = new HashMap<>();

    private record Version(long ino, long number, long size) {}

    EarlierCopies(StoreSet stores, ArchiveStore own) {
        this.stores = stores;
        this.own = own;
    }

    /**
     * Returns the copies that were found for a file. If the file was not searched for yet, returns none and includes it
     * in the next {@link #search}.
     */
    List<Copy> of(SourceFile file) {
        Version version = new Version(file.inode(), file.dataVersion(), file.sizeBytes());
        if (!found.containsKey(version) && found.size() + wanted.size() < MAX_VERSIONS) {
            wanted.add(version);
        }
        return List.copyOf(found.getOrDefault(version, Set.of()));
    }

    /**
     * Reads the catalogs to find copies of all files that were asked for since the last search. Returns whether it
     * found any.
     */
    boolean search() throws IOException {
        if (wanted.isEmpty() || stores.all().size() == 1) {
            return false;
        }
        wanted.forEach(version -> found.put(version, new LinkedHashSet<>()));
        for (ArchiveStore store :
                stores.all().stream().filter(store -> !stores.isDown(store)).toList()) {
            try {
                new Catalog(store.storage(), stores.clock())
                        .forEachInode((_, ino, inode) ->
                                ArchiveRecord.all(ino, inode).keySet().forEach(this::add));
            } catch (FsException e) {
                throw new IOException(
                        "the catalog of " + store.location() + " cannot be read: " + Failures.reason(e), e);
            }
        }
        boolean any = wanted.stream()
                .anyMatch(version -> !found.getOrDefault(version, Set.of()).isEmpty());
        wanted.clear();
        return any;
    }

    private void add(ArchiveRecord record) {
        Set<Copy> copies = found.get(new Version(record.object().ino(), record.version(), record.size()));
        for (ArchiveStore store : stores.all()) {
            if (copies != null && store.id() == record.store() && store.id() != own.id()) {
                copies.add(new Copy(store, record.location()));
            }
        }
    }
}
