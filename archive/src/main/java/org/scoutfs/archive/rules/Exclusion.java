package org.scoutfs.archive.rules;

import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.IndexMark;

/**
 * Builds and recognizes the marks on files that a rule excludes from a store. These marks let the agent find the files
 * again when their rule changes.
 */
public final class Exclusion {
    private Exclusion() {}

    /**
     * Returns the mark that excludes a file from a store.
     *
     * @param due whether the file must now be archived to that store after all
     */
    public static IndexMark mark(long store, boolean due) {
        return new IndexMark(IndexMark.Kind.EXCLUDED, due ? 1 : 0, store & IndexMark.MAX_NUMBER);
    }

    public static boolean isOf(IndexMark mark, long store) {
        return mark.low() == (store & IndexMark.MAX_NUMBER);
    }

    public static boolean isMarked(FileFacts file, long store) {
        return file.marks(IndexMark.Kind.EXCLUDED).stream().anyMatch(mark -> isOf(mark, store));
    }
}
