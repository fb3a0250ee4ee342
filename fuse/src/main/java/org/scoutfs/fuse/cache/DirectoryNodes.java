package org.scoutfs.fuse.cache;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.fs.LongTable;
import org.scoutfs.fuse.protocol.NodeId;

/**
 * The directories that the kernel knows: by which node ids, and where it was given each.
 *
 * <p>The kernel has one entry for each node id of a directory. If a LOOKUP finds that node elsewhere, because another
 * mount has moved the directory, the kernel moves its entry, and a process in that directory has its new path. Within
 * one parent directory it needs nothing for that. From one to another it needs mutexes that it does not wait for:
 * beside any other change of names the caller gets ESTALE. So a node id stays in its parent directory, and a directory
 * that is found in another one while it is still in use here gets another one. While it has several, the kernel is
 * given no timeouts for it, because it does not know that they are one directory ({@link KernelCache#dropDirectory}).
 *
 * <p>Some fifty bytes per directory. Safe for all threads; monitors are held for a few array accesses.
 */
public final class DirectoryNodes {
    private static final int STRIPES = 64;
    private static final long[] NONE = {};

    /** Parent and place of a node that was reached by its number only. */
    private static final long NOWHERE = 0;

    /** Parent of a node whose place another one has taken. */
    private static final long DISPLACED = -1;

    private final Stripe[] stripes = new Stripe[STRIPES];

    /** Node ids that are not the first of their directory: while there is none, no stripe needs to be looked at. */
    private final AtomicInteger moved = new AtomicInteger();

    private final Counter found;

    public DirectoryNodes(Counters counters) {
        this.found = counters.get("fuse_moved_directories");
        Arrays.setAll(stripes, i -> new Stripe());
    }

    /**
     * A LOOKUP has found a directory.
     *
     * @param parent node id of the request
     * @return whether it has a further node id for that place which was not given yet: what the kernel keeps of the
     *     others has to go before
     */
    public boolean find(long ino, long parent, byte[] name) {
        long place = place(parent, name);
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node first = stripe.nodes.get(ino);
            Node node = at(first, parent, place);
            if (first != null && node == null) {
                add(stripe, ino, parent, place);
                found.increment();
                return true;
            }
            return node != null && node.lookups == 0;
        }
    }

    /** The kernel is being given a lookup of a directory. @return its node id at that place */
    long give(long ino, long parent, byte[] name) {
        long place = place(parent, name);
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node node = at(stripe.nodes.get(ino), parent, place);
            if (node == null) {
                node = add(stripe, ino, parent, place);
            }
            node.lookups++;
            return node.id;
        }
    }

    /** Its node id at that place for an entry of a listing; 0 if the kernel knows it, but elsewhere. */
    public long listed(long ino, long parent, byte[] name) {
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node first = stripe.nodes.get(ino);
            Node node = at(first, parent, place(parent, name));
            return node != null ? node.id : first == null ? NodeId.of(ino) : 0;
        }
    }

    /** The kernel is being given a lookup with an entry of a listing, which has this node id from {@link #listed}. */
    public void giveListed(long nodeId, long parent, byte[] name) {
        give(nodeId, parent, place(parent, name), 1);
    }

    /**
     * The kernel is being given a lookup of a directory by a file handle, and will now look for its name. It takes the
     * handle for stale unless that name leads to the same node id. So a node id that the kernel did not know takes the
     * place of another one.
     *
     * @return the inode of the directory in which the kernel has that other one; 0 if there is none
     */
    public long giveByHandle(long nodeId) {
        long ino = NodeId.ino(nodeId);
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node first = stripe.nodes.get(ino);
            Node node = byId(first, nodeId);
            if (node == null) {
                node = add(stripe, ino, nodeId, NOWHERE, NOWHERE);
            }
            node.lookups++;
            long parent = NOWHERE;
            for (Node other = first; other != null && node.parent == NOWHERE; other = other.next) {
                parent = parent == NOWHERE ? other.parent : parent;
                other.place = NOWHERE;
                other.parent = other == node ? NOWHERE : DISPLACED;
            }
            return parent == DISPLACED ? 0 : NodeId.ino(parent);
        }
    }

    /** The kernel has more lookups of a directory at no place, from a predecessor. */
    public void giveByNumber(long nodeId, long lookups) {
        give(nodeId, NOWHERE, NOWHERE, lookups);
    }

    private void give(long nodeId, long parent, long place, long lookups) {
        long ino = NodeId.ino(nodeId);
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node node = byId(stripe.nodes.get(ino), nodeId);
            if (node == null) {
                node = add(stripe, ino, nodeId, parent, place);
            }
            node.lookups += lookups;
        }
    }

    /** This mount has moved a directory, and the kernel its entry. Parents are node ids. */
    public void rename(long ino, long parent, byte[] name, long newParent, byte[] newName) {
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node node = at(stripe.nodes.get(ino), parent, place(parent, name));
            if (node != null) {
                node.parent = newParent;
                node.place = place(newParent, newName);
            }
        }
    }

    /** The kernel gives lookups back, of whatever inode. */
    void forget(long nodeId, long lookups) {
        long ino = NodeId.ino(nodeId);
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node node = byId(stripe.nodes.get(ino), nodeId);
            if (node != null) {
                node.lookups -= lookups;
                if (node.lookups <= 0) {
                    remove(stripe, ino, node);
                }
            }
        }
    }

    /** The inode of the directory in which the kernel was given this one last; 0 if there is none. */
    long parentOf(long ino) {
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node node = stripe.nodes.get(ino);
            return node == null || node.parent == DISPLACED ? NOWHERE : NodeId.ino(node.parent);
        }
    }

    /** Whether the kernel knows it by several node ids, or will soon. */
    boolean isSplit(long ino) {
        if (moved.get() == 0) {
            return false;
        }
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            Node first = stripe.nodes.get(ino);
            return first != null && first.next != null;
        }
    }

    /** The node ids by which the kernel was given an inode, of whatever type. */
    public long[] of(long ino) {
        long[] given = moved.get() == 0 ? NONE : given(ino);
        return given.length == 0 ? new long[] {NodeId.of(ino)} : given;
    }

    private long[] given(long ino) {
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            long[] given = NONE;
            for (Node node = stripe.nodes.get(ino); node != null; node = node.next) {
                if (node.lookups > 0) {
                    given = Arrays.copyOf(given, given.length + 1);
                    given[given.length - 1] = node.id;
                }
            }
            return given;
        }
    }

    /** With the smallest number that is free. */
    private Node add(Stripe stripe, long ino, long parent, long place) {
        int number = 0;
        while (byId(stripe.nodes.get(ino), NodeId.of(ino, number)) != null) {
            number++;
        }
        return add(stripe, ino, NodeId.of(ino, number), parent, place);
    }

    private Node add(Stripe stripe, long ino, long nodeId, long parent, long place) {
        if (!NodeId.isFirst(nodeId)) {
            moved.incrementAndGet();
        }
        Node node = new Node(nodeId, parent, place, stripe.nodes.get(ino));
        stripe.nodes.put(ino, node);
        return node;
    }

    private void remove(Stripe stripe, long ino, Node node) {
        if (!NodeId.isFirst(node.id)) {
            moved.decrementAndGet();
        }
        Node before = stripe.nodes.get(ino);
        if (before != node) {
            while (before != null && before.next != node) {
                before = before.next;
            }
            if (before != null) {
                before.next = node.next;
            }
        } else if (node.next != null) {
            stripe.nodes.put(ino, node.next);
        } else {
            stripe.nodes.remove(ino);
        }
    }

    private static @Nullable Node byId(@Nullable Node first, long id) {
        Node node = first;
        while (node != null && node.id != id) {
            node = node.next;
        }
        return node;
    }

    /**
     * The node that the kernel has at this place. If there is none: a node that the kernel can move here without a
     * mutex, which is one with the same parent directory, or one without a place.
     */
    private static @Nullable Node at(@Nullable Node first, long parent, long place) {
        Node moves = null;
        for (Node node = first; node != null; node = node.next) {
            if (node.place == place) {
                return node;
            }
            if (node.parent == parent || (node.parent == NOWHERE && moves == null)) {
                moves = node;
            }
        }
        if (moves != null) {
            moves.parent = parent;
            moves.place = place;
        }
        return moves;
    }

    /** Whether the kernel may have an entry of a directory there. Looks at all that it knows. */
    boolean isAnyAt(long place) {
        for (Stripe stripe : stripes) {
            synchronized (stripe) {
                for (long ino : stripe.nodes.keys()) {
                    for (Node node = stripe.nodes.get(ino); node != null; node = node.next) {
                        if (node.place == place) {
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    /** A number for a name in a directory, given by its node id. */
    public static long place(long parent, byte[] name) {
        long hash = parent;
        for (byte b : name) {
            hash = (hash ^ b) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    private Stripe stripeOf(long ino) {
        return stripes[LongTable.hash(ino) & (STRIPES - 1)];
    }

    private static final class Stripe {
        final LongTable<Node> nodes = new LongTable<>();
    }

    /** One of a directory's node ids; guarded by its stripe. */
    private static final class Node {
        final long id;
        long parent;
        long place;
        long lookups;

        @Nullable
        Node next;

        Node(long id, long parent, long place, @Nullable Node next) {
            this.id = id;
            this.parent = parent;
            this.place = place;
            this.next = next;
        }
    }
}
