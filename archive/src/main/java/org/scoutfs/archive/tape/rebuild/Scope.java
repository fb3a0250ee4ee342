package org.scoutfs.archive.tape.rebuild;

import java.util.List;

/**
 * Which cartridges a rebuild reads. By default these are all in the library that the store has not seen.
 *
 * @param last the barcodes that were written last. If there are any, it reads only them and those that may have been
 *     written since
 * @param again whether it also reads the labels and the ends of the known ones, as is needed after the warm place has
 *     gone back in time
 */
public record Scope(List<String> last, boolean again) {
    public static final Scope UNSEEN = new Scope(List.of(), false);
    private static final String AGAIN = "--all";

    /** As the arguments of a job. */
    public List<String> words() {
        return again ? List.of(AGAIN) : last;
    }

    public static Scope of(List<String> words) {
        return words.equals(List.of(AGAIN)) ? new Scope(List.of(), true) : new Scope(words, false);
    }
}
