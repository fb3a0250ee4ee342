package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.agent.Plan;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.tape.cartridge.Address;

/**
 * Adjusts the {@link Explanation} of one file for the batches and cartridges of tape stores. It works on any host,
 * because it needs no drive.
 */
final class TapeOutlook {
    private static final String UNSERVED = "waits for the agent with the tape drives";

    private final FileStatus file;
    private final Plan plain;
    private final long now;

    TapeOutlook(FileStatus file, Plan plain, long now) {
        this.file = file;
        this.plain = plain;
        this.now = now;
    }

    Plan adjust(List<ArchiveStore> stores) throws IOException {
        Set<Long> copies = file.copies().stream().map(ArchiveRecord::store).collect(Collectors.toSet());

        if (plain.step() == Explanation.Step.ARCHIVE && plain.whenSeconds() != 0) {

            return archive(stores.stream()
                    .filter(store ->
                            TapeStores.isTapeStore(store) && file.lacking().contains(store.id()))
                    .toList());
        }
        List<ArchiveStore> sources =
                stores.stream().filter(store -> copies.contains(store.id())).toList();
        boolean onlyOnTape = file.state().offline() > 0
                && !sources.isEmpty()
                && sources.stream().allMatch(TapeStores::isTapeStore);
        return onlyOnTape ? stage(sources) : plain;
    }

    private Plan archive(List<ArchiveStore> stores) throws IOException {
        long when = plain.whenSeconds();
        for (ArchiveStore store : stores) {
            TapeProgress tape = progress(store);
            LibraryReport library = tape.library();
            if (library == null) {
                return plain.blocked(UNSERVED);
            } else if (!tape.writeProblem().isEmpty()) {
                return plain.blocked("waits, since tape cannot be written now");
            }
            boolean joins =
                    plain.whenSeconds() <= Math.max(now, library.queues().dueSeconds())
                            && library.queues().files() > 0;
            when = Math.max(
                    when,
                    joins
                            ? library.queues().dueSeconds()
                            : plain.whenSeconds()
                                    + TapeStores.data(store).settings().waitSeconds());
        }
        String begins = when <= now ? "is due" : "begins within " + Amounts.longDuration(when - now);
        return stores.isEmpty()
                ? plain
                : plain.with(
                        when,
                        "archived with a batch for tape that " + begins
                                + (plain.whenSeconds() > now ? ", if it does not change" : ""));
    }

    private Plan stage(List<ArchiveStore> stores) throws IOException {
        boolean requested = plain.step() == Explanation.Step.STAGE && plain.hold() == Plan.Hold.NONE;
        String absent = "";
        for (ArchiveStore store : stores) {
            LibraryReport library = progress(store).library();
            List<String> barcodes = barcodes(store);
            if (library != null && !barcodes.isEmpty()) {
                barcodes.removeAll(Set.copyOf(library.stock().present()));
                if (barcodes.isEmpty()) {
                    return requested
                            ? plain.with(0, "staged from tape as soon as a drive is free for its cartridge")
                            : plain;
                }
                absent = absent.isEmpty() ? barcodes.getFirst() : absent;
            }
        }
        if (absent.isEmpty()) {
            return requested ? plain.blocked(UNSERVED) : plain;
        }
        return requested
                ? plain.blocked("waits for the cartridge " + absent + ", which cannot be loaded now")
                : plain.with(plain.whenSeconds(), plain.text() + "; its cartridge " + absent + " cannot be loaded now");
    }

    private List<String> barcodes(ArchiveStore store) throws IOException {
        ArchiveRecord record = ArchiveRecord.of(file.facts(), store);
        Address origin = record == null ? null : TapeObject.origin(record.location());
        // Bypasses this agent's cache, because another host may have repacked the copy.
        TapeData data = new TapeData(store.storage(), store.id());
        List<String> barcodes = new ArrayList<>();
        if (origin == null || data.stateOf(origin) == CartridgeRecord.State.LOST) {
            return barcodes;
        }
        while (true) {
            List<Address> found = data.locate(origin, barcodes.size());
            if (found.isEmpty()) {
                return barcodes;
            }
            barcodes.add(found.getFirst().barcode());
        }
    }

    /**
     * Reads the last report of the store's agent. Does not check who holds the lock, because closing the lock file
     * would drop this process's own lock.
     */
    private TapeProgress progress(ArchiveStore store) throws IOException {
        return TapeProgress.lastReported(store, now);
    }
}
