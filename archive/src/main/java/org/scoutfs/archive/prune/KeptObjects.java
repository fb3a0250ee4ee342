package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * The objects that states of the catalog need, as a filter: none of them is missed, and of ten thousand others two are
 * taken for one. So a few objects stay longer than they had to. One thread.
 */
public final class KeptObjects {
    private static final int HASHES = 4;
    private static final int BITS_EACH = 32;
    private static final int LEAST_BITS = 1 << 16;

    /** At most 256 MiB, for 64 million objects. Of more, others stay more often. */
    private final int size;

    private final BitSet bits = new BitSet();

    /** None. */
    public KeptObjects() {
        this(0);
    }

    /** @param most how many will be added */
    private KeptObjects(long most) {
        this.size = Math.clamp(BITS_EACH * most, LEAST_BITS, Integer.MAX_VALUE);
    }

    /** Those of all states that there are. */
    public static KeptObjects of(Catalog catalog, ArchiveStore store) throws FsException, IOException {
        KeptObjects kept = new KeptObjects(catalog.records());
        byte[] name = NameText.encode(store.recordName());
        catalog.forEachInode((ino, inode) -> {
            for (CatalogInode.Xattr xattr : inode.xattrs()) {
                if (Arrays.equals(xattr.name(), name)) {
                    ArchiveRecord record = ArchiveRecord.parse(NameText.decode(xattr.value()));
                    if (record != null) {
                        kept.add(ino, record.object().version());
                    }
                }
            }
        });
        return kept;
    }

    void add(long ino, long version) {
        for (int i = 0; i < HASHES; i++) {
            bits.set(bit(ino, version, i));
        }
    }

    /** Whether a state needs the contents of a version of a file. */
    boolean contains(long ino, long version) {
        for (int i = 0; i < HASHES; i++) {
            if (!bits.get(bit(ino, version, i))) {
                return false;
            }
        }
        return true;
    }

    private int bit(long ino, long version, int which) {
        long mixed = (ino * 0x9e3779b97f4a7c15L ^ version) * 0xbf58476d1ce4e5b9L + which * 0x94d049bb133111ebL;
        mixed = (mixed ^ mixed >>> 31) * 0x9e3779b97f4a7c15L;
        return (int) Long.remainderUnsigned(mixed ^ mixed >>> 29, size);
    }
}
