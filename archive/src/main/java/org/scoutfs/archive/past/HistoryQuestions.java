package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.EarlierFile.Step;
import org.scoutfs.error.FsException;

/** Lets a command ask the agent about the past of the files below one directory. Not thread-safe. */
public final class HistoryQuestions {
    private final Agent agent;

    /** Sends the agent a question about the past of one fixed directory, and returns the answer. */
    @FunctionalInterface
    public interface Agent {
        byte[] ask(String kind, byte[] question) throws FsException, IOException;
    }

    /**
     * The result of {@link #find}.
     *
     * @param way one file for each name of the path; for an empty path, the directory itself
     */
    public record Found(CatalogState state, List<EarlierFile> way) {}

    /**
     * One page of a directory listing.
     *
     * @param next the position at which the next page begins; -1 at the end
     */
    public record Page(List<EarlierFile> files, long next) {}

    /**
     * One page of deleted files. Even a page that is not the last may have no files.
     *
     * @param next the positions at which the next page begins; empty at the end
     */
    public record DeletedPage(List<DeletedFile> files, List<Long> next) {}

    /**
     * A piece of a file's contents. It begins at the requested offset, or after the hole that is there. It is empty
     * only at the end of the file.
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Piece(long offset, byte[] bytes) {}

    public HistoryQuestions(Agent agent) {
        this.agent = agent;
    }

    private Messages.In ask(String kind, Messages.Writing question) throws FsException, IOException {
        return new Messages.In(agent.ask(kind, Messages.of(question)));
    }

    /**
     * Passes the changes of a path to a consumer, oldest first.
     *
     * @return whether any state has the path
     */
    public boolean log(List<byte[]> names, Consumer<PathHistory.Moment> to) throws FsException, IOException {
        for (long after = -1; ; ) {
            List<PathHistory.Moment> page = logAfter(names, after);
            page.forEach(to);
            if (page.size() < Messages.MAX_MOMENTS) {
                return after >= 0 || !page.isEmpty();
            }
            after = page.getLast().state().seq();
        }
    }

    private List<PathHistory.Moment> logAfter(List<byte[]> names, long seq) throws FsException, IOException {
        return ask(Messages.LOG, out -> {
                    out.names(names);
                    out.writeLong(seq);
                })
                .moments();
    }

    /**
     * Finds the last state, up to a given time, that has a path and, for a regular file, its archived contents.
     *
     * @throws FsException ENOENT if no state has the path, ENODATA if no state has the contents
     */
    public Found find(List<byte[]> names, long latestSeconds) throws FsException, IOException {
        Messages.In answer = ask(Messages.FIND, out -> {
            out.names(names);
            out.writeLong(latestSeconds);
        });
        return new Found(answer.state(), answer.files());
    }

    /**
     * Returns the next page of the asker's deleted files at and below a path.
     *
     * @param searchedIno a directory on the way to the path that is skipped; 0 for none
     * @param from the positions from the previous page; empty for the first page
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
     * states; else 0. The agent shows nothing of the earlier states.
     */
    public long historyBegin() throws FsException, IOException {
        return ask(Messages.BEGIN, _ -> {}).readLong();
    }

    /**
     * Returns one page of the entries that a directory had in a state.
     *
     * @param position where the page begins; 0 for the first page
     */
    public Page list(CatalogState state, List<Step> directory, long position) throws FsException, IOException {
        Messages.In answer = askAt(Messages.LIST, state, directory, position);
        return new Page(answer.files(), answer.readLong());
    }

    /**
     * Reads a piece of a file's contents as they were in a state.
     *
     * @throws ColdObjectException if the contents are in cold storage. The agent has then ordered their restore. The
     *     name in the exception only serves to distinguish objects
     */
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
