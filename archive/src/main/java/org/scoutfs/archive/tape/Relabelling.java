package org.scoutfs.archive.tape;

import java.io.IOException;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.library.Mount;

/** Erases an emptied cartridge by giving it a new label. Copes with an earlier run that was killed halfway. */
final class Relabelling {
    private Relabelling() {}

    /**
     * Returns whether the cartridge is already erased: it has a later label with nothing after it, a partly written
     * label, or is blank.
     */
    static boolean isErased(Mount mount, Label old) {
        try {
            Cartridge found = Cartridge.open(mount.drive(), old.store());
            return isSuccessor(found.label(), old) && found.isEmpty();
        } catch (IOException e) {
            return isUnlabelled(e);
        }
    }

    /**
     * Relabels the cartridge.
     *
     * @return the label that the cartridge has now
     */
    static Label run(JobContext job, Mount mount, Label old) throws IOException {
        int blockBytes = job.libraries().settings(job.store()).blockBytes();
        Label next = Label.create(job.host(), old.store(), old.barcode(), blockBytes);
        job.beforeErasing(next);
        try {
            return relabel(mount, old, next).label();
        } catch (IOException e) {
            mount.failed(e);
            throw new IOException(
                    "it is emptied, but was not labelled anew; repeat the command, or add --retire: " + Reason.of(e),
                    e);
        }
    }

    private static Cartridge relabel(Mount mount, Label old, Label next) throws IOException {
        Cartridge found;
        try {
            found = Cartridge.open(mount.drive(), old.store());
        } catch (RefusedException e) {
            if (!isUnlabelled(e)) {
                throw e;
            }
            return Cartridge.label(mount.drive(), next);
        }
        if (isSuccessor(found.label(), old)) {
            // The cartridge already has a later label, and is not erased again. If the warm place has gone back in
            // time, it holds tar files, which the writer will record.
            return found;
        }
        if (!found.label().equals(old)) {
            throw new IOException("its label says " + found.label().barcode());
        }
        return found.relabel(next);
    }

    static boolean isSuccessor(Label found, Label old) {
        return found.barcode().equals(old.barcode()) && found.labelling() != old.labelling();
    }

    private static boolean isUnlabelled(IOException failure) {
        return failure instanceof RefusedException refused
                && (refused.reason() == RefusedException.Reason.BLANK
                        || refused.reason() == RefusedException.Reason.TORN_LABEL);
    }
}
