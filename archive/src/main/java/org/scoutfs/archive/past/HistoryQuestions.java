package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.EarlierFile.Step;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.error.FsException;

/** What a command asks the agent about the past below one directory. One thread. */
public final class HistoryQuestions {
    private final Agent agent;

    /** Takes a question on that directory to the agent. */
    @FunctionalInterface
    public interface Agent {
        byte[] ask(String kind, byte[] question) throws FsException, IOException;
    }

    /** @param way a file for each name of the path; without names, the directory itself */
    public record Found(CatalogState state, List<EarlierFile> way) {}

    /** @param next position to go on from; -1 at the end */
    public record Page(List<EarlierFile> files, long next) {}

    /** @param next where the next page begins; empty at the end. A page before the end may have no files */
    public record DeletedPage(List<DeletedFile> files, List<Long> next) {}

    /** Contents that follow a hole, or the offset that was asked for. Empty only at the end of the file. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Piece(long offset, byte[] bytes) {}

    public HistoryQuestions(Agent agent) {
        this.agent = agent;
    }

    private Messages.In ask(String kind, Messages.Writing question) throws FsException, IOException {
        return new Messages.In(agent.ask(kind, Messages.of(question)));
    }

    /**
     * How a path has changed, the oldest first.
     *
     * @return whether any state has it
     */
    public boolean log(List<byte[]> names, Consumer<PathHistory.Moment> to) throws FsException, IOException {
        for (int after = -1; ; ) {
            List<PathHistory.Moment> page = logAfter(names, after);
            page.forEach(to);
            if (page.size() < Messages.MAX_MOMENTS) {
                return after >= 0 || !page.isEmpty();
            }
            after = page.getLast().state().number();
        }
    }

    private List<PathHistory.Moment> logAfter(List<byte[]> names, int state) throws FsException, IOException {
        return ask(Messages.LOG, out -> {
                    out.names(names);
                    out.writeInt(state);
                })
                .moments();
    }

    /**
     * The last state up to a time that has a path, and its contents if it is a regular file.
     *
     * @throws FsException ENOENT if none has the path, ENODATA if none has contents
     */
    public Found find(List<byte[]> names, long latestSeconds) throws FsException, IOException {
        Messages.In answer = ask(Messages.FIND, out -> {
            out.names(names);
            out.writeLong(latestSeconds);
        });
        return new Found(answer.state(), answer.files());
    }

    /**
     * Returns the next of the asker's files at and below a path that the volume no longer has.
     *
     * @param searchedIno a directory on the way to the path that is left out; 0 for none
     * @param from empty at first
     * @throws FsException EOPNOTSUPP if the agent is of an earlier release
     */
    public DeletedPage deleted(List<byte[]> names, long searchedIno, List<Long> from) throws FsException, IOException {
        Messages.In answer = ask(Messages.DELETED, out -> {
            out.names(names);
            out.writeLong(searchedIno);
            out.positions(from);
        });
        return new DeletedPage(answer.deleted(), answer.positions());
    }

    /**
     * Returns the Unix time of the first state after the last restore or repair, if the archive still has earlier
     * states; else 0. The agent shows nothing of those.
     *
     * @throws FsException EOPNOTSUPP if the agent is of an earlier release
     */
    public long historyBegin() throws FsException, IOException {
        return ask(Messages.BEGIN, _ -> {}).readLong();
    }

    /** @param position 0 at first */
    public Page list(CatalogState state, List<Step> directory, long position) throws FsException, IOException {
        Messages.In answer = askAt(Messages.LIST, state, directory, position);
        return new Page(answer.files(), answer.readLong());
    }

    /** @throws ColdObjectException after the agent has ordered the restore; its name only tells objects apart */
    public Piece read(CatalogState state, List<Step> file, long offset) throws FsException, IOException {
        Messages.In answer = askAt(Messages.READ, state, file, offset);
        int cold = answer.readInt();
        if (cold != 0) {
            throw new ColdObjectException(Integer.toHexString(cold), 0, 0);
        }
        return new Piece(answer.readLong(), answer.bytes());
    }

    private Messages.In askAt(String kind, CatalogState state, List<Step> steps, long from)
            throws FsException, IOException {
        return ask(kind, out -> {
            out.state(state);
            out.steps(steps);
            out.writeLong(from);
        });
    }
}
