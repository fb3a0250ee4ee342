package org.scoutfs.fs;

import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Limits;
import org.scoutfs.host.HostClock;

/** Somebody who reads a directory part by part, and the pass that he is in. One request at a time. */
public final class DirectoryReader implements AutoCloseable {
    private final Inode dir;
    private final HostClock clock;

    private volatile @Nullable ListingPass pass;

    DirectoryReader(Inode dir, HostClock clock) {
        this.dir = dir;
        this.clock = clock;
    }

    Inode dir() {
        return dir;
    }

    /** The next request begins at this offset. */
    void ask(long offset) {
        ListingPass present = pass;
        if (present == null) {
            return;
        }
        if (offset == 0 || !present.contains(offset)) {
            close();
        } else {
            present.ask(offset);
        }
    }

    /** Null before the first entry of a pass. */
    @Nullable
    ListingPass pass() {
        return pass;
    }

    /** The first entries of a pass are wanted; {@code next} is the directory's next position. */
    ListingPass begin(long position, long next, long bytes) {
        ListingPasses passes = dir.passes();
        ListingPass begun = position == Limits.FIRST_DIRENT_POS ? null : passes.resume(position, clock.nanoTime());
        if (begun == null) {
            begun = passes.begin(next, bytes);
        }
        begun.ask(position);
        pass = begun;
        return begun;
    }

    @Override
    public void close() {
        ListingPass left = pass;
        if (left != null) {
            pass = null;
            dir.passes().leave(left, clock.nanoTime());
        }
    }
}
