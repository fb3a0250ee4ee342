package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Remembers which parts of copies were downloaded for staging and found sound, so that a release soon afterwards need
 * not download them again. Processes share that as {@link RecentUses} in {@code staged/}, with a hash of place and part
 * in the role of the inode number. A directory is read back in any case, since that costs no traffic. All threads.
 */
public final class StagedParts {
    /** For so long a part counts as checked. */
    public static final long TRUST_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /** That is about 100 GiB of large files. */
    private static final int MAX_PARTS = 25_000;

    private static final long RELOAD_SECONDS = 30;

    private static final long MIXER = 0x9e3779b97f4a7c15L;

    private final RecentUses times;
    private final boolean remote;
    private final AtomicLong loadedSeconds = new AtomicLong();

    StagedParts(ObjectStorage storage) {
        this.times = new RecentUses(storage, "staged/", MAX_PARTS);
        this.remote = storage.isRemote();
    }

    /** Returns the list of this process, for saving it. */
    public RecentUses times() {
        return times;
    }

    public void add(CopyLocation place, long part, long nowSeconds) {
        if (remote && place.in() != null) {
            times.add(key(place, part), nowSeconds);
        }
    }

    /** Reads the lists of other processes, unless that was done a moment ago. */
    public void refresh(long nowSeconds) throws IOException {
        if (remote && Math.abs(nowSeconds - loadedSeconds.get()) >= RELOAD_SECONDS) {
            times.load(nowSeconds - TRUST_SECONDS);
            loadedSeconds.set(nowSeconds);
        }
    }

    /**
     * Whether a part was found sound lately, and its object has not been written since.
     *
     * @param object the one that has the copy now
     */
    public boolean isFresh(CopyLocation place, long part, ObjectStorage.Info object, long nowSeconds) {
        long seconds = remote && place.in() != null ? times.last(key(place, part)) : 0;
        return seconds > object.modifiedSeconds() && seconds <= nowSeconds && nowSeconds - seconds < TRUST_SECONDS;
    }

    /** The digest stands for the inode, its version and its contents, and is as good as random. */
    private static long key(CopyLocation place, long part) {
        CopyLocation.Part in = Objects.requireNonNull(place.in());
        long where = (in.object().hashCode() * MIXER + in.offset()) * MIXER + part;
        return (HexFormat.fromHexDigitsToLong(place.name().digest(), 0, 16) ^ where) & Long.MAX_VALUE;
    }
}
