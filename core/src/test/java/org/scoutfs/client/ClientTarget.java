package org.scoutfs.client;

import static org.scoutfs.fuzz.Message.request;
import static org.scoutfs.fuzz.Message.response;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.Locker;
import org.scoutfs.filelock.Scope;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.LogMergeComplete;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.SrchCompact;
import org.scoutfs.format.VolumeOptions;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.HealthProbe;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.format.wire.Payloads;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.fuzz.Message;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.StreamListener;
import org.scoutfs.host.TestHost;
import org.scoutfs.lock.LockClient;
import org.scoutfs.net.ClientEvents;
import org.scoutfs.net.FuzzedPeer;
import org.scoutfs.net.RawPeer;
import org.scoutfs.net.ServerLocator;
import org.scoutfs.net.VolumeIdentity;
import org.scoutfs.server.LeaderReport;

/**
 * A client with its locks gets a stream of bytes from its server, while it waits for an answer to each kind of request.
 * Input: the stream.
 */
public final class ClientTarget implements FuzzTarget {
    private static final InetAddr SERVER = InetAddr.parse("10.0.0.1", 4000);
    private static final RangeLock RANGE = new RangeLock(1, false, true, 0, 9);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    public static List<List<Message>> conversations() {
        Message greeting = response(Command.GREETING);
        Message invalidation =
                request(Command.LOCK).with(new LockMessage(Message.LOCK, 0, LockMode.READ, LockMode.NULL).toBytes());
        List<FileLockNotice> notices = List.of(
                new FileLockNotice(FileLockNotice.Kind.PROBE, Message.INO, 1, RANGE),
                new FileLockNotice(FileLockNotice.Kind.GRANT, Message.INO, 1));
        return List.of(
                List.of(
                        greeting,
                        response(Command.ALLOC_INODES),
                        response(Command.GET_ROOTS),
                        response(Command.GET_LAST_SEQ),
                        response(Command.STATFS)),
                List.of(
                        greeting,
                        response(Command.GET_LOG_TREES),
                        request(Command.SYNC_LOG_TREES),
                        response(Command.COMMIT_LOG_TREES)),
                List.of(greeting, response(Command.SRCH_GET_COMPACT), response(Command.SRCH_COMMIT_COMPACT)),
                List.of(greeting, response(Command.GET_LOG_MERGE), response(Command.COMMIT_LOG_MERGE)),
                List.of(
                        greeting,
                        response(Command.GET_VOLOPT),
                        response(Command.SET_VOLOPT),
                        response(Command.CLEAR_VOLOPT),
                        response(Command.RESIZE_DEVICES)),
                List.of(greeting, response(Command.LOCK), request(Command.LOCK_RECOVER), invalidation),
                List.of(
                        greeting,
                        response(Command.OPEN_INO_MAP),
                        request(Command.OPEN_INO_MAP),
                        request(Command.OPEN_INO_MAP).with(HealthProbe.WRITE_TEST.toBytes())),
                List.of(greeting, request(Command.ACTIVITY), response(Command.ACTIVITY)),
                List.of(greeting, request(Command.FILE_LOCK_LIST)),
                List.of(greeting, request(Command.FILE_GROWTH)),
                List.of(
                        greeting,
                        response(Command.FILE_LOCKS),
                        request(Command.FILE_LOCKS).with(new FileLockBatch(1, Message.TERM, notices).toBytes())));
    }

    @Override
    public List<byte[]> seeds() {
        return conversations().stream().map(Message::stream).toList();
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        try (Simulation simulation = new Simulation(1)) {
            TestHost server = simulation.host(SERVER.addr());
            TestHost host = simulation.host(SERVER.addr() + 1);
            Counters counters = new Counters();
            ServerClient client = new ServerClient(
                    host,
                    new VolumeIdentity(Message.FSID, 2),
                    Message.RID,
                    false,
                    24_000,
                    () -> new ServerLocator.Location(SERVER, Message.TERM),
                    () -> true,
                    ClientEvents.NONE,
                    counters);
            LockClient locks = new LockClient(client, host, counters, 32);
            client.setLocks(locks.messages());
            FileLocks fileLocks =
                    new FileLocks(client::sendFileLocks, Scope.CLUSTER, () -> 1000, null, host.clock(), counters);
            client.setFileLocks(fileLocks);
            client.setHealth(() -> new HealthProbe.Answer(true, true, false, 0, 1));
            RawPeer socket = simulation.call(SECOND_NANOS, () -> {
                try (StreamListener listener = server.network().listen(server.endpoint(SERVER.port()), 1)) {
                    client.start();
                    return new RawPeer(listener.accept());
                }
            });
            try {
                return new FuzzedPeer(simulation, server, socket, counters)
                        .play(
                                input,
                                () -> calls(client, locks, fileLocks)
                                        .forEach(call -> host.threads().virtual("call", () -> run(call))));
            } finally {
                simulation.run(() -> {
                    socket.close();
                    client.forceUnmount();
                    locks.shutdown();
                    fileLocks.shutdown();
                    client.close();
                });
            }
        }
    }

    private interface Call {
        void run() throws FsException;
    }

    private static void run(Call call) {
        try {
            call.run();
        } catch (FsException expected) {
            // Any other exception fails the simulation.
        }
    }

    private static List<Call> calls(ServerClient client, LockClient locks, FileLocks fileLocks) {
        VolumeOptions options = Payloads.read(new byte[VolumeOptions.SIZE], VolumeOptions.SIZE, VolumeOptions::read);
        return List.of(
                () -> client.allocInodes(1024),
                client::getLogTrees,
                () -> client.commitLogTrees(Payloads.read(new byte[LogTrees.SIZE], LogTrees.SIZE, LogTrees::read)),
                client::getRoots,
                client::getLastSeq,
                client::statfs,
                client::srchGetCompact,
                () -> client.srchCommitCompact(SrchCompact.EMPTY),
                client::getLogMerge,
                () -> client.commitLogMerge(
                        Payloads.read(new byte[LogMergeComplete.SIZE], LogMergeComplete.SIZE, LogMergeComplete::read)),
                () -> client.openInoMap(1),
                client::getVolumeOptions,
                () -> client.setVolumeOptions(options),
                () -> client.clearVolumeOptions(options),
                () -> client.resizeDevices(0, 0),
                () -> fileLocks.lock(Message.INO, RANGE, new Locker(1, 1, 0)),
                () -> client.activityOf(1),
                () -> client.serverActivity(LeaderReport::of),
                () -> locks.lockInode(Message.INO, LockMode.READ).unlock(LockMode.READ));
    }
}
