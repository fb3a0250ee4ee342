package org.scoutfs.catalog;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.InodeItem;

/**
 * Remembers the large directories that a reader has given, so that one new name does not cost a read of all others. A
 * directory gives each position once, and its size is the length of its names. So if the names at new positions explain
 * how it has grown, it has lost none. This only saves time: see the row "one new name" of {@code bench/run growth}. One
 * thread.
 */
final class LargeDirectories {
    private static final long MIN_NAMES_BYTES = 64 << 10;
    private static final int MAX_DIRECTORIES = 1024;
    private static final int MAX_RUNS = 64;

    /** The latest forms of a busy directory are not stable yet, so some earlier ones stay. */
    private static final int MAX_FORMS = 4;

    /** A directory at one time. */
    record Form(long metaSeq, long namesBytes, long nextPos, List<CatalogInode.Run> parts) {}

    private final SequencedMap<Long, List<Form>> forms = new LinkedHashMap<>(16, 0.75f, true);
    private long knownSeq;

    /** Begins a read for a caller that has all changes up to a seq. */
    void begin(long seq) {
        knownSeq = seq;
        if (seq == 0) {
            forms.clear();
        }
    }

    /** Returns the latest form that is not newer than what the caller has; null if none is known. */
    @Nullable
    Form former(long ino) {
        for (Form form : forms.getOrDefault(ino, List.of()).reversed()) {
            if (Long.compareUnsigned(form.metaSeq, knownSeq) <= 0) {
                return form;
            }
        }
        return null;
    }

    void remember(long ino, InodeItem inode, List<CatalogInode.Run> parts) {
        if (inode.size() < MIN_NAMES_BYTES || parts.size() > MAX_RUNS) {
            forms.remove(ino);
            return;
        }
        List<Form> own = forms.computeIfAbsent(ino, _ -> new ArrayList<>());
        own.removeIf(form -> form.metaSeq == inode.metaSeq());
        own.add(new Form(inode.metaSeq(), inode.size(), inode.nextReaddirPos(), List.copyOf(parts)));
        if (own.size() > MAX_FORMS) {
            own.removeFirst();
        }
        if (forms.size() > MAX_DIRECTORIES) {
            forms.pollFirstEntry();
        }
    }
}
