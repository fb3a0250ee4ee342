package org.scoutfs.host.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.TestHost;

/**
 * A port of a secure volume gets the input as a datagram, and then with a right tag, which no fuzzer would find. It
 * passes on neither, since no input knows its challenge, and counts the first.
 */
public final class EnvelopeTarget implements FuzzTarget {
    private static final Endpoint PORT = new Endpoint(0x0a000001, 42000);
    private static final Endpoint PEER = new Endpoint(0x0a000001, 42001);

    private static Signer signer() {
        try {
            return new Signer(new byte[32]);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (Envelope.Kind kind : Envelope.Kind.values()) {
            byte[] sealed = new Envelope(kind, PEER, PORT, 1, 2, 3, 4, new byte[40]).seal(signer());
            seeds.add(Arrays.copyOf(sealed, sealed.length - Signer.TAG_BYTES));
        }
        return seeds;
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        Signer signer = signer();
        byte[] signed = ByteBuffer.allocate(input.length + Signer.TAG_BYTES)
                .put(input)
                .put(signer.tag(input, input.length))
                .array();
        Envelope envelope = Envelope.open(signed, signer);
        if (envelope != null) {
            assertThat(envelope.seal(signer)).isEqualTo(signed);
        }
        Counters counters = new Counters();
        try (Simulation simulation = new Simulation(1)) {
            TestHost host = simulation.host(PORT.ipv4());
            simulation.run(() -> {
                try (DatagramPort port = new SignedPort(
                                host.network().bindDatagrams(PORT),
                                signer,
                                host.clock(),
                                new SecureRandom(),
                                counters);
                        DatagramPort peer = host.network().bindDatagrams(PEER)) {
                    peer.send(PORT, input);
                    peer.send(PORT, signed);
                    assertThat(port.receive(1_000_000_000)).isNull();
                }
            });
        }
        assertThat(counters.get("quorum_refused_host").get()).isEqualTo(envelope == null ? 2 : 1);
        return envelope != null;
    }
}
