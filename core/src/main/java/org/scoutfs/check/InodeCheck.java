package org.scoutfs.check;

import org.jspecify.annotations.Nullable;
import org.scoutfs.check.Damage.Field;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Limits;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;

/** Holds inode items against what the other items of the inode add up to. One thread. */
final class InodeCheck {
    private final SuperBlock superBlock;
    private final CheckReport report;
    private final CrossReferences references;
    private final Reachability directories;
    private final SizeCheck sizes;

    InodeCheck(SuperBlock superBlock, CheckReport report, CrossReferences references, Reachability directories) {
        this.superBlock = superBlock;
        this.report = report;
        this.references = references;
        this.directories = directories;
        this.sizes = new SizeCheck(report);
    }

    void check(InodeFacts facts, InodeItem inode) {
        long ino = facts.ino;
        DirentType type = DirentType.ofMode(inode.mode()).orElse(null);
        references.inode(ino, inode.metaSeq(), type == DirentType.REGULAR ? inode.dataSeq() : -1, inode.nlink());
        if (ino >= superBlock.nextIno()) {
            report.separate("inode %d is not below next_ino %d", ino, superBlock.nextIno());
            report.repairable(new Damage.NextIno(ino + 1));
        }
        seq(ino, inode.metaSeq());
        seq(ino, inode.dataSeq());
        links(facts, inode, type);
        if (type == DirentType.DIRECTORY) {
            directory(facts, inode);
        } else if (facts.entries != 0) {
            report.problem("inode %d has entries and is no directory", ino);
        }
        if (inode.nlink() != 0) {
            sizes.check(facts, inode, type);
        }
        flags(ino, inode.flags());
        if (type != DirentType.REGULAR && facts.extentEnd != 0) {
            report.problem("inode %d has extents and is no regular file", ino);
        }
        if (inode.nlink() != 0 && (inode.onlineBlocks() != facts.online || inode.offlineBlocks() != facts.offline)) {
            report.separate(
                    "inode %d: online %d offline %d, its extents have %d and %d",
                    ino, inode.onlineBlocks(), inode.offlineBlocks(), facts.online, facts.offline);
            report.dataIsUncertain("inode %d may lack an extent".formatted(ino));
            // Else an extent may be missing, whose contents are in an archive: with other numbers nobody would look for
            // them.
            if (inode.offlineBlocks() <= facts.offline) {
                report.repairable(new Damage.InodeField(ino, Field.ONLINE_BLOCKS, facts.online));
                report.repairable(new Damage.InodeField(ino, Field.OFFLINE_BLOCKS, facts.offline));
            }
        }
        if ((inode.flags() & InodeItem.FLAG_RETENTION) != 0 && superBlock.formatVersion() < 2) {
            report.problem(
                    "inode %d: retention in a volume of format version 1 (%d blocks)",
                    ino, (inode.size() + 4095) >>> 12);
        }
    }

    private void flags(long ino, int flags) {
        int known = flags & (InodeItem.FLAG_TRUNCATE | InodeItem.FLAG_RETENTION);
        if (flags != known) {
            report.separate("inode %d: unknown flags %x", ino, flags & ~known);
            report.repairable(new Damage.InodeField(ino, Field.FLAGS, known));
        }
    }

    private void seq(long ino, long seq) {
        if (Long.compareUnsigned(seq, superBlock.seq()) > 0) {
            report.problem("inode %d: seq %d is above the super block's %d", ino, seq, superBlock.seq());
        }
    }

    private void directory(InodeFacts facts, InodeItem inode) {
        if (Long.compareUnsigned(inode.nextReaddirPos(), Limits.FIRST_DIRENT_POS) < 0) {
            report.separate("directory %d: next_readdir_pos is %d", facts.ino, inode.nextReaddirPos());
            report.repairable(new Damage.InodeField(facts.ino, Field.NEXT_READDIR_POS, Limits.FIRST_DIRENT_POS));
        }
        if (inode.size() != facts.entriesBytes) {
            report.separate(
                    "directory %d: size %d, its names have %d bytes", facts.ino, inode.size(), facts.entriesBytes);
            report.repairable(new Damage.InodeField(facts.ino, Field.SIZE, facts.entriesBytes));
        }
        if (inode.nlink() != 0 && !directories.reachRoot(facts.ino, facts.parent)) {
            report.separate("directory %d cannot be reached from the root", facts.ino);
        }
    }

    private void links(InodeFacts facts, InodeItem inode, @Nullable DirentType type) {
        boolean unlinked = inode.nlink() == 0;
        long backrefs;
        if (unlinked || facts.ino == VolumeLayout.ROOT_INO) {
            backrefs = 0;
        } else {
            backrefs = type == DirentType.DIRECTORY ? 1 : Integer.toUnsignedLong(inode.nlink());
        }
        if (facts.backrefs != backrefs) {
            backrefs(facts, inode, type);
        }
        if (type == DirentType.DIRECTORY && !unlinked && inode.nlink() != 2 + facts.subdirectories) {
            report.separate(
                    "directory %d: nlink %d with %d subdirectories", facts.ino, inode.nlink(), facts.subdirectories);
            report.repairable(new Damage.InodeField(facts.ino, Field.NLINK, 2 + facts.subdirectories));
        }
    }

    private void backrefs(InodeFacts facts, InodeItem inode, @Nullable DirentType type) {
        boolean nameless = facts.backrefs == 0;
        if (inode.nlink() == 0 || facts.ino == VolumeLayout.ROOT_INO || (type == DirentType.DIRECTORY && !nameless)) {
            report.problem("inode %d: nlink %d, it has %d backrefs", facts.ino, inode.nlink(), facts.backrefs);
            return;
        }
        report.separate("inode %d: nlink %d, it has %d backrefs", facts.ino, inode.nlink(), facts.backrefs);
        report.repairable(
                nameless
                        ? new Damage.NamelessInode(facts.ino)
                        : new Damage.InodeField(facts.ino, Field.NLINK, facts.backrefs));
    }
}
