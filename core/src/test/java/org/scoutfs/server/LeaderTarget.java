package org.scoutfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fuzz.Message.request;
import static org.scoutfs.fuzz.Message.response;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.Greeting;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.format.wire.LockRecover;
import org.scoutfs.format.wire.NetHeader;
import org.scoutfs.format.wire.OpenInoMapArgs;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.fuzz.Message;
import org.scoutfs.net.FuzzedPeer;
import org.scoutfs.net.RawPeer;
import org.scoutfs.quorum.ServerControl;

/**
 * A whole server on a new volume gets a stream of bytes, and goes on serving another mount. Input: the stream. If its
 * greeting names the term before the server's, the mount was there then, and the server recovers.
 */
public final class LeaderTarget implements FuzzTarget {
    private static final long OTHER_RID = 0x7a3c91e5d2b8f046L;
    private static final Message GREETING = greeting(0);
    private static final Message GREETING_AGAIN = greeting(Message.TERM - 1);

    private static Message greeting(long term) {
        return request(Command.GREETING)
                .with(new Greeting(ServerRig.FSID, 2, term, Message.RID, Greeting.ADDITIONS).toBytes());
    }

    public static List<List<Message>> conversations() {
        Message write =
                request(Command.LOCK).with(new LockMessage(Message.LOCK, 0, LockMode.NULL, LockMode.WRITE).toBytes());
        return List.of(
                List.of(
                        GREETING,
                        request(Command.ALLOC_INODES),
                        request(Command.GET_ROOTS),
                        request(Command.GET_LAST_SEQ),
                        request(Command.STATFS)),
                List.of(GREETING, request(Command.GET_LOG_TREES), request(Command.COMMIT_LOG_TREES)),
                List.of(GREETING, request(Command.SRCH_GET_COMPACT), request(Command.SRCH_COMMIT_COMPACT)),
                List.of(GREETING, request(Command.GET_LOG_MERGE), request(Command.COMMIT_LOG_MERGE)),
                List.of(
                        GREETING,
                        request(Command.SET_VOLOPT),
                        request(Command.GET_VOLOPT),
                        request(Command.CLEAR_VOLOPT),
                        request(Command.RESIZE_DEVICES)),
                List.of(GREETING, write, request(Command.LOCK), response(Command.LOCK)),
                List.of(GREETING, request(Command.OPEN_INO_MAP), response(Command.OPEN_INO_MAP)),
                List.of(GREETING, request(Command.ACTIVITY), response(Command.ACTIVITY)),
                List.of(GREETING, request(Command.FILE_LOCK_LIST), response(Command.FILE_LOCK_LIST)),
                List.of(GREETING, request(Command.FILE_LOCKS), response(Command.FILE_LOCKS)),
                List.of(GREETING, request(Command.DATA_PROOF)),
                List.of(GREETING, request(Command.FILE_GROWTH)),
                List.of(GREETING, request(Command.FAREWELL)),
                List.of(
                        GREETING_AGAIN,
                        response(Command.LOCK_RECOVER),
                        response(Command.LOCK_RECOVER).with(new LockRecover(List.of()).toBytes()),
                        write));
    }

    @Override
    public List<byte[]> seeds() {
        return conversations().stream().map(Message::stream).toList();
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        Greeting greeting = Greeting.of(Arrays.copyOfRange(
                Arrays.copyOf(input, NetHeader.SIZE + Greeting.SIZE), NetHeader.SIZE, NetHeader.SIZE + Greeting.SIZE));
        if (greeting.rid() == OTHER_RID) {
            return false;
        }
        try (ServerStage stage = new ServerStage(1)) {
            if (greeting.serverTerm() == Message.TERM - 1) {
                ServerStage.Leader earlier = stage.leader(1);
                earlier.start(Message.TERM - 1);
                peer(stage, earlier).play(Message.stream(List.of(GREETING)), () -> {});
                earlier.stop();
            }
            ServerStage.Leader leader = stage.leader(2);
            leader.start(Message.TERM);
            ServerClientStub other = stage.client(OTHER_RID, false);
            boolean taken = peer(stage, leader)
                    .play(input, () -> other.send(Command.OPEN_INO_MAP, new OpenInoMapArgs(1, 0).toBytes()));
            other.call(Command.GET_ROOTS);
            assertThat(leader.server.state()).isEqualTo(ServerControl.State.UP);
            return taken;
        }
    }

    private static FuzzedPeer peer(ServerStage stage, ServerStage.Leader leader) throws Exception {
        RawPeer socket = stage.simulation.call(TimeUnit.SECONDS.toNanos(1), stage::connect);
        return new FuzzedPeer(stage.simulation, leader.host, socket, leader.counters);
    }
}
