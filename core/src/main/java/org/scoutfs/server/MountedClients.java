package org.scoutfs.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.Keys;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.wire.Greeting;

/**
 * The mounts that may own anything in the volume: one item each, from before their first greeting is answered until
 * after everything of theirs was reclaimed (spec/format/log-trees.md#mounted-client-items). And those of them that talk
 * to this server, for which space is kept.
 *
 * <p>Any thread. The lock is a leaf apart from the network's.
 */
final class MountedClients {
    private final ServerVolume volume;
    private final ServerItems items;
    private final ServerChanges changes;
    private final Peers peers;
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Long> connected = new HashSet<>();
    /** As they greeted this server, or would be remembered. In a {@link Standstill} there is nothing else to go by. */
    private final Map<Long, MountedClient> greeted = new ConcurrentHashMap<>();

    MountedClients(ServerContext context, Peers peers) {
        this.volume = context.volume();
        this.items = context.items();
        this.changes = context.changes();
        this.peers = peers;
    }

    /**
     * How many mounts there are.
     *
     * @param voters members that are connected. Others may be dead, and come back under another number before anybody
     *     has noticed
     */
    record Census(int members, int voters, int others) {}

    /**
     * Remembers a new mount; stable on return. It may be remembered already (race R29). In a {@link Standstill} it owns
     * nothing, and there is no need to.
     */
    void remember(Greeting greeting, InetAddr peer) throws FsException {
        MountedClient client = client(greeting, peer);
        greets(greeting, peer);
        try {
            changes.commit(() -> {
                if (!items.isMounted(greeting.rid())) {
                    items.mountedClients.insert(Keys.mountedClient(greeting.rid()), client);
                }
                return true;
            });
        } catch (FsException e) {
            if (!changes.standstill().covers(e)) {
                throw e;
            }
        }
    }

    private static MountedClient client(Greeting greeting, InetAddr peer) {
        return new MountedClient(peer, greeting.isQuorumMember() ? MountedClient.FLAG_QUORUM : 0);
    }

    /** Notes what a mount says of itself, in memory. */
    void greets(Greeting greeting, InetAddr peer) {
        lock.lock();
        try {
            greeted.put(greeting.rid(), client(greeting, peer));
        } finally {
            lock.unlock();
        }
    }

    /** The size of {@link #greeted}, without a wait. */
    int greetedCount() {
        return greeted.size();
    }

    /** The mounts that have greeted this server and not left, from memory. */
    Map<Long, MountedClient> greeted() {
        lock.lock();
        try {
            return Map.copyOf(greeted);
        } finally {
            lock.unlock();
        }
    }

    /** Whether a mount is remembered. In a {@link Standstill} an earlier server may have welcomed it without. */
    boolean isKnown(long rid) throws FsException {
        return changes.standstill().isOn() || changes.read(() -> items.isMounted(rid));
    }

    /** Whether any mount is remembered besides this one. */
    boolean isAnyBut(long rid) throws FsException {
        if (changes.standstill().isOn()) {
            return greeted().keySet().stream().anyMatch(other -> other != rid);
        }
        return changes.read(() -> {
            ItemTable.Entry<MountedClient> first = items.mountedClients.first();
            ItemTable.Entry<MountedClient> other =
                    first != null && first.key().first() == rid ? items.mountedClients.after(first) : first;
            return other != null;
        });
    }

    /** What is remembered of a mount. */
    Optional<MountedClient> find(long rid) throws FsException {
        if (changes.standstill().isOn()) {
            return Optional.ofNullable(greeted().get(rid));
        }
        return changes.read(() -> Optional.ofNullable(items.mountedClients.find(Keys.mountedClient(rid))));
    }

    /** All that are remembered. */
    Census count(LongPredicate connected) throws FsException {
        if (changes.standstill().isOn()) {
            Collection<MountedClient> present = greeted().values();
            int all =
                    (int) present.stream().filter(MountedClient::isQuorumMember).count();
            return new Census(all, all, present.size() - all);
        }
        return changes.read(() -> {
            int members = 0;
            int voters = 0;
            int others = 0;
            for (ItemTable.Entry<MountedClient> entry = items.mountedClients.first();
                    entry != null;
                    entry = items.mountedClients.after(entry)) {
                if (entry.value().isQuorumMember()) {
                    members++;
                    voters += connected.test(entry.key().first()) ? 1 : 0;
                } else {
                    others++;
                }
            }
            return new Census(members, voters, others);
        });
    }

    /** The last step of reclaiming a mount. A commit is held. */
    void forget(long rid) throws FsException {
        if (items.isMounted(rid)) {
            items.mountedClients.delete(Keys.mountedClient(rid));
        }
    }

    /** A mount talks to this server. */
    void connected(long rid) {
        lock.lock();
        try {
            if (peers.has(rid) && connected.add(rid)) {
                volume.setConnectedMounts(connected.size());
            }
        } finally {
            lock.unlock();
        }
    }

    /** A mount is gone. */
    void gone(long rid) {
        lock.lock();
        try {
            greeted.remove(rid);
            if (connected.remove(rid)) {
                volume.setConnectedMounts(connected.size());
            }
        } finally {
            lock.unlock();
        }
    }
}
