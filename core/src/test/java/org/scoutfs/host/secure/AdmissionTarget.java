package org.scoutfs.host.secure;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.NetHeader;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.HostNetwork;
import org.scoutfs.host.SecretRefusedException;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.StreamConnection;
import org.scoutfs.host.StreamListener;
import org.scoutfs.host.TestHost;

/**
 * The input is all that a peer without the secret says to the server of a secure volume, and then to a client. Each
 * refuses it or times out, and the server counts a refusal. The input counts as taken if one of them waits for more.
 */
public final class AdmissionTarget implements FuzzTarget {
    private static final Endpoint SERVER = new Endpoint(0x0a000001, 42000);
    private static final long SECOND = 1_000_000_000;

    /** Made once, since that takes milliseconds. */
    private static final class Keys {
        static final VolumeKeys KEYS = make();

        private static VolumeKeys make() {
            try {
                return new VolumeKeys(new VolumeSecret(new byte[VolumeSecret.BYTES]), 1);
            } catch (GeneralSecurityException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Override
    public List<byte[]> seeds() {
        byte[] admitted = {1};
        byte[] tlsRecord = {22, 3, 3, 0, 100, 2, 0, 0, 96, 3, 3};
        return List.of(
                greeting(0, "scouttls".getBytes(US_ASCII), new byte[Signer.TAG_BYTES - 1]),
                greeting(NetHeader.FLAG_RESPONSE, new byte[16], admitted, tlsRecord));
    }

    private static byte[] greeting(int flags, byte[] payload, byte[]... rest) {
        ByteBuffer bytes = ByteBuffer.allocate(1000);
        new NetHeader(1, 0, 1, payload.length, Command.GREETING.number(), flags, 0)
                .write(MemorySegment.ofArray(bytes.array()), 0);
        bytes.position(NetHeader.SIZE).put(payload);
        for (byte[] part : rest) {
            bytes.put(part);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        Counters counters = new Counters();
        Counter refused = counters.get("net_refused_host");
        try (Simulation simulation = new Simulation(1)) {
            TestHost host = simulation.host(SERVER.ipv4());
            HostNetwork secure = new SecureNetwork(host, Keys.KEYS, counters);
            return simulation.call(100 * SECOND, () -> {
                Throwable ofServer;
                try (StreamListener listener = secure.listen(SERVER, 1);
                        StreamConnection peer = host.network().connect(SERVER, SECOND);
                        StreamConnection server = listener.accept()) {
                    ofServer = failure(peer, server, input);
                    assertThat(server.isAdmitted()).isFalse();
                    assertThat(refused.get()).isEqualTo(ofServer instanceof SecretRefusedException ? 1 : 0);
                }
                try (StreamListener listener = host.network().listen(SERVER, 1);
                        StreamConnection client = secure.connect(SERVER, SECOND);
                        StreamConnection peer = listener.accept()) {
                    return failure(peer, client, input) instanceof SocketTimeoutException
                            || ofServer instanceof SocketTimeoutException;
                }
            });
        }
    }

    private static Throwable failure(StreamConnection peer, StreamConnection secure, byte[] input) throws IOException {
        peer.write(input);
        Throwable failure = catchThrowable(() -> secure.read(new byte[1], 0, 1));
        assertThat(failure).isInstanceOf(IOException.class);
        return failure;
    }
}
