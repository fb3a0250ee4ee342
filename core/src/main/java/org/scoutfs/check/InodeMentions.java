package org.scoutfs.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Types;

/** What inode items, the indexes of inodes and orphan items say about some inodes. Safe for all threads. */
final class InodeMentions {
    private static final class Mentions {
        boolean exists;
        /** Other items than those of indexes, and no inode item. */
        boolean remains;

        int nlink;
        long metaSeq = -1;
        long dataSeq = -1;
        long metaIndex = -1;
        long dataIndex = -1;
        int metaItems;
        int dataItems;
        boolean orphan;
        /** Index items beside the latest one of each kind. */
        List<Key> others = List.of();

        void other(Key key) {
            if (others.isEmpty()) {
                others = new ArrayList<>();
            }
            others.add(key);
        }
    }

    private final Map<Long, Mentions> inodes = new TreeMap<>();

    private Mentions of(long ino) {
        return inodes.computeIfAbsent(ino, none -> new Mentions());
    }

    synchronized void inode(long ino, long metaSeq, long dataSeq, int nlink) {
        Mentions inode = of(ino);
        inode.exists = true;
        inode.metaSeq = metaSeq;
        inode.dataSeq = dataSeq;
        inode.nlink = nlink;
    }

    synchronized void withoutInode(long ino) {
        of(ino).remains = true;
    }

    synchronized void index(long ino, int type, long seq) {
        Mentions inode = of(ino);
        if (type == Types.META_SEQ) {
            inode.metaItems++;
            inode.metaIndex = inode.metaItems == 1 ? seq : later(inode, ino, type, seq, inode.metaIndex);
        } else {
            inode.dataItems++;
            inode.dataIndex = inode.dataItems == 1 ? seq : later(inode, ino, type, seq, inode.dataIndex);
        }
    }

    /** The later one of two; the other one is remembered. */
    private static long later(Mentions inode, long ino, int type, long a, long b) {
        boolean first = Long.compareUnsigned(a, b) > 0;
        inode.other(Keys.inodeIndex(type, first ? b : a, ino));
        return first ? a : b;
    }

    synchronized void orphan(long ino) {
        of(ino).orphan = true;
    }

    synchronized void report(CheckReport report) {
        inodes.forEach((ino, inode) -> {
            report(ino, inode, report);
            if (inode.exists || !inode.remains) {
                offerRepair(ino, inode, report);
            }
        });
    }

    /** An orphan item that is missing stays so: with it the next mount would delete the file. */
    private static void offerRepair(long ino, Mentions inode, CheckReport report) {
        offerRepair(inode, ino, Types.META_SEQ, inode.metaSeq, inode.metaIndex, report);
        offerRepair(inode, ino, Types.DATA_SEQ, inode.dataSeq, inode.dataIndex, report);
        if (inode.orphan && (inode.nlink > 0 || !inode.exists)) {
            report.repairable(new Damage.IndexItem(Keys.orphan(ino), false));
        }
    }

    private static void offerRepair(Mentions inode, long ino, int type, long wanted, long latest, CheckReport report) {
        List<Key> found = new ArrayList<>(
                inode.others.stream().filter(key -> key.type() == type).toList());
        if (latest != -1) {
            found.add(Keys.inodeIndex(type, latest, ino));
        }
        Key right = Keys.inodeIndex(type, wanted, ino);
        if (wanted != -1 && !found.remove(right)) {
            report.repairable(new Damage.IndexItem(right, true));
        }
        found.forEach(key -> report.repairable(new Damage.IndexItem(key, false)));
    }

    private static void report(long ino, Mentions inode, CheckReport report) {
        if (inode.metaItems > 1) {
            report.problem("inode %d has two meta_seq index items", ino);
        }
        if (inode.dataItems > 1) {
            report.problem("inode %d has two data_seq index items", ino);
        }
        if (!inode.exists) {
            report.problem("inode %d has items but no inode item", ino);
            return;
        }
        if (inode.metaIndex != inode.metaSeq) {
            report.problem("inode %d: meta_seq %d, its index item says %d", ino, inode.metaSeq, inode.metaIndex);
        }
        if (inode.dataIndex != inode.dataSeq) {
            report.problem("inode %d: data_seq index %d, expected %d", ino, inode.dataIndex, inode.dataSeq);
        }
        if ((inode.nlink == 0) != inode.orphan) {
            report.problem("inode %d: nlink %d, orphan item %s", ino, inode.nlink, inode.orphan ? "exists" : "missing");
        }
    }
}
