package org.scoutfs.mount;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.client.ServerClient;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.net.ConnectionStatus;
import org.scoutfs.quorum.QuorumSlots;

/**
 * What the end of a mount waits for, told in the log and to whoever asks as soon as it lasts: others have to do
 * something then, and they cannot know. Closed by the thread that ends the mount, before the devices are.
 */
final class Departure implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");

    /** An end without trouble takes less. */
    private static final long TIMEOUT_NANOS = 1_500_000_000;

    /** How far it is. */
    enum Step {
        /** Operations that have begun, deletions, and the last commit. */
        WRITING,
        /** Everything is written, and the cluster has to let the mount go. */
        FAREWELL
    }

    private final Host host;
    private final ServerClient client;
    private final SuperBlockFile superBlocks;
    private final BtreeReader trees;
    private final QuorumConfig quorum;
    private volatile Step step = Step.WRITING;
    private volatile String reason = "";
    private volatile @Nullable Thread watch;

    Departure(Host host, ServerClient client, SuperBlockFile superBlocks, BtreeReader trees, QuorumConfig quorum) {
        this.host = host;
        this.client = client;
        this.superBlocks = superBlocks;
        this.trees = trees;
        this.quorum = quorum;
    }

    void begin() {
        watch = host.threads().virtual("scoutfs-departure", this::watch);
    }

    void reaches(Step next) {
        step = next;
    }

    /** What is waited for and what helps, a phrase; empty as long as that is nothing unusual, and afterwards. */
    String reason() {
        return reason;
    }

    private void watch() {
        try {
            while (true) {
                host.clock().sleep(TIMEOUT_NANOS);
                String now = find();
                if (!now.equals(reason)) {
                    reason = now;
                    LOG.log(System.Logger.Level.WARNING, "the unmount waits for {0}", now);
                }
            }
        } catch (InterruptedException e) {
            // It is over.
            reason = "";
        }
    }

    private String find() {
        String leader = client.connections().stream()
                .filter(ConnectionStatus::greeted)
                .map(connection -> " at " + connection.peer())
                .findFirst()
                .orElse("");
        if (leader.isEmpty()) {
            String missing = client.missingLeader();
            return (step == Step.WRITING
                            ? "a leader of the cluster to write the last changes"
                            : "a leader of the cluster to let it go")
                    + ", and none answers: "
                    + (missing.isEmpty()
                            ? "mount enough members of the quorum, and end or fence one that hangs"
                            : missing);
        }
        if (step == Step.WRITING) {
            return "the leader" + leader + " to write the last changes";
        }
        try {
            return farewell(leader);
        } catch (FsException e) {
            // Only the words depend on it.
            return "the leader" + leader + " to let it go";
        }
    }

    /** The rule is the server's, spec/cluster/farewell.md#farewell. */
    private String farewell(String leader) throws FsException {
        List<String> members = new ArrayList<>();
        int[] clients = new int[1];
        trees.forEach(
                superBlocks.read().mountedClients(), Key.ZERO, Key.MAX, (key, seq, flags, block, offset, length) -> {
                    MountedClient mounted = MountedClient.read(block, offset);
                    if (mounted.isQuorumMember()) {
                        members.add(mounted.addr().dotted());
                    } else {
                        clients[0]++;
                    }
                    return true;
                });
        if (members.size() > QuorumSlots.votesNeeded(quorum)) {
            return "the leader" + leader + " to let it go";
        }
        members.sort(null);
        String others = clients[0] == 0 ? "" : " after the " + clients[0] + " without a quorum slot";
        if (members.size() == 1) {
            return "other mounts: the last member of the quorum leaves" + others + ". Unmount those";
        }
        return "other members of the quorum: the last " + members.size() + " (" + String.join(", ", members)
                + ") leave together" + others + ", so that somebody can lead. Unmount them, too";
    }

    @Override
    public void close() {
        Thread running = watch;
        if (running == null) {
            return;
        }
        running.interrupt();
        Uninterruptibly.await(running::join);
    }
}
