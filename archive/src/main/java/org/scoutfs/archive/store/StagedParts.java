package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Remembers which parts of copies were downloaded for staging and found sound, so that a release soon afterwards need
 * not download them again. Processes share this as {@link RecentUses} in {@code staged/}, with a hash of location and
 * part instead of the inode number. Only remote stores use it: reading a directory back costs no traffic. Thread-safe.
 */
public final class StagedParts {
    /** How long a part counts as verified after it was staged. */
    public static final long TRUST_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /** The most parts that one process remembers: about 100 GiB of large files. */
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

    /** Returns the times at which this process found staged parts sound, so that the caller can save them. */
    public RecentUses times() {
        return times;
    }

    public void add(CopyLocation location, long part, long nowSeconds) {
        if (remote && location.in() != null) {
            times.add(key(location, part), nowSeconds);
        }
    }

    /**
     * Reads from the store which parts other processes have staged and found sound, unless that was done a moment ago.
     */
    public void refresh(long nowSeconds) throws IOException {
        if (remote && Math.abs(nowSeconds - loadedSeconds.get()) >= RELOAD_SECONDS) {
            times.load(nowSeconds - TRUST_SECONDS);
            loadedSeconds.set(nowSeconds);
        }
    }

    /**
     * Whether a part was found sound recently, and its object has not been written since.
     *
     * @param object the storage object that now holds the copy
     */
    public boolean isFresh(CopyLocation location, long part, ObjectStorage.Info object, long nowSeconds) {
        long seconds = remote && location.in() != null ? times.last(key(location, part)) : 0;
        return seconds > object.modifiedSeconds() && seconds <= nowSeconds && nowSeconds - seconds < TRUST_SECONDS;
    }

    /**
     * Returns the hash under which a part is remembered. It includes the digest, which covers the inode number, data
     * version and contents, and is as good as random.
     */
    private static long key(CopyLocation location, long part) {
        CopyLocation.Part in = Objects.requireNonNull(location.in());
        long where = (in.object().hashCode() * MIXER + in.offset()) * MIXER + part;
        return (HexFormat.fromHexDigitsToLong(location.name().digest(), 0, 16) ^ where) & Long.MAX_VALUE;
    }
}
