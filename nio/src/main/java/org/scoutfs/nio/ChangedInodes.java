package org.scoutfs.nio;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Tells from the volume's change index whether any of some files was changed by any mount, however many files there
 * are. One thread.
 *
 * <p>A look at the index makes all mounts commit, and shows what is committed. Mounts commit every ten seconds anyway,
 * so it is looked at no more often.
 */
final class ChangedInodes {
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int BATCH = 1024;
    private static final SeqEntry LAST = new SeqEntry(-1, -1);

    private final ArchiveQueries index;
    private SeqEntry next;
    private long polledNanos = System.nanoTime();

    private ChangedInodes(ArchiveQueries index, SeqEntry next) {
        this.index = index;
        this.next = next;
    }

    /** Changes that somebody who looks at files after this call may not see. */
    static ChangedInodes from(ScoutfsFileSystem fs) throws FsException {
        long committed = fs.mount().client().getLastSeq();
        return new ChangedInodes(fs.vfs().archiveQueries(), new SeqEntry(committed + 1, 0));
    }

    /** Whether it is time for {@link #has}. */
    boolean isDue() {
        return System.nanoTime() - polledNanos >= PAUSE_NANOS;
    }

    /** Whether one of these was changed since this was asked last. */
    boolean has(Set<Long> inos) throws FsException {
        polledNanos = System.nanoTime();
        boolean found = false;
        SeqEntries changes;
        do {
            changes = index.walkInodes(ArchiveQueries.INDEX_META_SEQ, next, LAST, BATCH);
            for (int i = 0; i < changes.count(); i++) {
                found |= inos.contains(changes.inos()[i]);
                next = new SeqEntry(changes.seqs()[i], changes.inos()[i] + 1);
            }
        } while (changes.count() == BATCH);
        return found;
    }
}
