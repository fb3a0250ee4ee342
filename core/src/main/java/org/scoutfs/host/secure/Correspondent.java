package org.scoutfs.host.secure;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.HostClock;

/**
 * What a port knows of one other, and the rules that tell fresh datagrams from replayed ones
 * (spec/cluster/security.md#replays). Guarded by the port's lock.
 *
 * <p>Each direction has a session: an incarnation of the sender, a challenge of the receiver, and the numbers seen.
 * Only a message that echoes the open challenge begins a new one, and uses the challenge up. So nothing that was
 * recorded begins a session or fits a later one.
 */
final class Correspondent {
    private static final int MAX_HELD = 8;

    /** An election has gone on without an older message. */
    private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Ages of a challenge: it is replaced; it no longer counts, nor does a datagram that was held back so long. */
    private static final long RENEW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final byte[] NOTHING = {};

    enum Verdict {
        /** To be passed on. */
        FRESH,
        /** It served to begin a session. */
        USED,
        /** Replayed, doubled, too old, or for an earlier incarnation. */
        STALE
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Held(byte[] payload, long nanos) {}

    private record Challenge(long value, long drawnNanos) {}

    private record Session(Challenge challenge, long incarnation, ReplayWindow window) {}

    private final Endpoint local;
    private final Endpoint remote;
    private final long incarnation;
    private final HostClock clock;
    private final ListeningTime listening;
    private final LongSupplier random;

    // Receiving.
    private Challenge open;
    /** The peer may have learned it just before it was replaced. */
    private Challenge openBefore;

    private @Nullable Session session;

    // Sending.
    private long sent;
    private long echo;
    private long echoIncarnation;
    /** Challenges that answer messages up to this one are older than {@link #echo}. */
    private long sentBeforeEcho;
    /** Until the first challenge comes. They have never been on the wire, so sending them later repeats nothing. */
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    /** @param random gives unpredictable numbers, never 0 */
    Correspondent(
            Endpoint local,
            Endpoint remote,
            long incarnation,
            HostClock clock,
            ListeningTime listening,
            LongSupplier random) {
        this.local = local;
        this.remote = remote;
        this.incarnation = incarnation;
        this.clock = clock;
        this.random = random;
        this.listening = listening;
        this.open = new Challenge(random.getAsLong(), listening.nanos());
        this.openBefore = open;
    }

    /** What is to be sent for a payload: it, or an empty message that asks for a challenge. */
    Envelope wrap(byte[] payload) {
        if (echo == 0) {
            if (held.size() == MAX_HELD) {
                held.removeFirst();
            }
            held.add(new Held(payload.clone(), clock.nanoTime()));
        }
        sent++;
        return new Envelope(
                Envelope.Kind.MESSAGE, local, remote, incarnation, sent, echo, offer(), echo == 0 ? NOTHING : payload);
    }

    /** @param answers is given what has to be sent back */
    Verdict receive(Envelope envelope, Consumer<Envelope> answers) {
        return switch (envelope.kind()) {
            case MESSAGE -> message(envelope, answers);
            case CHALLENGE -> challenge(envelope, answers);
        };
    }

    private Verdict message(Envelope message, Consumer<Envelope> answers) {
        Challenge offered = message.echo() == openBefore.value ? openBefore : open;
        if (isEchoed(offered, message)) {
            session = new Session(offered, message.incarnation(), new ReplayWindow());
            open = draw();
            openBefore = open;
            if (message.incarnation() != echoIncarnation) {
                // The peer is new. Without its challenge the answer to this message, such as a vote, would be lost.
                learn(message, answers);
            }
        }
        Session present = session;
        if (present == null || !isEchoed(present.challenge, message) || message.incarnation() != present.incarnation) {
            answers.accept(challengeFor(message));
            return message.echo() == 0 ? Verdict.USED : Verdict.STALE;
        }
        if (!present.window.passes(message.number())) {
            return Verdict.STALE;
        }
        if (age(present.challenge) >= RENEW_NANOS) {
            answers.accept(challengeFor(message));
        }
        return Verdict.FRESH;
    }

    private Envelope challengeFor(Envelope message) {
        return new Envelope(
                Envelope.Kind.CHALLENGE,
                local,
                remote,
                incarnation,
                message.number(),
                message.incarnation(),
                offer(),
                NOTHING);
    }

    private boolean isEchoed(Challenge challenge, Envelope message) {
        return message.echo() == challenge.value && age(challenge) < EXPIRY_NANOS;
    }

    /** The open challenge, with most of its life before it. */
    private long offer() {
        if (age(open) >= RENEW_NANOS) {
            openBefore = open;
            open = draw();
        }
        return open.value;
    }

    private Challenge draw() {
        return new Challenge(random.getAsLong(), listening.nanos());
    }

    private long age(Challenge challenge) {
        return listening.nanos() - challenge.drawnNanos;
    }

    private Verdict challenge(Envelope challenge, Consumer<Envelope> answers) {
        if (challenge.echo() != incarnation) {
            return Verdict.STALE;
        }
        if (challenge.number() > sentBeforeEcho) {
            learn(challenge, answers);
        }
        return Verdict.USED;
    }

    private void learn(Envelope fresh, Consumer<Envelope> answers) {
        echo = fresh.challenge();
        echoIncarnation = fresh.incarnation();
        sentBeforeEcho = sent;
        List<Held> waiting = List.copyOf(held);
        held.clear();
        for (Held message : waiting) {
            if (clock.nanoTime() - message.nanos < HOLD_NANOS) {
                answers.accept(wrap(message.payload));
            }
        }
    }
}
