package org.scoutfs.host.secure;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.HostClock;

/**
 * A port that passes on only what a host with the same key has sent to it, and each datagram once. It has to be bound
 * to the address that others send to. Its owner has to keep receiving, also to send: that is when challenges are
 * handled.
 */
final class SignedPort implements DatagramPort {
    /** Useless datagrams that are skipped after the timeout: a heartbeat may be behind them, but a flood has no end. */
    static final int MAX_SKIPPED = 1024;

    private static final System.Logger LOG = System.getLogger("org.scoutfs.net");

    private final DatagramPort port;
    private final Signer signer;
    private final HostClock clock;
    private final ListeningTime listening;
    private final SecureRandom random;
    private final long incarnation;
    private final Refusals refusals;
    private final Counter stale;

    /** Only addresses that this host or another with the key has named: those of the quorum. */
    @GuardedBy("this")
    private final Map<Endpoint, Correspondent> peers = new HashMap<>();

    SignedPort(DatagramPort port, Signer signer, HostClock clock, SecureRandom random, Counters counters) {
        this.port = port;
        this.signer = signer;
        this.clock = clock;
        this.listening = new ListeningTime(clock);
        this.random = random;
        this.incarnation = nonce();
        this.refusals = new Refusals("messages of elections", clock, counters.get("quorum_refused_host"));
        this.stale = counters.get("quorum_recv_stale");
    }

    @Override
    public void send(Endpoint destination, byte[] payload) throws IOException {
        if (payload.length > Envelope.MAX_PAYLOAD_BYTES) {
            throw new IOException(payload.length + " bytes are too many for a datagram of a secure volume");
        }
        Envelope envelope;
        synchronized (this) {
            envelope = peer(destination).wrap(payload);
        }
        port.send(destination, envelope.seal(signer));
    }

    @Override
    public @Nullable Datagram receive(long timeoutNanos) throws IOException {
        long start = clock.nanoTime();
        long left = timeoutNanos;
        for (int skipped = 0; skipped < MAX_SKIPPED; ) {
            Datagram datagram = port.receive(left);
            listening.step();
            if (datagram == null) {
                return null;
            }
            byte[] payload = unwrap(datagram);
            if (payload != null) {
                return new Datagram(datagram.source(), payload);
            }
            if (left <= 0) {
                skipped++;
            } else if (timeoutNanos != FOREVER) {
                left = timeoutNanos - (clock.nanoTime() - start);
            }
        }
        return null;
    }

    private byte @Nullable [] unwrap(Datagram datagram) {
        Envelope envelope = Envelope.open(datagram.payload(), signer);
        if (envelope == null) {
            refusals.add(datagram.source(), "they are not signed with its secret");
            return null;
        }
        if (!envelope.to().equals(local())) {
            stale.increment();
            return null;
        }
        List<Envelope> answers = new ArrayList<>();
        Correspondent.Verdict verdict;
        synchronized (this) {
            verdict = peer(envelope.from()).receive(envelope, answers::add);
        }
        answers.forEach(this::answer);
        if (verdict == Correspondent.Verdict.STALE) {
            stale.increment();
        }
        return verdict == Correspondent.Verdict.FRESH ? envelope.payload() : null;
    }

    /** What cannot be sent is lost, as on the way. */
    private void answer(Envelope envelope) {
        try {
            port.send(envelope.to(), envelope.seal(signer));
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "datagram to {0} not sent: {1}", envelope.to(), e.getMessage());
        }
    }

    @GuardedBy("this")
    private Correspondent peer(Endpoint remote) {
        return peers.computeIfAbsent(
                remote, _ -> new Correspondent(local(), remote, incarnation, clock, listening, this::nonce));
    }

    private long nonce() {
        long nonce;
        do {
            nonce = random.nextLong();
        } while (nonce == 0);
        return nonce;
    }

    @Override
    public Endpoint local() {
        return port.local();
    }

    @Override
    public void close() {
        port.close();
    }
}
