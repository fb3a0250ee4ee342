package org.scoutfs.host.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.device.Seeds;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.TestHost;

/** Ports between which the test carries each datagram itself, and keeps a copy. */
class SignedPortTest {
    private final TestHost host = TestHost.create(1);
    private final Counters counters = new Counters();
    private final Signer signer = new Signer(new byte[32]);
    private final List<Sent> inFlight = new ArrayList<>();
    private final List<Sent> recorded = new ArrayList<>();
    private final Member a = new Member(1);
    private final Member b = new Member(2);
    private final Member c = new Member(3);

    SignedPortTest() throws GeneralSecurityException {}

    private record Sent(Endpoint to, DatagramPort.Datagram datagram) {}

    /** The socket below a signed port. */
    private final class Member implements DatagramPort {
        final Endpoint address;
        final ArrayDeque<Datagram> arrived = new ArrayDeque<>();
        final List<Integer> got = new ArrayList<>();
        SignedPort port;

        Member(int number) {
            address = new Endpoint(number, 42000);
            port = new SignedPort(this, signer, host.clock(), new SecureRandom(), counters);
        }

        void restart() {
            port = new SignedPort(this, signer, host.clock(), new SecureRandom(), counters);
        }

        void send(Member to, int message) throws IOException {
            port.send(to.address, ByteBuffer.allocate(4).putInt(message).array());
        }

        void take(Datagram datagram) throws IOException {
            arrived.add(datagram);
            Datagram passed = port.receive(0);
            if (passed != null) {
                got.add(ByteBuffer.wrap(passed.payload()).getInt());
            }
        }

        @Override
        public Endpoint local() {
            return address;
        }

        @Override
        public void send(Endpoint destination, byte[] payload) {
            inFlight.add(new Sent(destination, new Datagram(address, payload)));
            recorded.add(inFlight.getLast());
        }

        @Override
        public @Nullable Datagram receive(long timeoutNanos) {
            return arrived.poll();
        }

        @Override
        public void close() {}
    }

    private void deliver(Sent sent) throws IOException {
        List.of(a, b, c).get(sent.to.ipv4() - 1).take(sent.datagram);
    }

    private void deliverAll() throws IOException {
        while (!inFlight.isEmpty()) {
            deliver(inFlight.removeFirst());
        }
    }

    /** Everything so far, to every member. */
    private void replayAll() throws IOException {
        for (Sent sent : List.copyOf(recorded)) {
            for (Member member : List.of(a, b, c)) {
                member.take(sent.datagram);
            }
        }
        deliverAll();
    }

    @Test
    void theFirstMessagesArriveUnlessTheyAreOld() throws IOException {
        a.send(b, 1);
        inFlight.clear();
        host.advance(TimeUnit.SECONDS.toNanos(1));
        a.send(b, 2);
        a.send(b, 3);
        b.send(a, 4);
        deliverAll();

        assertThat(b.got).containsExactly(2, 3);
        assertThat(a.got).containsExactly(4);
    }

    @Test
    void nothingPassesAgainAnywhereAfterAnyRestart() throws IOException {
        for (int round = 0; round < 4; round++) {
            a.send(b, -1);
            deliverAll();
            b.got.clear();
            replayAll();
            a.send(b, round);
            deliverAll();
            replayAll();
            assertThat(b.got).as("replays neither pass nor disturb").containsExactly(round);

            (round % 2 == 0 ? a : b).restart();
            replayAll();
            assertThat(b.got).containsExactly(round);
        }
        assertThat(a.got).isEmpty();
        assertThat(c.got).isEmpty();
        assertThat(counters.get("quorum_recv_stale").get()).isPositive();
    }

    private void listen(Member member, int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            host.advance(TimeUnit.SECONDS.toNanos(1));
            assertThat(member.port.receive(0)).isNull();
        }
    }

    @Test
    void aMessageThatWasHeldBackExpiresUnlessTheReceiverStoodStill() throws IOException {
        a.send(b, 0);
        deliverAll();
        a.send(b, 1);
        host.advance(TimeUnit.HOURS.toNanos(1));
        deliverAll();
        a.send(b, 2);
        listen(b, 30);
        deliverAll();
        a.send(b, 3);
        listen(b, 30);
        deliverAll();
        a.send(b, 4);
        deliverAll();

        assertThat(b.got).containsExactly(0, 1, 4);
    }

    @Test
    void challengesAreRenewedWithoutALoss() throws IOException {
        for (int i = 0; i < 100; i++) {
            a.send(b, i);
            b.send(a, i);
            deliverAll();
            listen(a, 1);
            listen(b, 1);
        }
        assertThat(a.got).hasSize(100);
        assertThat(b.got).hasSize(100);
    }

    /** A successor asks for votes at once. */
    @Test
    void theFirstAnswerToARestartedMemberArrives() throws IOException {
        b.send(a, 1);
        deliverAll();
        a.restart();
        a.send(b, 2);
        deliverAll();
        b.send(a, 3);
        deliverAll();

        assertThat(b.got).containsExactly(2);
        assertThat(a.got).containsExactly(1, 3);
    }

    @Test
    void messagesMayBeOvertakenBy63Others() throws IOException {
        a.send(b, 0);
        deliverAll();
        for (int i = 1; i <= 70; i++) {
            a.send(b, i);
        }
        Collections.reverse(inFlight);
        deliverAll();

        assertThat(b.got).hasSize(65).contains(7).doesNotContain(6);
    }

    @Test
    void eachChangedOrMissingByteIsRefused() throws IOException {
        a.send(b, 0);
        deliverAll();
        a.send(b, 1);
        byte[] bytes = inFlight.getFirst().datagram.payload();
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 1;
            b.take(new DatagramPort.Datagram(a.address, changed));
            b.take(new DatagramPort.Datagram(a.address, Arrays.copyOf(bytes, i)));
        }
        assertThat(b.got).containsExactly(0);
        assertThat(counters.get("quorum_refused_host").get()).isEqualTo(2L * bytes.length);
    }

    @Test
    void aMessageIsFoundBehindGarbageButAFloodDoesNotKeepTheReceiver() throws IOException {
        a.send(b, 0);
        deliverAll();
        a.send(b, 1);
        DatagramPort.Datagram garbage = new DatagramPort.Datagram(c.address, new byte[100]);
        b.arrived.addAll(Collections.nCopies(SignedPort.MAX_SKIPPED - 1, garbage));
        deliverAll();
        assertThat(b.got).containsExactly(0, 1);

        b.arrived.addAll(Collections.nCopies(2 * SignedPort.MAX_SKIPPED, garbage));
        assertThat(b.port.receive(0)).isNull();
        assertThat(b.arrived).hasSize(SignedPort.MAX_SKIPPED);
    }

    @Test
    void inAnyOrderWithLossReplaysAndRestartsEachMessagePassesAtMostOnce() throws IOException {
        Random random = new Random(Seeds.next("SignedPortTest"));
        int next = 0;
        for (int round = 0; round < 200; round++) {
            for (int step = random.nextInt(200); step > 0; step--) {
                int choice = random.nextInt(100);
                boolean fromA = random.nextBoolean();
                if (choice < 2) {
                    (fromA ? a : b).restart();
                } else if (choice < 4) {
                    listen(fromA ? a : b, random.nextInt(15));
                } else if (choice < 30 || inFlight.isEmpty()) {
                    (fromA ? a : b).send(fromA ? b : a, next++);
                } else if (choice < 40) {
                    inFlight.remove(random.nextInt(inFlight.size()));
                } else if (choice < 60) {
                    deliver(recorded.get(recorded.size() - 1 - random.nextInt(Math.min(recorded.size(), 300))));
                } else {
                    deliver(inFlight.remove(random.nextInt(inFlight.size())));
                }
            }
            // When all is calm, the second message arrives at the latest.
            deliverAll();
            for (int i = 0; i < 2; i++) {
                a.send(b, next++);
                deliverAll();
            }
            assertThat(b.got).endsWith(next - 1);
        }
        assertThat(a.got).doesNotHaveDuplicates();
        assertThat(b.got).doesNotHaveDuplicates();
    }
}
