package org.scoutfs.fuse.notify;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Wire.Notify;
import org.scoutfs.fuse.protocol.Wire.OutHeader;
import org.scoutfs.fuse.transport.FuseDevice;

/**
 * Sends notifications from one thread of the {@link Notifier}. Each call is one {@code write(2)} that may block for as
 * long as a request is unanswered (spec/fuse/notifications.md#what-each-does-and-waits-for), and returns 0 or a negated
 * errno; for a directory that the kernel knows by several node ids it is one for each of them.
 */
public final class NotificationSender {
    /** Node ids in one PRUNE. */
    private static final int MAX_PRUNED = 1024;

    private static final int BODY = OutHeader.SIZE;
    private static final int BYTES = BODY + Notify.PRUNE_NODES + MAX_PRUNED * 8;

    /** No process has memory there. */
    private static final long UNREADABLE = 4096;

    private final FuseDevice device;
    private final LongFunction<long[]> nodes;
    private final @Nullable NotificationRecords notes;
    private final MemorySegment message = Arena.ofAuto().allocate(BYTES, 8);
    private final MemorySegment vectors = Arena.ofAuto().allocate(32, 8);

    NotificationSender(FuseDevice device, LongFunction<long[]> nodes, @Nullable NotificationRecords notes) {
        this.notes = notes;
        this.device = device;
        this.nodes = nodes;
    }

    /** Attributes and ACLs; never blocks. */
    public int invalidateAttributes(long ino) {
        return invalidateInode(ino, -1, 0);
    }

    /**
     * Attributes, and the pages that touch the range; {@code lengthBytes} 0 means to the end. Writes dirty pages out
     * first.
     */
    public int invalidatePages(long ino, long offset, long lengthBytes) {
        return mayBlock(ino, () -> invalidateInode(ino, offset, lengthBytes));
    }

    private int mayBlock(long ino, IntSupplier notification) {
        return notes == null ? notification.getAsInt() : notes.during(ino, notification);
    }

    /** As {@link #invalidateAttributes} by one node id. @return whether the kernel has that inode */
    public boolean invalidateNode(long node) {
        message.set(JAVA_LONG, BODY + Notify.INODE_OFF, -1);
        message.set(JAVA_LONG, BODY + Notify.INODE_LEN, 0);
        message.set(JAVA_LONG, BODY + Notify.INODE_INO, node);
        return send(Notify.INVAL_INODE, Notify.INODE_SIZE) != -Errno.ENOENT.number();
    }

    /** Asks the kernel to give inodes back that are not in use. */
    public void prune(long[] inos) {
        long[] all = LongStream.of(inos)
                .flatMap(ino -> LongStream.of(nodes.apply(ino)))
                .toArray();
        for (int from = 0; from < all.length; from += MAX_PRUNED) {
            int count = Math.min(all.length - from, MAX_PRUNED);
            message.set(JAVA_LONG, BODY + Notify.PRUNE_COUNT, count);
            message.set(JAVA_LONG, BODY + 8, 0);
            MemorySegment.copy(all, from, message, JAVA_LONG, BODY + Notify.PRUNE_NODES, count);
            send(Notify.PRUNE, Notify.PRUNE_NODES + count * 8);
        }
    }

    /**
     * A file is at least so long; blocks if the last page is being filled, but not before the kernel knows. There is no
     * message for that: it learns the size from one that brings contents for the end of the file. What it is to take
     * them from cannot be read, so it leaves its pages alone.
     */
    public int extend(long ino, long sizeBytes) {
        message.set(JAVA_LONG, BODY + Notify.STORE_NODE, NodeId.of(ino));
        message.set(JAVA_LONG, BODY + Notify.STORE_OFFSET, sizeBytes - 1);
        message.set(JAVA_INT, BODY + Notify.STORE_BYTES, 1);
        message.set(JAVA_INT, BODY + Notify.STORE_BYTES + 4, 0);
        message.set(JAVA_INT, OutHeader.LEN, BODY + Notify.STORE_SIZE + 1);
        message.set(JAVA_INT, OutHeader.ERROR, Notify.STORE);
        message.set(JAVA_LONG, OutHeader.UNIQUE, 0);
        vectors.set(JAVA_LONG, 0, message.address());
        vectors.set(JAVA_LONG, 8, BODY + Notify.STORE_SIZE);
        vectors.set(JAVA_LONG, 16, UNREADABLE);
        vectors.set(JAVA_LONG, 24, 1);
        return mayBlock(ino, () -> (int) device.writev(vectors.address(), 2));
    }

    /**
     * Has the kernel queue a NOTIFY_REPLY with this number; never blocks.
     *
     * @return 0 or a negated errno; ENOENT if it has none of these regular files
     */
    int retrieveNothing(long[] inos, long number) {
        message.asSlice(BODY, Notify.RETRIEVE_SIZE).fill((byte) 0);
        message.set(JAVA_LONG, BODY + Notify.RETRIEVE_UNIQUE, number);
        int unknown = -Errno.ENOENT.number();
        int result = unknown;
        for (int i = 0; i < inos.length && result == unknown; i++) {
            message.set(JAVA_LONG, BODY + Notify.RETRIEVE_NODE, NodeId.of(inos[i]));
            result = send(Notify.RETRIEVE, Notify.RETRIEVE_SIZE);
        }
        return result;
    }

    private int invalidateInode(long ino, long offset, long lengthBytes) {
        message.set(JAVA_LONG, BODY + Notify.INODE_OFF, offset);
        message.set(JAVA_LONG, BODY + Notify.INODE_LEN, lengthBytes);
        int error = 0;
        for (long node : nodes.apply(ino)) {
            message.set(JAVA_LONG, BODY + Notify.INODE_INO, node);
            error = Math.min(error, send(Notify.INVAL_INODE, Notify.INODE_SIZE));
        }
        return error;
    }

    private int send(int code, int bodyLength) {
        message.set(JAVA_INT, OutHeader.LEN, BODY + bodyLength);
        message.set(JAVA_INT, OutHeader.ERROR, code);
        message.set(JAVA_LONG, OutHeader.UNIQUE, 0);
        long n = device.write(message.address(), BODY + bodyLength);
        return n < 0 ? (int) n : 0;
    }
}
