package org.scoutfs.archive.hosts;

import java.util.stream.Stream;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.store.StoreSet;

/**
 * The work that is to be done with the files of a batch.
 *
 * @param store the id of the store; 0 for work that may use all stores
 */
public record Job(Kind kind, long store) {
    public static final Job STAGE = new Job(Kind.STAGE, 0);
    public static final Job RELEASE = new Job(Kind.RELEASE, 0);

    /** The kinds of jobs. */
    public enum Kind {
        /** Copies the files into the store, and sets their records. */
        COPY,
        /** Stages files that users have requested. */
        STAGE,
        /** Reads the files' copies in the store to verify them. */
        VERIFY,
        /** Checks the files' copies, and releases the files. */
        RELEASE
    }

    /** Returns the links over which one process moves the contents for this job. */
    private Stream<StoreLink> links(StoreSet stores) {
        return stores.all().stream()
                .filter(open -> store == 0 || open.id() == store)
                .map(open ->
                        kind == Kind.COPY ? open.links().up() : open.links().down());
    }

    /** Returns how many bytes this process has moved over the links of this job. */
    long movedBytes(StoreSet stores) {
        return links(stores).mapToLong(StoreLink::movedBytes).sum();
    }

    /**
     * Whether a bandwidth limit applies to this job. The limit is per process, so such a job must not be shared with
     * other processes.
     */
    public boolean isLimited(StoreSet stores) {
        return links(stores).anyMatch(StoreLink::isLimited);
    }
}
