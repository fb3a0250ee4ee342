package org.scoutfs.archive.tape.rebuild;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Archive;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;

/** Counts the files on tape that a state has no records of, since they were written too late for it. */
final class NewerFiles {
    /** A file gets its record, and a state has that, minutes after it was written. */
    private static final long SEARCHED_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private NewerFiles() {}

    /** By barcode, of their last pieces. */
    static SortedMap<String, Long> count(ArchiveStore store, Catalog catalog, CatalogState state)
            throws FsException, IOException {
        SortedMap<String, Long> counts = new TreeMap<>();
        CatalogLookup lookup = catalog.lookup(state);
        for (CartridgeRecord record : TapeStores.data(store).cartridges().all()) {
            for (int number = record.last().fileNumber(); number > 0; number--) {
                Archive archive = TapeStores.data(store)
                        .archive(new Address(record.barcode(), record.label().labelling(), number, 0));
                long after = archive == null ? 0 : archive.written().seconds() - state.unixSeconds();
                if (after < -SEARCHED_SECONDS) {
                    break;
                }
                for (Member member : archive == null ? List.<Member>of() : archive.members()) {
                    if (isNewer(store, lookup, member, after >= 0)) {
                        counts.merge(record.barcode(), 1L, Long::sum);
                    }
                }
            }
        }
        return counts;
    }

    private static boolean isNewer(ArchiveStore store, CatalogLookup lookup, Member member, boolean late)
            throws FsException, IOException {
        SourceFile file = member.file();
        if (file.kind() != SourceFile.Kind.USER || member.isVoid() || !member.isLastPiece()) {
            return false;
        }
        CatalogInode inode = lookup.inode(file.inode());
        if (inode == null) {
            return late;
        }
        ArchiveRecord record = ArchiveRecord.of(file.inode(), inode, store);
        return record == null || Long.compareUnsigned(record.version(), file.dataVersion()) < 0;
    }
}
