package org.scoutfs.archive.backend;

import java.lang.ref.WeakReference;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The arrays in which the parts of large transfers wait. They live for most of a second, so new ones would reach the
 * old generation, and its collections would take a fifth of a transfer's time ({@code bench/run archive far}). A full
 * collection frees those that are not in use. Thread-safe.
 */
public final class PartBuffers {
    public static final int BYTES = 4 << 20;

    private static final Deque<WeakReference<byte[]>> FREE = new ConcurrentLinkedDeque<>();

    private PartBuffers() {}

    /** Returns an array of a length, with any contents. */
    public static byte[] take(int bytes) {
        for (WeakReference<byte[]> next; bytes == BYTES && (next = FREE.pollFirst()) != null; ) {
            byte[] free = next.get();
            if (free != null) {
                return free;
            }
        }
        return new byte[bytes];
    }

    /** Takes an array back that nothing reads or writes any more. The array of a failed request may still be in use. */
    public static void give(byte[] buffer) {
        if (buffer.length == BYTES) {
            FREE.addFirst(new WeakReference<>(buffer));
        }
    }
}
