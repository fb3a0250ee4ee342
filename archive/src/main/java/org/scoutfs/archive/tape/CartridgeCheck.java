package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.cartridge.Label;

/**
 * The job of {@code scoutfs archive verify --cartridge}: reads whole cartridges, one in each drive, and updates the
 * store's control data to match them. Its arguments are barcodes, or {@link #OLDER_THAN} and a number of seconds, of
 * which 0 selects all.
 */
public final class CartridgeCheck {
    public static final String KIND = "verify";

    public static final String OLDER_THAN = "--older-than";

    private final JobContext job;
    private final ArchiveStore store;
    private final TapeData data;

    private CartridgeCheck(JobContext job) {
        this.job = job;
        this.store = job.store();
        this.data = TapeStores.data(store);
    }

    public static void run(JobContext job) throws FsException, IOException {
        CartridgeCheck check = new CartridgeCheck(job);
        List<String> arguments = job.arguments();
        List<String> barcodes = arguments.size() == 2 && arguments.getFirst().equals(OLDER_THAN)
                ? check.due(Long.parseLong(arguments.getLast()))
                : Barcodes.resolve(job, arguments);
        if (barcodes.isEmpty()) {
            job.line("no cartridge is due");
        }
        job.forEach(job.drives(), barcodes, "verify", check::verify);
        Staging staging = job.staging();
        if (staging != null && job.problems() > 0) {
            // A cartridge also holds copies of files that have since been removed or changed. Their damage notes are
            // not needed.
            DamagedCopies.removeObsolete(staging.volume(), job.store());
        }
    }

    /**
     * Returns the cartridges to verify: those with damaged records, and those with tar files that were not verified
     * within the given time.
     */
    private List<String> due(long ageSeconds) throws IOException {
        store.check(Need.READ);
        data.clearCaches();
        long since =
                ageSeconds == 0 ? Long.MAX_VALUE : job.host().clock().wallTime().seconds() - ageSeconds;
        List<CartridgeRecord> unread = UnreadCartridges.since(data, Math.max(1, since));
        List<String> barcodes = new ArrayList<>(data.cartridges().damaged());
        unread.forEach(record -> barcodes.add(record.barcode()));
        return barcodes;
    }

    private void verify(String barcode) throws IOException {
        // Clears the caches, because the cached data may no longer be in the warm place.
        data.clearCaches();
        CartridgeRecord before = data.cartridges().get(barcode);
        if (before != null && (before.is(State.LOST) || before.is(State.DISABLED))) {
            throw new IOException(before.obstacles());
        }
        if (before == null || before.is(State.UNSEEN)) {
            before = recordFromLabel(barcode);
        }
        try (CartridgeTurns turns = job.turns(before.label())) {
            before = UnseenCartridge.adoptLaterLabel(job, turns, true) ? job.record(barcode) : before;
        }
        Label label = before.label();
        long began = job.host().clock().wallTime().seconds();
        try (CartridgeTurns turns = job.turns(label)) {
            turns.mount();
            int expected = data.lastFileNumber(data.cartridges().require(label));
            CartridgeScan scan = new CartridgeScan(turns, label.location(), job::problem, job::progress);
            scan.run();
            if (scan.end() <= expected && !scan.hasProblems()) {
                scan.damaged(
                        "it ends before tape file " + scan.end() + ", but its last tape file should be " + expected);
            }
            long files = scan.hasProblems() ? nameDamagedFiles(turns, scan) : 0;
            int errors = before.errors();
            // The cartridge is sound only if its error count is unchanged, because a recall may have failed on it while
            // the scan had given up the drive.
            data.cartridges()
                    .change(
                            label,
                            now -> now.verified(began, !scan.hasProblems() && now.errors() == errors)
                                    .readUpTo(scan.hasProblems() ? 0 : scan.end() - 1));
            TapeDamage.removeRepaired(job);
            job.line(barcode + ": read " + ByteSizes.humanSpaced(scan.bytes()) + "; "
                    + (scan.recorded() == 0 ? "" : "indexes made anew " + scan.recorded() + "; ")
                    + (scan.hasProblems()
                            ? "damaged files " + files + "; it is suspect: run "
                                    + TapeStores.command("repack", store.location(), "--retire " + barcode)
                            : "all is sound"));
        }
    }

    /**
     * Returns the record for the label on an unseen, retired or unknown cartridge. A cartridge without a record is
     * closed for writing, because the lost record may have had a reason to close it.
     */
    private CartridgeRecord recordFromLabel(String barcode) throws IOException {
        Label label = CartridgeTurns.labelOf(job.library(), barcode, job::isStopped);
        if (!label.store().equals(data.store())) {
            throw new IOException("it is " + ShownText.of(label.barcode()) + " of store " + ShownText.of(label.store())
                    + ", not of " + data.store());
        }
        if (!label.barcode().equals(barcode)) {
            throw new IOException("its label says " + label.barcode() + "; give it that barcode");
        }
        if (data.cartridges().takeBack(label)) {
            job.line(barcode + UnseenCartridge.TAKEN_BACK);
        } else if (data.cartridges().get(barcode) == null) {
            data.cartridges().put(CartridgeRecord.of(label).with(State.UNSEEN).with(State.FULL));
            job.line(barcode + ": its record is made anew; it is not written until 'scoutfs tape set --state open'");
        }
        return UnseenCartridge.recordOf(data, label);
    }

    private long nameDamagedFiles(CartridgeTurns turns, CartridgeScan scan) throws IOException {

        FileNames names = new FileNames(job);
        NeededMembers members = new NeededMembers(job, turns.label(), _ -> true);
        members.forEach(number -> !scan.isSound(number), (piece, copy) -> {
            try {
                // A piece that a repack has copied is not checked, because damage here does not affect its file.
                if (copy == null) {
                    turns.check(piece);
                }
            } catch (DamagedObjectException e) {
                names.add(piece, "is damaged");
                TapeDamage.note(store, piece, e);
            }
            return true;
        });
        for (int number : members.filesWithoutIndex()) {
            job.problem("cartridge " + turns.label().barcode() + ": the contents of tape file " + number
                    + " are unknown, since the store lacks its index too");
        }
        return names.count();
    }
}
