package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.library.Mount;

/**
 * The job of {@code scoutfs tape repack}: copies the needed files of cartridges to other cartridges, and then erases or
 * retires the sources. Its arguments are the barcodes of the sources, {@link #TO} and {@link #RETIRE}. Each pair of
 * drives works on one source.
 */
public final class Repack {
    public static final String KIND = "repack";

    /**
     * The prefix of an argument that names a destination barcode, in which {@code *} stands for any characters. Without
     * such an argument, any cartridge can be a destination.
     */
    public static final String TO = "--to=";

    /** The argument that retires sound sources too, instead of erasing them for reuse. */
    public static final String RETIRE = "--retire";

    private static final String LOCK = "repack-lock";

    /** The maximum number of times that a source is copied because a destination turned out to be damaged. */
    private static final int MAX_ROUNDS = 3;

    private final JobContext job;

    private final TapeData data;

    private final boolean retire;
    private final Predicate<String> destinations;
    private final Label label;
    private final NeededMembers members;
    private final ReadBack readBack;

    /** The tar files with the copy of the catalog that replaces the source's copies. */
    private List<Address> catalog = List.of();

    /** Prepares the repack of one source. */
    private Repack(JobContext job, Label label, Predicate<String> destinations) throws IOException {
        this.job = job;
        this.data = job.data();
        this.retire = job.arguments().contains(RETIRE);
        this.destinations = destinations;
        this.label = label;
        this.members = new NeededMembers(job, label, destinations);
        this.readBack = new ReadBack(job, label);
    }

    static void run(JobContext job) throws IOException {
        job.requireOwnCartridges();
        String to = job.arguments().stream()
                .filter(argument -> argument.startsWith(TO))
                .map(argument -> Pattern.quote(argument.substring(TO.length())).replace("*", "\\E.*\\Q"))
                .collect(Collectors.joining("|"));
        Predicate<String> allowed = Pattern.compile(to.isEmpty() ? ".*" : to, Pattern.CASE_INSENSITIVE)
                .asMatchPredicate();
        List<String> typed = job.arguments().stream()
                .filter(argument -> !argument.startsWith(TO) && !argument.equals(RETIRE))
                .toList();
        try (ObjectStorage.Held lock = job.store().storage().tryLock(LOCK)) {
            if (lock == null) {
                throw new IOException("another repack works on this store: wait until it has ended");
            }
            List<String> sources = Barcodes.resolve(job, typed);
            Set<String> occupied = new ConcurrentSkipListSet<>(sources);
            job.forEach(Math.max(1, job.drives() / 2), sources, "repack", barcode -> {
                job.data().clearCaches();
                String result = job.data().cartridges().get(barcode) == null
                                && job.data().cartridges().wasRetired(barcode)
                        ? requireRightlyRetired(job, barcode)
                        : new Repack(job, job.record(barcode).label(), allowed.and(other -> !occupied.contains(other)))
                                .repack();
                if (result != null) {
                    job.data().removeFormerTarFiles(barcode);
                    ReadBack.deleteNote(job.store(), barcode);
                    TapeDamage.removeRepaired(job);
                    job.line(barcode + result);
                    // Once a source is free, it can be a destination for the next ones.
                    occupied.remove(barcode);
                }
            });
        }
    }

    /**
     * Returns what follows the barcode in the line about a cartridge that is now free or retired; null if it is kept.
     */
    private @Nullable String repack() throws FsException, IOException {
        CartridgeRecord before = data.cartridges().require(label);
        requireSeenOrLost(before);

        if (!retire && isFree(before)) {
            return " is free";
        }
        boolean lost = before.is(State.LOST);
        boolean copies = !members.areCopied();
        if (copies || members.hasCatalog()) {
            requireDrivesAndDestination(copies && !lost);
        }
        if (!lost) {
            closeForWriting();
        }
        MemberCopier copier = new MemberCopier(job, label, members, destinations);
        for (int round = 1; !copy(copier, lost); round++) {
            if (round == MAX_ROUNDS) {
                throw new IOException("its copies were damaged " + round + " times; check the drives");
            }
        }
        String copied = "copied " + ByteSizes.humanSpaced(copier.bytes()) + "; it ";
        CartridgeRecord checked = data.cartridges().require(label);
        requireSeenOrLost(checked);
        boolean emptied = isEmptied(checked);
        // A trusted cartridge was just read to its end, so its indexes show all that it has.
        boolean indexed = checked.isTrusted()
                || new MissingCopies(job, checked, !members.filesWithoutIndex().isEmpty()).areAllIndexed();
        if (!emptied || !indexed) {
            TapeDamage.removeRepaired(job);
            job.line(label.barcode() + ": " + copied + "is kept");
            return null;
        }
        return ": " + copied + eraseOrRetire(checked);
    }

    private static void requireSeenOrLost(CartridgeRecord record) throws IOException {
        if (record.is(State.UNSEEN) && !record.is(State.LOST)) {
            throw new IOException(record.obstacles());
        }
    }

    /** Throws if a retired cartridge has needed copies. A store may have retired ones that were never read. */
    private static String requireRightlyRetired(JobContext job, String barcode) throws IOException {
        TapeData data = job.data();
        if (data.cartridges().wasRetiredUnread(barcode)
                && NamedCopies.count(
                                job,
                                origin -> origin.barcode().equals(barcode),
                                copy -> data.pieces(copy.origin()).isEmpty())
                        > 0) {
            throw new IOException("it was retired, but files or kept states need it; put it into the library, and "
                    + TapeStores.verifyCommand(job.store(), barcode) + " takes it back");
        }
        return " is retired";
    }

    /**
     * Throws if the cartridge has a later label than its record. The copies of its former contents may then be on
     * cartridges whose records are out of date too.
     */
    private void requireKnownLabel(CartridgeTurns turns) throws IOException {
        if (UnseenCartridge.adoptLaterLabel(job, turns, false)) {
            throw new IOException("it has other contents than the warm place has recorded; repeat the command after"
                    + " 'scoutfs tape rebuild --all'");
        }
    }

    /**
     * Returns whether a cartridge is open and empty. The cartridge itself is read too, because the warm place may have
     * gone back in time.
     */
    private boolean isFree(CartridgeRecord record) throws IOException {
        if (record.state() != State.OPEN || data.lastFileNumber(record) > 0) {
            return false;
        }
        try (CartridgeTurns turns = job.turns(record.label())) {
            requireKnownLabel(turns);
            new CartridgeScan(turns, record.last(), job::line, job::progress).run();
        }
        return data.cartridges().require(record.label()).equals(record);
    }

    /** Checks, before anything is changed, that there are enough drives and a destination cartridge. */
    private void requireDrivesAndDestination(boolean twoDrives) throws IOException {
        if (twoDrives && job.library().drives() < 2) {
            throw new IOException("copying from one cartridge to another needs two tape drives in service");
        }
        if (data.cartridges().all().stream()
                .noneMatch(other -> other.state() == State.OPEN && destinations.test(other.barcode()))) {
            throw new IOException("no other cartridge with room "
                    + (job.arguments().stream().anyMatch(argument -> argument.startsWith(TO))
                            ? "matches --to"
                            : "is labelled")
                    + ": label one with "
                    + TapeStores.command("label", job.store().location(), "--blank 1"));
        }
    }

    /**
     * Closes a source for writing, while it is mounted, because a writer checks the record once it has the cartridge.
     * Also records the tar files that a killed writer may have left unrecorded.
     */
    private void closeForWriting() throws IOException {
        try (CartridgeTurns turns = job.turns(label)) {
            requireKnownLabel(turns);
            Mount mount = turns.mount();
            data.cartridges().change(label, record -> record.with(State.FULL));
            if (!CartridgeGate.isErased(mount, label)) {
                new CartridgeScan(turns, data.cartridges().require(label).last(), job::line, job::progress).run();
                // Checks the label again, because the scan may have moved to another drive, which may have been the
                // first that could read it.
                requireKnownLabel(turns);
            }
        }
    }

    /**
     * Copies the needed members and the catalog, and reads the copies back.
     *
     * @return false if copies have to be made again
     */
    private boolean copy(MemberCopier copier, boolean lost) throws FsException, IOException {
        if (!lost) {
            copier.fromCartridge();
        }
        Staging staging = job.staging();
        if (staging != null) {
            copier.fromElsewhere(staging);
        }
        catalog = members.hasCatalog() ? copier.writeCatalog() : List.of();

        return readBack.run(members, catalog);
    }

    /**
     * Returns whether every needed member has a copy that was read back. If not, reports what keeps the cartridge from
     * being erased or retired.
     */
    private boolean isEmptied(CartridgeRecord source) throws IOException {

        for (Address tarFile : catalog) {
            CartridgeRecord cartridge = data.cartridgeOf(tarFile);
            if (cartridge == null || !cartridge.isTrusted()) {
                throw new IOException("its copy of the catalog was written to " + tarFile.barcode()
                        + ", which is suspect now; repeat the command");
            }
        }
        FileNames names = new FileNames(job);
        members.forEach((piece, copy) -> {
            if (copy == null || !readBack.has(copy)) {
                names.add(piece, copy == null ? "could not be copied" : "was not read back");
            }
            return true;
        });
        if (names.count() > 0) {
            job.problem(label.barcode() + ": " + Counted.of(names.count(), "file")
                    + " left; what was copied no longer depends on it. "
                    + (job.staging() == null
                            ? "Repeat this while the agent runs, because it can read the volume and the other"
                                    + " stores"
                            : "Repeat this when another copy can be read. A retired cartridge may still have"
                                    + " one, and 'scoutfs archive verify --cartridge' takes it back. A file that"
                                    + " is replaced or removed is no longer needed once 'scoutfs archive prune'"
                                    + " has dropped its copy"));
        }
        // Any other cartridge may never give its indexes back, so MissingCopies answers for it.
        boolean lacksIndex = source.isTrusted() && !members.filesWithoutIndex().isEmpty();
        if (lacksIndex) {
            job.problem(label.barcode() + ": the store lacks the index of tape file "
                    + members.filesWithoutIndex().getFirst()
                    + ", which 'scoutfs archive verify --cartridge' reads from the cartridge");
        }
        return names.count() == 0 && !lacksIndex;
    }

    private String eraseOrRetire(CartridgeRecord checked) throws FsException, IOException {
        CartridgeGate gate = new CartridgeGate(job, label, readBack);

        CartridgeRecord record = data.cartridges().require(label);
        if (retire
                || !checked.isTrusted()
                || !record.isTrusted()
                || data.cartridges().isRetired(label)) {
            if (checked.isTrusted()) {
                gate.requireUnwanted();
            }
            data.cartridges().retire(checked);
            CatalogOnTape.markOutdated(job.store(), job.libraries().writers(job.store()));
            if (record.is(State.LOST)) {
                return "is retired, since it was lost"
                        + (record.is(State.UNSEEN) ? " and no file or kept state needs it" : "");
            }
            return "is retired: take it out with "
                    + TapeStores.command("export", job.store().location(), label.barcode())
                    + (retire
                            ? ""
                            : ". It was " + String.join(" and ", record.words())
                                    + "; 'scoutfs tape label --force' would use it again");
        }

        try (CartridgeTurns turns = job.turns(label)) {
            // The catalog is read before a drive is taken.
            gate.requireUnwanted();
            Mount mount = turns.mount();
            // A destination may have become suspect during the wait for the drive.
            if (!isEmptied(record)) {
                throw new IOException("its copies have changed meanwhile; repeat the command");
            }
            data.cartridges().put(CartridgeRecord.of(gate.erase(mount)));
        }
        return "is free";
    }
}
