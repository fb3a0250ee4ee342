package org.scoutfs.fuse.file;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * The open files of a mount by {@code fh}. Finding one takes no lock; each reader thread adds to a part of its own, so
 * readers that open files do not meet.
 */
public final class Handles {

    private static final int PARTS = 16;
    private static final VarHandle ELEMENT = MethodHandles.arrayElementVarHandle(Handle[].class);

    private final Part[] parts = new Part[PARTS];

    public Handles() {
        Arrays.setAll(parts, i -> new Part());
    }

    /** @param hint any number, best one per thread */
    public long add(Handle handle, int hint) {
        int p = hint & (PARTS - 1);
        return (long) parts[p].add(handle) * PARTS + p + 1;
    }

    /** Enters a handle under the number that a predecessor has given; null frees the number. */
    public void put(long fh, @Nullable Handle handle) {
        parts[(int) (fh - 1 & (PARTS - 1))].put((int) ((fh - 1) / PARTS), handle);
    }

    /** EBADF for a number that was never given, or was released. */
    public Handle get(long fh) throws FsException {
        Handle handle = find(fh);
        if (handle == null) {
            throw new FsException(Errno.EBADF);
        }
        return handle;
    }

    /** As {@link #get}, but null if there is none. */
    public @Nullable Handle find(long fh) {
        long number = fh - 1;
        @Nullable Handle[] table = parts[(int) (number & (PARTS - 1))].table;
        long slot = number / PARTS;
        return number < 0 || slot >= table.length ? null : (Handle) ELEMENT.getAcquire(table, (int) slot);
    }

    public Handle remove(long fh) throws FsException {
        Handle handle = get(fh);
        put(fh, null);
        return handle;
    }

    /** At the end of a session: everything that was not released. */
    public void drain(Consumer<Handle> released) {
        for (Part part : parts) {
            part.drain(released);
        }
    }

    private static final class Part {
        volatile @Nullable Handle[] table = new @Nullable Handle[16];
        private final BitSet used = new BitSet();

        synchronized int add(Handle handle) {
            int slot = used.nextClearBit(0);
            put(slot, handle);
            return slot;
        }

        synchronized void put(int slot, @Nullable Handle handle) {
            if (slot >= table.length) {
                // A thread that reads the old table meanwhile looks for handles that are in both.
                table = Arrays.copyOf(table, slot * 2);
            }
            used.set(slot, handle != null);
            ELEMENT.setRelease(table, slot, handle);
        }

        synchronized void drain(Consumer<Handle> released) {
            for (int i = 0; i < table.length; i++) {
                Handle handle = table[i];
                if (handle != null) {
                    table[i] = null;
                    released.accept(handle);
                }
            }
        }
    }
}
