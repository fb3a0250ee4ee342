package org.scoutfs.archive.tape;

import java.util.List;

/**
 * Which cartridges a rebuild reads. By default it reads all unseen cartridges in the library.
 *
 * @param last the barcodes of the cartridges that were written last. If there are any, the rebuild reads only these and
 *     the cartridges that may have been written since
 * @param again whether the rebuild also reads the labels and ends of known cartridges, which is needed after the warm
 *     place has gone back in time
 */
public record Scope(List<String> last, boolean again) {
    public static final Scope UNSEEN = new Scope(List.of(), false);
    private static final String AGAIN = "--all";

    /** Returns this scope as the arguments of a job. */
    public List<String> toArguments() {
        return again ? List.of(AGAIN) : last;
    }

    public static Scope of(List<String> words) {
        return words.equals(List.of(AGAIN)) ? new Scope(List.of(), true) : new Scope(words, false);
    }
}
