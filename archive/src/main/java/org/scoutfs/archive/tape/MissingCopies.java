package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/**
 * Finds the copies that files or kept states name, that the store cannot read, and that may be on a lost or suspect
 * cartridge. Such a cartridge may hold more than its indexes show. Not thread-safe.
 */
final class MissingCopies {
    private final JobContext job;
    private final TapeData data;
    private final CartridgeRecord cartridge;
    private final boolean lacksIndex;
    private boolean takesNotes = true;
    private long due;

    /** @param lacksIndex whether a tape file that the cartridge's record counts has no index */
    MissingCopies(JobContext job, CartridgeRecord cartridge, boolean lacksIndex) {
        this.lacksIndex = lacksIndex;
        this.job = job;
        this.data = job.data();
        this.cartridge = cartridge;
    }

    /**
     * Notes the missing copies as damaged, and reports those that no index shows. Returns whether there is none of the
     * latter.
     */
    boolean areAllIndexed() throws IOException {
        boolean unseen = cartridge.is(State.UNSEEN);
        if ((unseen || lacksIndex) && job.staging() == null) {
            throw new IOException((unseen ? "it was never read" : "the store lacks some of its indexes")
                    + ", so only the volume knows which files need it: repeat this while the agent runs");
        }
        // An unseen cartridge may have been written after its record was saved. So it may have any missing copy that no
        // other cartridge accounts for.
        Set<Long> own = cartridge.labellings();
        Set<Long> ofOthers = data.cartridges().all().stream()
                .filter(other -> other.is(State.UNSEEN) || other.is(State.LOST))
                .flatMap(other -> other.labellings().stream())
                .collect(Collectors.toSet());
        long count = NamedCopies.count(
                job,
                origin -> own.contains(origin.labelling()) || (unseen && !ofOthers.contains(origin.labelling())),
                this::report);
        if (due > 0) {
            job.line(cartridge.barcode() + ": the agent writes " + Counted.of(due, "file")
                    + " to tape again, from the volume or another store");
        }
        if (count > 0) {
            job.problem(cartridge.barcode() + ": " + Counted.of(count, "file")
                    + " may need it, and cannot be copied without its indexes. "
                    + (cartridge.is(State.LOST)
                            ? "If it turns up, run 'scoutfs tape set --state found' and 'archive verify --cartridge'. "
                            : "'scoutfs archive verify --cartridge' reads those that are sound. ")
                    + "To give it up, remove the files that cannot be read, and repeat this once 'scoutfs archive"
                    + " prune' has dropped the states that name them");
        }
        return count == 0;
    }

    private boolean report(NamedCopies.Named copy) throws FsException, IOException {
        if (!data.pieces(copy.origin()).isEmpty()) {
            return false;
        }
        if (takesNotes && copy.present() && data.nextUnreadTarFile(copy.origin()) == null) {
            takesNotes = TapeDamage.noteMissing(job, copy.record());
            due += takesNotes && makeDue(copy.record().object().ino()) ? 1 : 0;
        }
        if (!lacksIndex && !cartridge.mayHaveUnread(copy.origin())) {
            return false;
        }
        job.problem("cartridge " + cartridge.barcode() + ": " + copy.text(job) + " could not be copied");
        return true;
    }

    /** Has the agent write a file again, if that is online or has a sound copy. Its record stays until then. */
    private boolean makeDue(long ino) throws FsException {
        FileStatuses statuses = Objects.requireNonNull(job.staging()).files();
        FileStatus file = statuses.read(ino);
        if (file == null
                || !file.rule().includes(job.store().id())
                || file.state().offline() > 0 && file.copies().isEmpty()) {
            return false;
        }
        statuses.indexes()
                .change(
                        List.of(AttributeChange.add(
                                ino, Exclusion.mark(job.store().id(), true))),
                        VolumeIndexes.Failed.THROW);
        statuses.indexes().refresh();
        return true;
    }
}
