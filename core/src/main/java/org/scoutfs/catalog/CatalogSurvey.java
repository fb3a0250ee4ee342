package org.scoutfs.catalog;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;

/** The first pass over a catalog: what has to be known before anything is written. */
final class CatalogSurvey implements CatalogReader.Files {
    private static final int SUPER_BLOCK = 0;
    private static final int QUOTA_RULES = 1;
    private static final int INODES_PER_REPORT = 8192;

    private final SortedEntries entries;
    private final VolumeRestore.Progress progress;
    private final List<QuotaRule> rules = new ArrayList<>();

    private long formatVersion = VolumeLayout.FORMAT_VERSION_MIN;
    private long nextIno = VolumeLayout.FIRST_INO;
    private long inodes;
    private long ino;

    CatalogSurvey(SortedEntries entries, VolumeRestore.Progress progress) {
        this.entries = entries;
        this.progress = progress;
    }

    @Override
    public void volume(long part, byte[] value) throws FsException {
        if (part == SUPER_BLOCK) {
            if (value.length < SuperBlock.SIZE) {
                throw new CorruptionException(
                        "the super block in a catalog has " + value.length + " bytes, expected " + SuperBlock.SIZE);
            }
            SuperBlock old = SuperBlock.read(MemorySegment.ofArray(value), 0);
            formatVersion = old.formatVersion();
            atLeast(old.nextIno());
        } else if (part == QUOTA_RULES) {
            if (value.length % QuotaRule.SIZE != 0) {
                throw new CorruptionException("the quota rules in a catalog have " + value.length
                        + " bytes, expected a multiple of " + QuotaRule.SIZE);
            }
            for (int at = 0; at < value.length; at += QuotaRule.SIZE) {
                rules.add(QuotaRule.read(MemorySegment.ofArray(value), at));
            }
        }
    }

    private void atLeast(long next) {
        if (Long.compareUnsigned(next, nextIno) > 0) {
            nextIno = next;
        }
    }

    @Override
    public void inode(long number, CatalogReader.Inode inode) {
        ino = number;
        atLeast(number + 1);
        inodes++;
        if (inodes % INODES_PER_REPORT == 0) {
            progress.at(inodes, 0);
        }
    }

    @Override
    public void entry(CatalogEntries.Entry entry, boolean large) throws IOException {
        entries.addLink(ino, entry);
        if (large) {
            entries.addName(ino, entry);
        }
    }

    /** @throws FsException EOPNOTSUPP if a volume of this format version cannot hold what is in the catalog */
    void check(long volumeVersion) throws FsException {
        if (volumeVersion < formatVersion) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    "the catalog is of a volume of format version " + formatVersion + ", and this one has "
                            + volumeVersion + ": make it anew with format version " + formatVersion);
        }
    }

    /** The lowest number that no file had. */
    long nextIno() {
        return nextIno;
    }

    long inodes() {
        return inodes;
    }

    List<QuotaRule> quotaRules() {
        return rules;
    }
}
