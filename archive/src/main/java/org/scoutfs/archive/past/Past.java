package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * The past at and below one directory, as one person may see it. A user's questions go through the agent, and root's
 * command answers them itself ({@link WholePast}). Each question takes the names that lead from that directory to a
 * path. Not thread-safe.
 */
public interface Past {
    /** Why a path is looked for, which decides the state. */
    enum Purpose {
        /** Takes the state of the given time. */
        LIST,
        /** Takes the state of the given time, and chooses contents for its files. Only root rolls back. */
        ROLL_BACK,
        /** Takes the last state up to the given time that has the path with its contents. */
        UNDELETE
    }

    /**
     * A path in a state.
     *
     * @param way one file for each name of the path; for an empty path, the directory itself
     */
    record Found(CatalogState state, List<EarlierFile> way) {}

    /** Passes the changes of a path to a consumer, oldest first. Returns whether any state has the path. */
    boolean log(List<byte[]> names, Consumer<PathHistory.Moment> to) throws FsException, IOException;

    /** Counts the changes of the files below a directory. Several counts may have the same time, and then add up. */
    void changes(List<byte[]> names, Consumer<FileChanges> to) throws FsException, IOException;

    /**
     * Notes in the journal that a path was restored.
     *
     * @param owner and {@code detail} count only for root
     */
    void restored(List<byte[]> names, long owner, long bytes, String detail) throws FsException, IOException;

    /** Returns the path that some names have below a directory, with a slash before each. */
    static String path(List<byte[]> names) {
        return names.stream().map(name -> "/" + NameText.decode(name)).collect(Collectors.joining());
    }

    /**
     * Finds a path in a state.
     *
     * @param at a Unix time; null for the present
     * @throws FsException ENOENT if the path is not found, ENODATA if its contents are not
     */
    Found find(List<byte[]> names, @Nullable Long at, Purpose purpose) throws FsException, IOException;

    /**
     * Finds the files at and below a path that the volume's present history had, and the volume no longer has.
     *
     * @param searchedIno a directory on the way to the path that is skipped; 0 for none
     * @param pages receives each page, which may be empty, and returns whether to continue
     * @return false if {@code pages} has ended the search
     */
    boolean deleted(List<byte[]> names, long searchedIno, Predicate<List<DeletedFile>> pages)
            throws FsException, IOException;

    /**
     * Finds all files at and below a path that the volume had before a restore or repair. An inode number of then says
     * nothing about today, so only the caller can tell which of their paths are gone.
     *
     * @return the Unix time before which such files are hidden from the asker; 0 if none are
     */
    long earlierFiles(List<byte[]> names, Predicate<List<DeletedFile>> pages) throws FsException, IOException;
}
