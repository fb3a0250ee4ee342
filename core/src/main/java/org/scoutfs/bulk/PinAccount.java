package org.scoutfs.bulk;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.PinLimits;
import org.scoutfs.fs.Credentials;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Holds the pins of one batch within the user's limits. The mount's mutex for pins is held while it is used.
 *
 * <p>Batches on two hosts can both begin with the same total. So each reads the total again after its commit, and takes
 * its new pins back if that is over the limit: the one that commits last sees both.
 */
final class PinAccount {
    /** For a caller that has added the longest span to a clock that is a little ahead. */
    private static final long SLACK_SECONDS = 60;

    private static final Credentials ROOT = SimpleCredentials.root();

    private final Vfs vfs;
    private final NumberedInodes inodes;
    private final long uid;
    private final boolean unlimited;
    private final long nowSeconds;
    private final PinLimits limits;
    private final List<Long> added = new ArrayList<>();
    private long pinnedBytes;

    PinAccount(Vfs vfs, long uid, boolean unlimited, long nowSeconds) throws FsException {
        this.vfs = vfs;
        this.inodes = new NumberedInodes(vfs, ROOT);
        this.uid = uid;
        this.unlimited = unlimited;
        this.nowSeconds = nowSeconds;
        this.limits = limits(vfs);
        inodes.refreshIndexes();
        this.pinnedBytes = total();
    }

    private static PinLimits limits(Vfs vfs) throws FsException {
        for (String name : List.of(PinLimits.RULES, PinLimits.FORMER_RULES)) {
            try {
                return PinLimits.parse(NameText.decode(vfs.getxattr(ROOT, Vfs.ROOT_INO, NameText.encode(name))));
            } catch (FsException e) {
                if (e.errno() != Errno.ENODATA) {
                    throw e;
                }
            }
        }
        return PinLimits.DEFAULT;
    }

    private long total() throws FsException {
        return vfs.archiveQueries().xattrTotals(ROOT, PinLimits.TOTAL, uid, 0, 1).stream()
                .filter(total -> total.a() == PinLimits.TOTAL && total.b() == uid && total.c() == 0)
                // Below 0 it has wrapped: sparse files can be that large.
                .mapToLong(total -> total.total() < 0 ? Long.MAX_VALUE : total.total())
                .sum();
    }

    PinLimits limits() {
        return limits;
    }

    long pinnedBytes() {
        return pinnedBytes;
    }

    /** @throws FsException ERANGE for an end in the past or beyond the limit, EDQUOT for too many bytes */
    void pin(UserMarks file, long untilSeconds) throws FsException {
        if (untilSeconds <= nowSeconds
                || (!unlimited && untilSeconds - nowSeconds > limits.seconds() + SLACK_SECONDS)) {
            throw new FsException(Errno.ERANGE);
        }
        long more = file.bytesToPin();
        if (!unlimited && (more > 0 || !file.isPinned()) && more > limits.bytes() - pinnedBytes) {
            throw new FsException(Errno.EDQUOT);
        }
        if (!file.isPinned()) {
            added.add(file.facts().ino());
        }
        file.pin(untilSeconds);
        pinnedBytes += more;
    }

    /**
     * After the commit and a refresh.
     *
     * @throws FsException EAGAIN if the new pins were taken back
     */
    void confirm() throws FsException {
        if (unlimited || added.isEmpty() || total() <= limits.bytes()) {
            return;
        }
        for (long ino : added) {
            FileFacts facts = inodes.facts(ino, false);
            if (facts != null) {
                inodes.with(ino, found -> {
                    new UserMarks(vfs, uid, facts).unpin(false);
                    return found;
                });
            }
        }
        inodes.refreshIndexes();
        throw new FsException(Errno.EAGAIN, "user " + uid + " has pinned files on another host at the same time");
    }
}
