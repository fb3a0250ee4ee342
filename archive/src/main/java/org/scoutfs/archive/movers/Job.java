package org.scoutfs.archive.movers;

import java.util.stream.Stream;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.transfer.StoreLink;

/**
 * What is to be done with the files of a batch.
 *
 * @param store the id of the store; 0 for work that may use all stores
 */
public record Job(Kind kind, long store) {
    public static final Job STAGE = new Job(Kind.STAGE, 0);
    public static final Job RELEASE = new Job(Kind.RELEASE, 0);

    /** The kinds of jobs. */
    public enum Kind {
        /** The files get copies in the store, and their records. */
        COPY,
        /** The files are staged for the requests of users. */
        STAGE,
        /** The copies in the store are read. */
        VERIFY,
        /** The copies are checked, and the files are released. */
        RELEASE
    }

    /** Returns the links over which one process moves the contents for this job. */
    private Stream<StoreLink> links(StoreSet stores) {
        return stores.all().stream()
                .filter(open -> store == 0 || open.id() == store)
                .map(open ->
                        kind == Kind.COPY ? open.links().up() : open.links().down());
    }

    /** Returns how many bytes this process has moved over these links. */
    long movedBytes(StoreSet stores) {
        return links(stores).mapToLong(StoreLink::movedBytes).sum();
    }

    /** Whether a limit on bandwidth applies. It holds for one process, so one process has to move all. */
    public boolean isLimited(StoreSet stores) {
        return links(stores).anyMatch(StoreLink::isLimited);
    }
}
