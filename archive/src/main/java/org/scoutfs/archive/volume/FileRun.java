package org.scoutfs.archive.volume;

import org.scoutfs.error.Counted;

/** What a command for trees still calls. */
public final class FileRun {
    private FileRun() {}

    /**
     * Returns the line with which a command says that it waits for contents that it has ordered.
     *
     * @param where the phrase after the number of files, which says where they are
     */
    public static String waitingText(int files, String where) {
        return "waiting for " + Counted.of(files, "file") + where
                + "; the contents are ordered, and the order stays if this command is stopped";
    }
}
