package org.scoutfs.vfs;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Credentials;

/**
 * What the owner of caches above is told of changes that it has not made itself. Safe for all threads.
 *
 * <p>When a cluster lock goes it hears of that from {@link org.scoutfs.fs.GroupInvalidator} directly.
 */
final class CacheNotices {
    private volatile @Nullable CacheOwner owner;

    /** Of the operations that run {@link #together} on a thread: what the owner is not told of yet. */
    private final ScopedValue<SortedMap<Long, Boolean>> gathered = ScopedValue.newInstance();

    void setOwner(CacheOwner newOwner) {
        owner = newOwner;
    }

    /** Contents or attributes were changed; a caller that is {@code alreadyChecked} has told the owner. */
    void changed(Credentials who, long ino, boolean contents) {
        if (!who.alreadyChecked()) {
            changed(ino, contents);
        }
    }

    /** Contents or attributes were changed in a way that no kernel above knows of, whoever asked for it. */
    void changed(long ino, boolean contents) {
        CacheOwner current = owner;
        if (current == null) {
            return;
        }
        if (gathered.isBound()) {
            gathered.get().merge(ino, contents, Boolean::logicalOr);
        } else {
            current.changed(ino, contents);
        }
    }

    /** See {@link Vfs#together}. */
    void together(Vfs.Together operations) throws FsException {
        SortedMap<Long, Boolean> changes = new TreeMap<>();
        try {
            ScopedValue.where(gathered, changes).call(() -> {
                operations.run();
                return changes;
            });
        } finally {
            CacheOwner current = owner;
            if (current != null && !changes.isEmpty()) {
                current.changed(changes);
            }
        }
    }

    /** See {@link CacheOwner#withhold}. */
    CacheOwner.Withheld withhold(long ino) {
        CacheOwner asked = owner;
        return asked == null ? CacheOwner.Withheld.NONE : asked.withhold(ino);
    }

    /** See {@link CacheOwner#withholdAll}. */
    CacheOwner.Withheld withholdAll(long ino) {
        CacheOwner asked = owner;
        return asked == null ? CacheOwner.Withheld.NONE : asked.withholdAll(ino);
    }

    /** Returns when everything that was stored through shared mappings of the file has arrived. */
    void settle(long ino) {
        withhold(ino).close();
    }
}
