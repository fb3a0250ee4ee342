package org.scoutfs.fuse.file;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * What the daemon knows of the size that the kernel has for a file that is open for reading. The kernel does not say
 * which replies it has believed, so this is a range. The rules are in {@code cache.FileSizes}.
 */
public final class KernelSize {
    /** Held while a field changes and while a size is sent. No cluster lock is waited for under it. */
    public final ReentrantLock lock = new ReentrantLock();

    /** The kernel's size is at least this. */
    public volatile long leastBytes;

    /** The kernel's size is at most this. */
    public volatile long mostBytes;

    /**
     * The sequence number of the last truncation, or of a READ that found one: a size that was read before it must not
     * be sent.
     */
    public long truncated;

    /** A hash of the mode, owner and group that the kernel was given last. */
    public volatile int rights;

    /** Whether the last message with a size still waits, as it does while a READ has locked the last page. */
    public BooleanSupplier isStuck = () -> false;

    /** The sequence number of the last thing that makes the kernel drop the replies which are on their way. */
    public volatile long changed;

    /** Whether an open has raised {@link #leastBytes} without a message. */
    public boolean assumed;

    /** The last READs that were refused. */
    public final Deque<Refused> refused = new ArrayDeque<>(0);

    /** The handles that can read; guarded by the map of {@link OpenFiles}. */
    int handles;

    /** A READ of the bytes from {@code start} to before {@code end}, and the sequence number of its refusal. */
    public record Refused(long start, long end, long sequence) {
        public boolean has(long offset) {
            return start <= offset && offset < end;
        }
    }
}
