package org.scoutfs.archive.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.LibraryReport;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.TapeObject;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.cli.output.Amounts;
import org.scoutfs.tape.cartridge.Address;

/** What batches and cartridges mean for the {@link Explanation} of one file. Any host can find that out. */
final class TapeOutlook {
    private static final String UNSERVED = "waits for the agent with the tape drives; ask the administrator";

    private final RuledFile file;
    private final Explanation plain;
    private final long now;

    TapeOutlook(RuledFile file, Explanation plain, long now) {
        this.file = file;
        this.plain = plain;
        this.now = now;
    }

    Explanation explain(List<ArchiveStore> stores) throws IOException {
        Set<Long> copies = ArchiveRecord.copies(file.facts()).stream()
                .map(ArchiveRecord::store)
                .collect(Collectors.toSet());
        if (stores.stream().noneMatch(ArchiveStore::isTape)) {
            return plain;
        }
        if (plain.next() == Explanation.Step.ARCHIVE && plain.whenSeconds() != 0) {
            List<ArchiveStore> wanted = Objects.requireNonNullElse(file.rule().among(stores), List.of());
            return archive(wanted.stream()
                    .filter(store -> store.isTape() && !copies.contains(store.id()))
                    .toList());
        }
        List<ArchiveStore> sources =
                stores.stream().filter(store -> copies.contains(store.id())).toList();
        boolean onlyOnTape = file.state().offline() > 0
                && !sources.isEmpty()
                && sources.stream().allMatch(ArchiveStore::isTape);
        return onlyOnTape ? stage(sources) : plain;
    }

    private Explanation archive(List<ArchiveStore> stores) throws IOException {
        long when = plain.whenSeconds();
        for (ArchiveStore store : stores) {
            TapeProgress tape = progress(store);
            LibraryReport library = tape.library();
            if (library == null) {
                return with(0, UNSERVED);
            } else if (!tape.writeProblem().isEmpty()) {
                return with(0, "waits, since tape cannot be written now; ask the administrator");
            }
            boolean joins =
                    plain.whenSeconds() <= Math.max(now, library.queues().dueSeconds())
                            && library.queues().files() > 0;
            when = Math.max(
                    when,
                    joins
                            ? library.queues().dueSeconds()
                            : plain.whenSeconds() + store.tape().settings().waitSeconds());
        }
        String begins = when <= now ? "is due" : "begins within " + Amounts.longDuration(when - now);
        return stores.isEmpty()
                ? plain
                : with(
                        when,
                        "archived with a batch for tape that " + begins
                                + (plain.whenSeconds() > now ? ", if it does not change" : ""));
    }

    private Explanation stage(List<ArchiveStore> stores) throws IOException {
        boolean requested = plain.text().equals(Explanation.REQUESTED);
        String absent = "";
        for (ArchiveStore store : stores) {
            LibraryReport library = progress(store).library();
            List<String> barcodes = barcodes(store);
            if (library != null && !barcodes.isEmpty()) {
                barcodes.removeAll(Set.copyOf(library.stock().present()));
                if (barcodes.isEmpty()) {
                    return requested ? with(0, "staged from tape when its cartridge has its turn") : plain;
                }
                absent = absent.isEmpty() ? barcodes.getFirst() : absent;
            }
        }
        if (absent.isEmpty()) {
            return requested ? with(0, UNSERVED) : plain;
        }
        return requested
                ? with(0, "waits for the cartridge " + absent + ", which cannot be loaded now; ask the administrator")
                : with(plain.whenSeconds(), plain.text() + "; its cartridge " + absent + " cannot be loaded now");
    }

    private List<String> barcodes(ArchiveStore store) throws IOException {
        ArchiveRecord record = ArchiveRecord.of(file.facts(), store);
        Address origin = record == null ? null : TapeObject.origin(record.place());
        // not what this agent remembers: another host may have repacked the copy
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

    /** It does not ask who has the lock: closing that file would take the lock from this process. */
    private TapeProgress progress(ArchiveStore store) throws IOException {
        return TapeProgress.of(
                store.statuses().list().stream()
                        .map(AgentStatuses.Status::values)
                        .toList(),
                now);
    }

    private Explanation with(long whenSeconds, String text) {
        return new Explanation(plain.rule(), plain.copies(), plain.wanted(), plain.next(), whenSeconds, text);
    }
}
