package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.Credentials;
import org.scoutfs.host.CallerThread;
import org.scoutfs.vfs.Vfs;

/**
 * Goes through the entries of a batch and says what became of each. What it does with them is up to those that extend
 * it.
 */
abstract class Batch {
    final Vfs vfs;
    final Credentials who;
    final CallerNames names;

    Batch(Vfs vfs, Credentials who, CallerNames names) {
        this.vfs = vfs;
        this.who = who;
        this.names = names;
    }

    /**
     * Does what an entry says that is neither {@link BulkEntry.Kind#ENTER} nor {@link BulkEntry.Kind#LEAVE}. @return an
     * {@link Outcome}
     */
    abstract int run(DirectoryStack path, BulkEntry entry) throws FsException;

    /** Goes into a directory. @return an {@link Outcome} */
    abstract int enter(DirectoryStack path, BulkEntry entry) throws FsException;

    /**
     * Runs them all, one after the other.
     *
     * @param root the directory that the caller has opened
     * @param outcomes room for one of each entry
     * @return how many entries there were
     * @throws FsException EINVAL for what is no batch; what came before it is done
     */
    final int run(long root, MemorySegment entries, MemorySegment outcomes) throws FsException {
        int count = 0;
        boolean over = false;
        try (DirectoryStack path = new DirectoryStack(vfs, who, root)) {
            for (long at = 0; at < entries.byteSize(); count++) {
                if ((count + 1L) * Outcome.BYTES > outcomes.byteSize()) {
                    throw new FsException(Errno.EINVAL);
                }
                BulkEntry entry = BulkEntry.read(entries, at);
                int outcome = over ? Outcome.LEFT_OUT : outcome(path, entry);
                over |= outcome == -Errno.ENOSPC.number()
                        || outcome == -Errno.EROFS.number()
                        || outcome == -Errno.EINTR.number();
                Le.put32(outcomes, (long) count * Outcome.BYTES, outcome);
                at += BulkEntry.bytesAt(entries, at);
            }
        }
        return count;
    }

    private int outcome(DirectoryStack path, BulkEntry entry) throws FsException {
        switch (entry.kind()) {
            case LEAVE -> {
                path.leave();
                return Outcome.DONE;
            }
            case ENTER -> {
                if (path.isLost()) {
                    path.lose();
                    return Outcome.LEFT_OUT;
                }
                try {
                    names.check(path.dir(), entry.name());
                    return enter(path, entry);
                } catch (FsException e) {
                    path.lose();
                    return -e.errno().number();
                }
            }
            default -> {
                if (path.isLost()) {
                    return Outcome.LEFT_OUT;
                }
                try {
                    stopIfKilled();
                    names.check(path.dir(), entry.name());
                    return run(path, entry);
                } catch (FsException e) {
                    return -e.errno().number();
                }
            }
        }
    }

    /** The kernel ends nobody before his batch is answered. EINTR. */
    static void stopIfKilled() throws FsException {
        boolean lives = CallerThread.begin(CallerThread.EndsBy.KILL, () -> {});
        if (CallerThread.end(CallerThread.EndsBy.KILL) || !lives) {
            throw CallerThread.killed("the end of a batch");
        }
    }
}
