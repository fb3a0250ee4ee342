package org.scoutfs.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.format.wire.NetHeader;
import org.scoutfs.fuzz.Message;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.TestHost;

/**
 * Sends arbitrary bytes to a real server or client in a simulation, a message at a time, and checks that each one that
 * cannot be decoded is refused and counted. Used by the test's own thread.
 */
public final class FuzzedPeer {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Simulation simulation;
    private final RawPeer socket;
    private final Counters counters;
    private final List<NetHeader> unanswered = new ArrayList<>();
    private final Set<Long> errors = new HashSet<>();
    private boolean closed;

    /** @param counters of the other end */
    public FuzzedPeer(Simulation simulation, TestHost host, RawPeer socket, Counters counters) {
        this.simulation = simulation;
        this.socket = socket;
        this.counters = counters;
        host.threads().virtual("fuzzed-peer", this::receive);
        simulation.settle();
    }

    private void receive() {
        try {
            while (true) {
                NetHeader header = socket.read().header();
                if (!header.isResponse()) {
                    unanswered.add(header);
                } else if (header.error() != 0) {
                    errors.add(header.id());
                }
            }
        } catch (ProtocolException e) {
            throw new AssertionError("the product has sent an impossible message", e);
        } catch (IOException e) {
            closed = true;
        }
    }

    /**
     * Sends the stream as far as the connection lasts, and closes it. A response gets the id of the oldest unanswered
     * request of its command, if there is one: the fuzzer would seldom guess it.
     *
     * @param greeted runs after the first message, if the connection lasts
     * @return whether the other end took all messages
     */
    public boolean play(byte[] stream, Simulation.Body greeted) throws Exception {
        long before = count("net_dropped_response") + count("net_recv_dropped_duplicate");
        int at = 0;
        while (at < stream.length && !closed) {
            boolean first = at == 0;
            at = sendNext(stream, at);
            if (first && !closed) {
                greeted.run();
                simulation.advance(STEP_NANOS);
            }
        }
        boolean taken = at == stream.length
                && !closed
                && before == count("net_dropped_response") + count("net_recv_dropped_duplicate");
        simulation.run(socket::close);
        return taken;
    }

    /** @return where the next message begins */
    private int sendNext(byte[] stream, int at) throws Exception {
        NetHeader header =
                stream.length - at < NetHeader.SIZE ? null : NetHeader.read(MemorySegment.ofArray(stream), at);
        int end = at + NetHeader.SIZE + (header == null ? 0 : header.dataLen());
        if (header != null && Message.isImpossible(header)) {
            long invalid = count("net_recv_invalid_message");
            send(Arrays.copyOfRange(stream, at, stream.length));
            assertThat(closed).as("closed after %s", header).isTrue();
            assertThat(count("net_recv_invalid_message"))
                    .as("count of %s", header)
                    .isEqualTo(invalid + 1);
        } else if (end > stream.length) {
            long broken = count("net_recv_error");
            send(Arrays.copyOfRange(stream, at, stream.length));
            simulation.run(socket::close);
            assertThat(count("net_recv_error")).as("count of half a message").isGreaterThan(broken);
        } else {
            send(header, Arrays.copyOfRange(stream, at + NetHeader.SIZE, end), at == 0);
        }
        return end;
    }

    private void send(NetHeader header, byte[] payload, boolean first) throws Exception {
        NetHeader request = header.isResponse() ? takeRequest(header.command()) : null;
        long id = request == null ? header.id() : request.id();
        boolean handled = !header.isResponse() || request != null;
        boolean valid = Message.isDecodable(header, payload) && !(handled && hasUnknownLockMode(header, payload));
        long refusals = refusals(first);
        long duplicates = count("net_recv_dropped_duplicate");
        errors.clear();
        send(RawPeer.message(
                new NetHeader(
                        header.seq(),
                        header.recvSeq(),
                        id,
                        header.dataLen(),
                        header.command(),
                        header.flags(),
                        header.error()),
                payload));
        boolean padding = !handled && (id == -1 || id == -2);
        if (!valid && !padding && count("net_recv_dropped_duplicate") == duplicates) {
            assertThat(refusals(first)).as("count of %s", header).isGreaterThan(refusals);
            // A response is refused by an error for its caller.
            assertThat(closed || header.isResponse() || errors.contains(id))
                    .as("%s was refused", header)
                    .isTrue();
        }
    }

    private static boolean hasUnknownLockMode(NetHeader header, byte[] payload) {
        return header.command() == Command.LOCK.number()
                && LockMode.of(LockMessage.of(payload).newMode()) == null;
    }

    private @Nullable NetHeader takeRequest(int command) {
        NetHeader oldest = unanswered.stream()
                .filter(request -> request.command() == command)
                .findFirst()
                .orElse(null);
        unanswered.remove(oldest);
        return oldest;
    }

    private void send(byte[] bytes) throws Exception {
        simulation.run(() -> {
            try {
                socket.bytes(bytes);
            } catch (IOException e) {
                closed = true;
            }
        });
        simulation.advance(STEP_NANOS);
    }

    private long refusals(boolean ofGreeting) {
        return count("net_recv_invalid_message") + count(ofGreeting ? "net_strangers_closed" : "net_dropped_response");
    }

    private long count(String counter) {
        return counters.get(counter).get();
    }
}
