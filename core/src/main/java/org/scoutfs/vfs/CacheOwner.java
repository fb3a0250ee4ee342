package org.scoutfs.vfs;

import java.util.SortedMap;
import org.scoutfs.fs.CachesAbove;

/**
 * Somebody above {@link Vfs} who keeps names, attributes or pages that are valid only while this mount holds the
 * cluster lock of an inode group: the FUSE kernel (spec/fuse/coherence.md#revocation-step-by-step). It also hears of
 * changes that others make through this mount.
 */
public interface CacheOwner extends CachesAbove {
    /** Pages of one inode that are not kept until this is closed. */
    interface Withheld extends AutoCloseable {
        Withheld NONE = () -> {};

        @Override
        void close();
    }

    /**
     * Contents of one inode are going to be looked at or changed by other means than the cache owner's own requests:
     * everything that was stored through shared mappings has arrived on return, and nothing can be stored before the
     * result is closed.
     */
    default Withheld withhold(long ino) {
        return Withheld.NONE;
    }

    /** As {@link #withhold}, for a write. No page is kept meanwhile: the last one has zeros where the file may grow. */
    default Withheld withholdAll(long ino) {
        return withhold(ino);
    }

    /**
     * Contents, size or attributes of one inode were changed by other means than the cache owner's own requests.
     * Contents of a directory are its names.
     */
    void changed(long ino, boolean contents);

    /** As {@link #changed(long, boolean)} of many inodes, each with whether its contents were changed. */
    default void changed(SortedMap<Long, Boolean> inodes) {
        inodes.forEach(this::changed);
    }
}
