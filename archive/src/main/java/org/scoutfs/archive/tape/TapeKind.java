package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.agent.Outlook;
import org.scoutfs.archive.agent.Plan;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Layout;
import org.scoutfs.archive.store.LayoutKind;
import org.scoutfs.archive.upkeep.Sweeper;
import org.scoutfs.error.FsException;

/** The kind of store that keeps its contents on cartridges. */
public final class TapeKind implements LayoutKind, Sweeper, Outlook {
    @Override
    public Layout open(ObjectStorage control, long storeId) {
        return new TapeLayout(control, storeId);
    }

    @Override
    public void sweep(Sweeper.Job job) throws FsException, IOException {
        TapeSweep.run(job);
    }

    @Override
    public String finishPurge(ArchiveStore store, String name) throws IOException {
        for (String folder : List.of(FetchedCopies.RESULTS, FetchedCopies.PIECES)) {
            List<String> fetched = new ArrayList<>();
            store.storage().forEach(folder, object -> fetched.add(object.name()));
            store.storage().delete(fetched);
        }
        List<String> barcodes = TapeStores.data(store).cartridges().all().stream()
                .filter(cartridge -> !cartridge.isEmpty())
                .map(CartridgeRecord::barcode)
                .toList();
        return barcodes.isEmpty()
                ? ""
                : "its cartridges, also those on a shelf, and their indexes keep the contents and names that they had."
                        + " Put them into the library, and run 'scoutfs tape repack -p MOUNT --store " + name + " "
                        + String.join(" ", barcodes)
                        + "'. Once is enough, also if you repeat this purge. Destroy those that are lost or retired."
                        + " The files that stay keep the paths under which they were written";
    }

    @Override
    public Plan adjust(Plan plain, FileStatus file, List<ArchiveStore> stores, long nowSeconds) throws IOException {
        return new TapeOutlook(file, plain, nowSeconds).adjust(stores);
    }
}
