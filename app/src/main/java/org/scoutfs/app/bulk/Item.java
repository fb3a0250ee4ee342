package org.scoutfs.app.bulk;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;

/**
 * Something that is copied.
 *
 * @param device number that tells its inode from those of other file systems
 * @param data contents of a small file, or the target of a symbolic link; valid until the source goes on
 * @param contents those of a file that did not come with {@code data}, else null
 */
record Item(
        byte[] name,
        FileStat stat,
        long device,
        List<Xattr> xattrs,
        MemorySegment data,
        @Nullable Contents contents) {
    static final MemorySegment NOTHING = MemorySegment.ofArray(new byte[0]);

    /** What is known of it without having opened it. */
    static Item bare(byte[] name, FileStat stat, long device) {
        return new Item(name, stat, device, List.of(), NOTHING, null);
    }

    Item withName(byte[] other) {
        return new Item(other, stat, device, xattrs, data, contents);
    }

    Item withXattrs(List<Xattr> others) {
        return new Item(name, stat, device, others, data, contents);
    }

    Item withData(MemorySegment bytes) {
        return new Item(name, stat.withSize(bytes.byteSize()), device, xattrs, bytes, null);
    }

    Item withContents(Contents from) {
        return new Item(name, stat, device, xattrs, NOTHING, from);
    }
}
