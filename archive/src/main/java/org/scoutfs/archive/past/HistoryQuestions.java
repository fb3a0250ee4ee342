package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.ListedFile.Step;
import org.scoutfs.error.FsException;

/** Lets a command ask the agent about the past of the files below one directory. Not thread-safe. */
public final class HistoryQuestions {
    /** The maximum number of changes of a path in one answer. After a full answer, the command asks again. */
    static final int MAX_MOMENTS = 1000;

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
    public record Found(CatalogState state, List<ListedFile> way) {}

    /**
     * One page of a directory listing.
     *
     * @param next the position at which the next page begins; -1 at the end
     */
    public record Page(List<ListedFile> files, long next) {}

    /**
     * One page of deleted files. Even a page that is not the last may have no files.
     *
     * @param next the positions at which the next page begins; empty at the end
     */
    public record DeletedPage(List<DeletedFile> files, List<Long> next) {}

    /**
     * A piece of a file's contents. It begins at the requested offset, or after the hole that is there. It is empty
     * only at the end of the file.
     *
     * @param cold 0, or a number that tells the cold object which has the piece from others
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Piece(long offset, byte[] bytes, int cold) {}

    record Log(List<byte[]> names, long afterSeq) {}

    record Moments(List<PathHistory.Moment> page) {}

    record Find(List<byte[]> names, long latestSeconds, boolean listing) {}

    record Deleted(List<byte[]> names, long searchedIno, List<Long> from) {}

    record Changes(List<byte[]> names, List<Long> from) {}

    /** @param next the positions at which the next page begins; empty at the end */
    record ChangesPage(List<FileChanges> counts, List<Long> next) {}

    record Restored(List<byte[]> names, long bytes) {}

    record Begin() {}

    record Entries(CatalogState state, List<Step> directory, long position, boolean withContents) {}

    record Contents(CatalogState state, List<Step> file, long offset) {}

    public HistoryQuestions(Agent agent) {
        this.agent = agent;
    }

    private <A> A ask(Record question, Class<A> answer) throws FsException, IOException {
        return Messages.decode(answer, agent.ask(Messages.kind(question.getClass()), Messages.encode(question)));
    }

    /**
     * Passes the changes of a path to a consumer, oldest first.
     *
     * @return whether any state has the path
     */
    public boolean log(List<byte[]> names, Consumer<PathHistory.Moment> to) throws FsException, IOException {
        for (long after = -1; ; ) {
            List<PathHistory.Moment> page = ask(new Log(names, after), Moments.class).page;
            page.forEach(to);
            if (page.size() < MAX_MOMENTS) {
                return after >= 0 || !page.isEmpty();
            }
            after = page.getLast().state().seq();
        }
    }

    /**
     * Finds the last state, up to a given time, that has a path and, for a regular file, its archived contents.
     *
     * @throws FsException ENOENT if no state has the path, ENODATA if no state has the contents
     */
    public Found find(List<byte[]> names, long latestSeconds) throws FsException, IOException {
        return ask(new Find(names, latestSeconds, false), Found.class);
    }

    /** Finds a path like {@link #find}, but only in the state of that time, and with or without contents. */
    public Found findListed(List<byte[]> names, long seconds) throws FsException, IOException {
        return ask(new Find(names, seconds, true), Found.class);
    }

    /**
     * Returns the next page of the asker's deleted files at and below a path.
     *
     * @param searchedIno a directory on the way to the path that is skipped; 0 for none
     * @param from the positions from the previous page; empty for the first page
     */
    public DeletedPage deleted(List<byte[]> names, long searchedIno, List<Long> from) throws FsException, IOException {
        return ask(new Deleted(names, searchedIno, from), DeletedPage.class);
    }

    /** See {@link Past#changes}. */
    public void changes(List<byte[]> names, Consumer<FileChanges> to) throws FsException, IOException {
        List<Long> from = List.of();
        do {
            ChangesPage page = ask(new Changes(names, from), ChangesPage.class);
            page.counts.forEach(to);
            from = page.next;
        } while (!from.isEmpty());
    }

    /** Has the agent note in the journal that the asker has restored a path. */
    public void restored(List<byte[]> names, long bytes) throws FsException, IOException {
        long _ = ask(new Restored(names, bytes), Long.class);
    }

    /**
     * Returns the Unix time of the first state after the last restore or repair, if the archive still has earlier
     * states; else 0. The agent shows nothing of the earlier states.
     */
    public long historyBegin() throws FsException, IOException {
        return ask(new Begin(), Long.class);
    }

    /**
     * Returns one page of the entries that a directory had in a state.
     *
     * @param position where the page begins; 0 for the first page
     * @param withContents whether small files may come with their contents
     */
    public Page list(CatalogState state, List<Step> directory, long position, boolean withContents)
            throws FsException, IOException {
        return ask(new Entries(state, directory, position, withContents), Page.class);
    }

    /**
     * Reads a piece of a file's contents as they were in a state.
     *
     * @throws ColdObjectException if the contents are in cold storage. The agent has then ordered their restore. The
     *     name in the exception only serves to distinguish objects
     */
    public Piece read(CatalogState state, List<Step> file, long offset) throws FsException, IOException {
        Piece piece = ask(new Contents(state, file, offset), Piece.class);
        if (piece.cold != 0) {
            throw new ColdObjectException(Integer.toHexString(piece.cold), 0, 0);
        }
        return piece;
    }
}
