package org.scoutfs.check;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.DataExtentValue;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.TotlValue;
import org.scoutfs.format.Types;
import org.scoutfs.format.Zones;

/**
 * Holds the file system items of a range of keys against each other (spec/format/invariants.md#files-and-directories).
 * All items of an inode stand together, so it remembers one inode at a time; what items say about distant ones goes to
 * {@link CrossReferences}. Fed in key order, then {@link #finish}. One thread.
 */
final class FsCheck implements ForestWalk.Visitor {
    private static final int ANY = -1;

    private final SuperBlock superBlock;
    private final CheckReport report;
    private final CrossReferences references;
    private final DataClaims data;
    private final XattrCheck xattrs;
    private final NamesCheck names;
    private final InodeCheck inodes;

    /** The inode whose items are coming. */
    private @Nullable InodeFacts current;

    FsCheck(
            SuperBlock superBlock,
            CheckReport report,
            CrossReferences references,
            DataClaims data,
            Reachability directories) {
        this.superBlock = superBlock;
        this.report = report;
        this.references = references;
        this.data = data;
        this.xattrs = new XattrCheck(report, superBlock.formatVersion(), references);
        this.names = new NamesCheck(report, references);
        this.inodes = new InodeCheck(superBlock, report, references, directories);
    }

    @Override
    public void item(Key key, long seq, MemorySegment block, long off, int len) {
        Key shape = ItemShape.of(key);
        if (shape == null || !shape.equals(key)) {
            stray(key, shape);
            return;
        }
        int length = lengthOf(key);
        if (length != ANY && length != len) {
            report.problem("item %s has a value of %d bytes, expected %d", key, len, length);
            if (len < length) {
                return;
            }
        }
        try {
            switch (key.zone()) {
                case Zones.INODE_INDEX -> references.index(key.third(), key.type(), key.second());
                case Zones.ORPHAN -> references.orphan(key.second());
                case Zones.QUOTA -> {
                    if (superBlock.formatVersion() < 2) {
                        report.problem("quota rule %s in a volume of format version 1", key);
                    } else {
                        rule(key, Hashes.fnv1a64(block, off, QuotaRule.SIZE));
                    }
                }
                case Zones.XATTR_TOTL -> references.total(key, TotlValue.read(block, off));
                case Zones.XATTR_INDX -> references.indx(key);
                case Zones.FS -> fsItem(facts(key.first()), key, block, off, len);
                default -> report.problem("item %s is no file system item", key);
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            report.problem("item %s with a value of %d bytes: %s", key, len, e.getMessage());
        }
    }

    private void stray(Key key, @Nullable Key shape) {
        if (key.zone() == Zones.FS) {
            facts(key.first());
        }
        if (shape == null) {
            report.separate("item %s has an unknown type", key);
        } else {
            report.separate("item %s has a key that no such item has, expected %s", key, shape);
        }
        report.repairable(new Damage.StrayItem(key, shape));
    }

    private void rule(Key key, long hash) {
        if (hash != key.second()) {
            report.separate("quota rule %s: hash %x is not that of the rule, %x", key, key.second(), hash);
            report.repairable(new Damage.QuotaRuleHash(key));
        }
    }

    /** How long the value of an item must be; {@link #ANY} if that depends on more than its key. */
    private static int lengthOf(Key key) {
        return switch (key.zone()) {
            case Zones.INODE_INDEX, Zones.ORPHAN, Zones.XATTR_INDX -> 0;
            case Zones.QUOTA -> QuotaRule.SIZE;
            case Zones.XATTR_TOTL -> TotlValue.SIZE;
            case Zones.FS -> key.type() == Types.DATA_EXTENT ? DataExtentValue.SIZE : ANY;
            default -> ANY;
        };
    }

    private InodeFacts facts(long ino) {
        InodeFacts facts = current;
        if (facts == null || facts.ino != ino) {
            finish();
            facts = new InodeFacts(ino);
            current = facts;
        }
        return facts;
    }

    private void fsItem(InodeFacts facts, Key key, MemorySegment block, long off, int len) {
        switch (key.type()) {
            case Types.INODE -> {
                boolean wanted = InodeItem.isSize(len) && (superBlock.formatVersion() > 1 || len == InodeItem.SIZE_V1);
                if (!wanted) {
                    report.problem("inode %d: item of %d bytes", key.first(), len);
                    return;
                }
                facts.inode = InodeItem.read(block, off, len);
            }
            case Types.XATTR -> xattrs.part(key, block, off, len);
            case Types.DIRENT -> names.dirent(key, facts, block, off, len);
            case Types.READDIR -> names.readdir(key, block, off, len);
            case Types.LINK_BACKREF -> names.backref(key, facts, block, off, len);
            case Types.SYMLINK -> facts.symlink(key, block, off, len);
            case Types.DATA_EXTENT -> facts.extent(key, DataExtentValue.read(block, off), data, report);
            default -> report.problem("item %s has an unknown type", key);
        }
    }

    /** The inode that was fed last is complete. */
    void finish() {
        InodeFacts facts = current;
        current = null;
        if (facts == null) {
            return;
        }
        xattrs.finish();
        InodeItem inode = facts.inode;
        if (inode == null) {
            references.withoutInode(facts.ino);
        } else {
            report.count(1, facts.entries);
            inodes.check(facts, inode);
            xattrs.inode(facts.ino, inode);
        }
        xattrs.clear();
    }
}
