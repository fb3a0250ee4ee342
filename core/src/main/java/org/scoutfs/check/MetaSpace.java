package org.scoutfs.check;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.scoutfs.format.VolumeLayout;

/** Who owns which large block; each may have one owner (spec/format/invariants.md#metadata-space). */
final class MetaSpace {

    private final CheckReport report;
    private final long totalBlocks;

    /** Index into {@link #owners}, 0 = nobody. Empty if owners are not kept. */
    private final short[] owner;

    /** Where owners are not kept, these end a chain of list blocks that has a cycle. */
    private final Set<Long> listBlocks = new HashSet<>();

    /** Blocks that a second one has claimed. */
    private final BitSet contested = new BitSet();

    private final List<String> owners = new ArrayList<>(List.of("nobody"));
    private final Map<String, Short> numbers = new HashMap<>();

    MetaSpace(CheckReport report, long totalBlocks) {
        this(report, totalBlocks, true);
    }

    private MetaSpace(CheckReport report, long totalBlocks, boolean keepsOwners) {
        this.report = report;
        this.totalBlocks = totalBlocks;
        this.owner = new short[keepsOwners ? Math.toIntExact(totalBlocks) : 0];
    }

    /**
     * For claims only. If the owners do not fit into the heap it keeps none, and only sees that blocks are on the
     * device.
     */
    static MetaSpace forScrub(CheckReport report, long totalBlocks) {
        long room = Math.min(Integer.MAX_VALUE - 8, Runtime.getRuntime().maxMemory() * 2 / 3 / Short.BYTES);
        return new MetaSpace(report, totalBlocks, totalBlocks <= room);
    }

    /**
     * @param reader the subject of the message
     * @throws IOException if the owners of so many blocks cannot be kept
     */
    static void requireRoom(long totalBlocks, String reader) throws IOException {
        if (totalBlocks > Integer.MAX_VALUE) {
            throw new IOException("the metadata device has %d blocks of 64 KiB, and %s can look at %d at most"
                    .formatted(totalBlocks, reader, Integer.MAX_VALUE));
        }
    }

    /** Whether a number can be a block at all. */
    boolean isBlock(long blkno) {
        return blkno >= VolumeLayout.FIRST_META_BLKNO && blkno < totalBlocks;
    }

    /**
     * Writes down an owner; a problem if there is one already or the number is none. Returns whether it was free until
     * now.
     */
    boolean claim(long blkno, String by) {
        if (!isBlock(blkno)) {
            report.problem("%s: block %s is outside of [2, %d)", by, Long.toUnsignedString(blkno), totalBlocks);
            return false;
        }
        if (owner.length == 0) {
            boolean again = by.endsWith(AllocatorCheck.LIST_BLOCK) && !listBlocks.add(blkno);
            if (again) {
                report.problem("block %d belongs to %s and to %s", blkno, "an earlier place in a list", by);
            }
            return !again;
        }
        if (owner[(int) blkno] != 0) {
            report.problem("block %d belongs to %s and to %s", blkno, owner(blkno), by);
            contested.set((int) blkno);
            report.contested();
            contest(blkno, owner(blkno), by);
            return false;
        }
        owner[(int) blkno] = number(by);
        return true;
    }

    /** Claims blocks in a row. The first one outside is named, the others would be as wrong. */
    void claim(long start, long len, String by) {
        long first = owner.length == 0 && isBlock(start) ? Math.min(start + len, totalBlocks) : start;
        boolean inside = true;
        for (long blkno = first; blkno < start + len && inside; blkno++) {
            claim(blkno, by);
            inside = isBlock(blkno);
        }
    }

    /** It can be taken from one who only says that it is free, if the rest of free space is known. */
    private void contest(long blkno, String first, String second) {
        String loser = isCentral(second) ? second : first;
        String winner = isCentral(second) ? first : second;
        boolean known = isFreeOwner(winner)
                || !(winner.endsWith(AllocatorCheck.LIST_BLOCK) || winner.startsWith(MetaCheck.META_ALLOC));
        if (isCentral(loser) && known) {
            boolean listed = loser.endsWith(AllocatorCheck.ENTRY);
            String suffix = listed ? AllocatorCheck.ENTRY : AllocatorCheck.EXTENT;
            String allocator = loser.substring(0, loser.length() - suffix.length());
            report.repairable(new Damage.FreeBlock(allocator, listed, blkno));
        }
    }

    private static boolean isFreeOwner(String by) {
        return by.endsWith(AllocatorCheck.EXTENT) || by.endsWith(AllocatorCheck.ENTRY);
    }

    /** Whether it is a free block of the super block's allocators, which have all of them once everybody has left. */
    private static boolean isCentral(String by) {
        return isFreeOwner(by) && (by.startsWith(MetaCheck.META_ALLOC) || by.startsWith(MetaCheck.SERVER_META));
    }

    /** Who claimed a block, "nobody" at first. */
    String owner(long blkno) {
        return owners.get(owner[(int) blkno]);
    }

    /** Whether nobody uses a block: it is in an extent or a list of free blocks, and nowhere else. */
    boolean isFree(long blkno) {
        if (!isBlock(blkno) || contested.get((int) blkno)) {
            return false;
        }
        return isFreeOwner(owner(blkno));
    }

    private short number(String by) {
        Short known = numbers.get(by);
        if (known != null) {
            return known;
        }
        if (owners.size() == Short.MAX_VALUE) {
            return (short) (owners.size() - 1);
        }
        short number = (short) owners.size();
        owners.add(by);
        numbers.put(by, number);
        return number;
    }

    /** Blocks without an owner. */
    BitSet lost() {
        BitSet lost = new BitSet();
        for (int blkno = (int) VolumeLayout.FIRST_META_BLKNO; blkno < owner.length; blkno++) {
            if (owner[blkno] == 0) {
                lost.set(blkno);
            }
        }
        return lost;
    }
}
