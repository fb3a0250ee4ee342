package org.scoutfs.format.wire;

/**
 * A lock on bytes of a file, as fcntl(2) and flock(2) take it.
 *
 * @param owner names the process or the open file among those of its mount; {@link #FOREIGN} if it is of another
 * @param flock whether flock(2) takes it. The two kinds never meet
 * @param end the last byte; {@link Long#MAX_VALUE} for all that follow {@code start}
 */
public record RangeLock(long owner, boolean flock, boolean exclusive, long start, long end) {
    public static final long FOREIGN = 0;

    /** @throws IllegalArgumentException if the range is empty or begins below 0 */
    public RangeLock {
        if (start < 0 || end < start) {
            throw new IllegalArgumentException("a file lock from byte " + start + " to " + end);
        }
    }

    /** Whether both are of one kind and have a byte in common. */
    public boolean overlaps(RangeLock other) {
        return flock == other.flock && start <= other.end && other.start <= end;
    }

    /** Whether two owners cannot have both. */
    public boolean excludes(RangeLock other) {
        return (exclusive || other.exclusive) && overlaps(other);
    }

    public RangeLock withOwner(long newOwner) {
        return new RangeLock(newOwner, flock, exclusive, start, end);
    }

    public RangeLock withRange(long newStart, long newEnd) {
        return new RangeLock(owner, flock, exclusive, newStart, newEnd);
    }
}
