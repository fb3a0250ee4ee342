package org.scoutfs.check;

import org.jspecify.annotations.Nullable;
import org.scoutfs.check.Damage.Field;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Limits;

/** Holds the sizes of all but directories against what is there (spec/format/inodes.md#size). One thread. */
final class SizeCheck {
    private static final int BLOCK_SHIFT = 12;

    private final CheckReport report;

    SizeCheck(CheckReport report) {
        this.report = report;
    }

    /** @param inode which has names */
    void check(InodeFacts facts, InodeItem inode, @Nullable DirentType type) {
        if (type == DirentType.SYMLINK) {
            symlink(facts, inode);
            return;
        }
        if (type != null && facts.symlinkBytes != 0) {
            report.separate("inode %d has the target of a symbolic link and is none", facts.ino);
            report.repairable(new Damage.SymlinkTarget(facts.ino));
        }
        if (type == DirentType.REGULAR) {
            file(facts, inode);
        } else if (type != null && type != DirentType.DIRECTORY && inode.size() != 0) {
            report.separate("inode %d: size %d, and it has no contents", facts.ino, inode.size());
            report.repairable(new Damage.InodeField(facts.ino, Field.SIZE, 0));
        }
    }

    private void symlink(InodeFacts facts, InodeItem inode) {
        boolean whole = !facts.symlinkBroken
                && facts.symlinkEnds
                && facts.symlinkBytes >= 2
                && facts.symlinkBytes <= Limits.SYMLINK_MAX;
        if (whole && inode.size() == facts.symlinkBytes) {
            return;
        }
        String problem =
                "symlink %d: size %d, its parts have %d bytes".formatted(facts.ino, inode.size(), facts.symlinkBytes);
        if (whole) {
            report.separate("%s", problem);
            report.repairable(new Damage.InodeField(facts.ino, Field.SIZE, facts.symlinkBytes));
        } else {
            report.found(problem);
        }
    }

    /**
     * Blocks behind the end may be reserved, and then have no contents. Those that have any come in one transaction
     * with the size that covers them, and a truncation that has not removed them yet says so. Where the last one ends,
     * nothing else says: the size becomes that of whole blocks.
     */
    private void file(InodeFacts facts, InodeItem inode) {
        long size = inode.size();
        long blocks = size < 0 ? 0 : (size >>> BLOCK_SHIFT) + ((size & ((1 << BLOCK_SHIFT) - 1)) == 0 ? 0 : 1);
        if (size < 0 || (facts.contentsEnd() > blocks && (inode.flags() & InodeItem.FLAG_TRUNCATE) == 0)) {
            report.separate("inode %d: size %d, its contents have %d blocks", facts.ino, size, facts.contentsEnd());
            report.repairable(new Damage.FileSize(
                    facts.ino, Math.min(facts.contentsEnd(), Long.MAX_VALUE >>> BLOCK_SHIFT) << BLOCK_SHIFT));
        }
    }
}
