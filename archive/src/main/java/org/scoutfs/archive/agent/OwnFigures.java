package org.scoutfs.archive.agent;

import java.io.IOException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.upkeep.Report;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;

/** Answers {@code scoutfs archive report} for a user, with the rows of the last report that are the user's own. */
public record OwnFigures(ArchiveContext context) implements Answerer {
    public static final String KIND = "report";

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public byte[] answer(Asker asker, byte[] question) throws FsException, IOException {
        Report all = Report.saved(context);
        if (all == null) {
            throw new Refusal(Errno.ENODATA, "the agents have not made a report yet: try again tomorrow");
        }
        Report own = all.grouped(key -> key.owner() == Integer.toUnsignedLong(asker.uid()) ? key : null);
        // The reason names the places of stores.
        String gap = own.gap().isEmpty() ? "" : "a store or a state could not be read";
        byte[] bytes = new Report(own.seconds(), own.stores(), own.verified(), gap, own.rows()).encode();
        if (bytes.length > MAX_ANSWER_BYTES) {
            throw new Refusal(Errno.E2BIG, "your files are in too many directories: ask the administrator");
        }
        return bytes;
    }
}
