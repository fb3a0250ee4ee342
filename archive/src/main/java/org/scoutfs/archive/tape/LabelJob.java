package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;
import org.scoutfs.tape.selftest.Selftest;

/**
 * The job of {@code scoutfs tape label}. Its arguments are either barcodes, optionally after {@link #FORCE}, or
 * {@code --blank} and a number. Without {@link #FORCE}, it writes only to cartridges that the drive finds blank.
 */
public final class LabelJob {
    public static final String KIND = "label";
    public static final String BLANK = "--blank";

    /**
     * The argument that allows erasing. It may be followed by '=' and the id of another store, whose cartridges may
     * then be erased too.
     */
    public static final String FORCE = "--force";

    /** The argument, after {@link #FORCE}, that allows erasing a retired cartridge that is needed or was never read. */
    public static final String DISCARD = "--discard-files";

    private final JobContext job;

    /** The store id that follows {@link #FORCE}; empty if no id was given, and null if {@link #FORCE} was not given. */
    private final @Nullable String force;

    private final TapeData data;
    private final Library library;

    /** One cartridge cannot be labelled. The job continues with the next. */
    private static final class UnfitException extends IOException {
        private static final long serialVersionUID = 1;

        UnfitException(String message) {
            super(message);
        }
    }

    private LabelJob(JobContext job, @Nullable String force) throws IOException {
        this.force = force;
        this.job = job;
        this.data = job.data();
        this.library = job.library();
    }

    public static void run(JobContext job) throws IOException {
        job.requireOwnCartridges();
        List<String> arguments = job.arguments();
        if (arguments.size() == 2 && arguments.getFirst().equals(BLANK)) {
            new LabelJob(job, null).labelBlank(Integer.parseInt(arguments.getLast()));
        } else if (!arguments.isEmpty() && arguments.getFirst().startsWith(FORCE)) {
            new LabelJob(job, arguments.getFirst().substring(FORCE.length()).replaceFirst("^=", ""))
                    .labelNamed(arguments.stream()
                            .skip(1)
                            .filter(word -> !word.equals(DISCARD))
                            .toList());
        } else {
            new LabelJob(job, null).labelNamed(arguments);
        }
    }

    private void labelNamed(List<String> typed) throws IOException {
        if (!library.hasRobot() && typed.size() != 1) {
            throw new IOException("this drive has no robot: name one barcode, for the cartridge that is in it");
        }
        DriveWork.forEach(job.host(), job.drives(), Barcodes.resolve(job, typed), barcode -> {
            job.throwIfStopped();
            try {
                labelNamed(barcode);
            } catch (UnfitException | RefusedException | AbsentException | TapeException | BadArgumentException e) {
                job.problem(barcode + " is not labelled", e);
            }
        });
    }

    private void labelNamed(String barcode) throws IOException {
        ArchiveStore other = Barcodes.otherOwner(job, barcode);
        if (other != null) {
            throw new BadArgumentException("it belongs to the store " + other.location());
        }
        if (library.hasRobot()) {
            Barcodes.requireKnown(job, barcode);
        }
        CartridgeRecord record = data.cartridges().get(barcode);
        if (library.hasRobot() && record != null && !record.isEmpty() && !record.is(State.LOST)) {
            job.line(barcode + " is labelled already"
                    + (force == null
                            ? ""
                            : ", and is not erased: "
                                    + (record.is(State.UNSEEN)
                                            ? record.obstacles()
                                            : "'scoutfs tape repack' frees a cartridge of this store")));
        } else {
            label(barcode);
        }
    }

    private void labelBlank(int wanted) throws IOException {
        if (!library.hasRobot()) {
            throw new IOException("this drive has no robot that reads barcodes: name the cartridge that is in it");
        }
        List<String> left = new ArrayList<>();
        for (String barcode : library.inventory()) {
            if (CartridgeRecord.isBarcode(barcode)
                    && !Barcodes.knows(job.store(), barcode)
                    && Barcodes.otherOwner(job, barcode) == null) {
                left.add(barcode);
            }
        }
        AtomicInteger done = new AtomicInteger();
        while (done.get() < wanted && !left.isEmpty()) {
            List<String> next = left.subList(0, Math.min(left.size(), wanted - done.get()));
            DriveWork.forEach(job.host(), job.drives(), next, barcode -> {
                job.throwIfStopped();
                try {
                    label(barcode);
                    done.incrementAndGet();
                } catch (UnfitException | RefusedException | AbsentException | TapeException e) {
                    job.line(barcode + " is skipped: " + Reason.of(e));
                }
            });
            next.clear();
        }
        if (done.get() < wanted) {
            throw new IOException(done + " of " + wanted + " are labelled, and the library has no other blank"
                    + " cartridge: put more in, and run 'scoutfs tape import'");
        }
    }

    private void label(String barcode) throws IOException {
        job.progress("loading " + barcode + "; the first load of an LTO-9 cartridge can take two hours");
        try (Mount mount =
                library.hasRobot() ? library.mount(barcode, job::isStopped) : library.mountInserted(job::isStopped)) {
            job.progress("labelling " + barcode);
            try {
                Cartridge own = ownOrErasable(mount, barcode);
                job.line(barcode + (own == null ? write(mount, barcode) : recordExistingLabel(own, barcode)));
            } catch (TapeException e) {
                mount.failed(e);
                throw e;
            }
        }
    }

    /**
     * Returns the cartridge if it has a label of this store, or null if it is blank or {@link #FORCE} allows erasing
     * it. Throws otherwise. An unreadable cartridge may belong to anybody, so it is never erased.
     */
    private @Nullable Cartridge ownOrErasable(Mount mount, String barcode) throws IOException {
        try {
            Cartridge own = Cartridge.open(mount.drive(), data.store());
            // A retired label has a record if a job was killed while it retired the cartridge or took it back.
            if (force == null
                    || !data.cartridges().isRetired(own.label())
                    || data.cartridges().find(own.label()) != null) {
                return own;
            }
            CartridgeRecord retired = data.cartridges().retiredAfterReading(own.label());
            if (retired != null || !own.isEmpty()) {
                requireUnneeded(own.label().barcode(), retired);
            }
            return null;
        } catch (RefusedException e) {
            switch (e.reason()) {
                case BLANK, TORN_LABEL -> {}
                case FOREIGN_DATA -> {
                    if (force == null) {
                        throw e;
                    }
                    // A cartridge of this store looks foreign if its label is damaged.
                    if (!Barcodes.knows(job.store(), barcode)
                            && data.cartridges().wasRetiredUnread(barcode)) {
                        requireUnneeded(barcode, null);
                    }
                }
                case OTHER_STORE -> {
                    String owner = Cartridge.labelIn(mount.drive()).store();
                    if (force == null) {
                        throw e;
                    }
                    if (!owner.equals(force) && !owner.equals(Selftest.STORE)) {
                        throw new UnfitException("it belongs to the ScoutFS store " + ShownText.of(owner)
                                + ". If that store needs it no more, add --of-store " + ShownText.of(owner));
                    }
                }
                default -> throw e;
            }
            return null;
        }
    }

    /**
     * Names the files that may need a retired cartridge, and throws if there is one or its contents are not known. With
     * {@link #DISCARD} it only says so.
     *
     * @param retired its last record; null if it may never have been read
     */
    private void requireUnneeded(String barcode, @Nullable CartridgeRecord retired) throws IOException {
        data.clearCaches();
        Set<Long> labellings = retired == null ? Set.of() : retired.labellings();
        long files =
                NamedCopies.count(job, origin -> retired == null || labellings.contains(origin.labelling()), copy -> {
                    boolean needed = !isOnTrustedCartridges(copy.origin());
                    if (needed) {
                        job.line("cartridge " + barcode + " may have this store's last copy of " + copy.text(job));
                    }
                    return needed;
                });
        if (files == 0 && retired != null) {
            return;
        }
        String loss = files > 0
                ? Counted.of(files, "file") + " may need it"
                : "it may never have been read, and may have files that no catalog lists";
        if (!job.arguments().contains(DISCARD)) {
            throw new UnfitException("it was retired, but " + loss + ". "
                    + TapeStores.verifyCommand(job.store(), barcode)
                    + " takes it back, and 'repack' then frees it. To lose its files for good, add " + DISCARD);
        }
        job.line(barcode + " is given up, although " + loss);
    }

    private boolean isOnTrustedCartridges(Address origin) throws IOException {
        return !data.pieces(origin).isEmpty() && data.stateOf(origin).isTrusted();
    }

    private String write(Mount mount, String barcode) throws IOException {
        CartridgeRecord record = data.cartridges().get(barcode);
        // Refuses a barcode that the store may still need. Without a robot, the recorded cartridge may be on a shelf.
        // The indexes of a lost cartridge must stay, because repack needs them to recreate its copies.
        if (record != null
                ? !record.isEmpty() || !record.is(State.LOST) && !library.hasRobot()
                : (force != null && Barcodes.knows(job.store(), barcode)) || Barcodes.hasIndexes(job, barcode)) {
            throw new UnfitException(
                    "this cartridge has no valid label, but the store has one with that barcode: take another barcode,"
                            + " or give the former cartridge up with 'scoutfs tape set --state lost' and 'repack'");
        }
        int blockBytes = job.libraries().settings(job.store()).blockBytes();
        Label label = Label.create(job.host(), data.store(), barcode, blockBytes);
        job.beforeErasing(label);
        if (force == null) {
            Cartridge.label(mount.drive(), label);
        } else {
            Cartridge.labelByForce(mount.drive(), label);
        }
        library.addSpelling(barcode);
        data.cartridges().put(CartridgeRecord.of(label));
        return " is labelled";
    }

    /**
     * Handles a cartridge that already has a label of this store, and returns the rest of the result line. Records the
     * cartridge if it holds only a label, as happens when a job is killed between writing the label and the record.
     */
    private String recordExistingLabel(Cartridge cartridge, String barcode) throws IOException {
        Label label = cartridge.label();
        if (!label.barcode().equals(barcode)) {
            throw new UnfitException("it is labelled already, as " + ShownText.of(label.barcode()));
        }
        CartridgeRecord record = data.cartridges().get(barcode);
        if (record != null && record.label().equals(label)) {
            if (record.is(State.LOST)) {
                throw new UnfitException(
                        "it was given up as lost, and is not blank: take another, or run 'scoutfs tape set --state"
                                + " found'");
            }
            return " is labelled already";
        }
        if (!cartridge.isEmpty()) {
            throw new UnfitException(
                    "it has tar files of this store, which lacks their record: 'scoutfs archive verify --cartridge'"
                            + " reads them");
        }
        if (record != null ? !record.isEmpty() : Barcodes.hasIndexes(job, barcode)) {
            throw new UnfitException("the store has tar files on another cartridge with that barcode; if that is gone,"
                    + " give it up with 'scoutfs tape set --state lost' and 'repack'");
        }
        data.cartridges().put(CartridgeRecord.of(label));
        return " had its label, and is now recorded";
    }
}
