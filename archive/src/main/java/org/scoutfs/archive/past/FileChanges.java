package org.scoutfs.archive.past;

/**
 * How many files below a directory differ between a state and the one before. A file that was moved counts as removed
 * and as added.
 *
 * @param sinceSeconds the Unix time of the state before
 */
public record FileChanges(long unixSeconds, long sinceSeconds, long changed, long removed, long added) {
    /** Adds the changes of the same second, or those that another page of a search has found. */
    public FileChanges plus(FileChanges other) {
        return new FileChanges(
                unixSeconds,
                Math.min(sinceSeconds, other.sinceSeconds),
                changed + other.changed,
                removed + other.removed,
                added + other.added);
    }
}
