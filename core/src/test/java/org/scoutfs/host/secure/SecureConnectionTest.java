package org.scoutfs.host.secure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.counter.Counters;
import org.scoutfs.device.Seeds;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.format.wire.Greeting;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostNetwork;
import org.scoutfs.host.SecretRefusedException;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.StreamConnection;
import org.scoutfs.host.StreamListener;
import org.scoutfs.mount.Cluster;
import org.scoutfs.net.RawPeer;

class SecureConnectionTest {
    private static final long FSID = 5;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Endpoint SERVER = new Endpoint(0x0a000001, 42000);
    private static final VolumeSecret SECRET = new VolumeSecret(new byte[VolumeSecret.BYTES]);

    private final long seed = Seeds.next("SecureConnectionTest");
    private final SecureRandom random = new SecureRandom();
    private final Counters counters = new Counters();
    private final VolumeKeys keys = new VolumeKeys(SECRET, FSID);
    private final KeyPair otherKey = new VolumeKeys(SECRET, FSID + 1).identity();
    private final TlsEngines engines = new TlsEngines(keys.identity(), random);
    private final Admission admission = new Admission(keys.admission(), random);

    SecureConnectionTest() throws GeneralSecurityException {}

    private interface Ends {
        void use(Host host, StreamConnection client, StreamConnection server) throws Exception;
    }

    /** The ends of a simulated connection, each bare or secure. */
    private void connected(boolean secureClient, boolean secureServer, Ends body) throws Exception {
        try (Simulation simulation = new Simulation(seed)) {
            Host host = simulation.host(SERVER.ipv4());
            HostNetwork secure = new SecureNetwork(host, keys, counters);
            simulation.run(() -> {
                try (StreamListener listener = (secureServer ? secure : host.network()).listen(SERVER, 1);
                        StreamConnection client = (secureClient ? secure : host.network()).connect(SERVER, SECOND);
                        StreamConnection server = listener.accept()) {
                    body.use(host, client, server);
                }
            });
        }
    }

    private static <T> Future<T> start(Host host, Callable<T> body) {
        FutureTask<T> task = new FutureTask<>(body);
        host.threads().virtual("peer", task);
        return task;
    }

    /** An engine that trusts the volume's key, and shows these. */
    private SSLEngine showing(boolean client, KeyManager... shown) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(shown, new TrustManager[] {new SameKey(keys.identity().getPublic())}, random);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(client);
        return engine;
    }

    private List<KeyManager[]> wrongKeys() throws GeneralSecurityException {
        return List.of(
                new KeyManager[] {new OwnKey(otherKey.getPrivate(), SelfSigned.certificate(otherKey))},
                new KeyManager[] {new OwnKey(otherKey.getPrivate(), SelfSigned.certificate(keys.identity()))});
    }

    @Test
    void manyBytesCrossRealSocketsInBothDirectionsAtOnce() throws Exception {
        byte[] bytes = new byte[3 << 20];
        new Random(seed).nextBytes(bytes);
        try (Host host = Host.system()) {
            HostNetwork network = SecureHost.over(host, SECRET, FSID, counters).network();
            try (StreamListener listener = network.listen(Endpoint.loopback(0), 1);
                    StreamConnection client = network.connect(listener.local(), 60 * SECOND);
                    StreamConnection server = listener.accept()) {
                List<Future<byte[]>> all = new ArrayList<>();
                for (StreamConnection end : List.of(client, server)) {
                    all.add(start(host, () -> {
                        end.write(Arrays.copyOf(bytes, 5), new byte[0], Arrays.copyOfRange(bytes, 5, bytes.length));
                        return bytes;
                    }));
                    all.add(start(host, () -> {
                        byte[] got = new byte[bytes.length];
                        end.readFully(got, 0, got.length);
                        return got;
                    }));
                }
                for (Future<byte[]> each : all) {
                    assertThat(Arrays.mismatch(each.get(), bytes)).isEqualTo(-1);
                }
            }
        }
    }

    /** The server's writer is blocked all the while, so its reader cannot answer the updates. */
    @Test
    void keysAreUpdatedWhileAWriterIsBlocked() throws Exception {
        connected(false, false, (host, client, server) -> {
            SSLEngine updating = engines.client();
            Future<TlsStream> opened = start(host, () -> TlsStream.open(server, engines.server()));
            TlsStream near = TlsStream.open(client, updating);
            TlsStream far = opened.get();
            byte[] many = new byte[1 << 20];
            new Random(seed).nextBytes(many);
            Future<Boolean> written = start(host, () -> {
                far.write(many);
                return true;
            });
            host.clock().sleep(SECOND);
            byte[] got = new byte[many.length];
            for (byte i = 0; i < 5; i++) {
                updating.beginHandshake();
                near.write(new byte[] {i});
                assertThat(far.read(got, 0, 10)).isEqualTo(1);
                assertThat(got[0]).isEqualTo(i);
            }
            assertThat(written.isDone()).isFalse();
            for (int done = 0; done < got.length; ) {
                done += near.read(got, done, got.length - done);
            }
            assertThat(Arrays.mismatch(got, many)).isEqualTo(-1);
        });
    }

    @Test
    void bytesAreHiddenAndChangesAreNoticed() throws Exception {
        connected(false, false, (host, client, server) -> {
            Future<TlsStream> opened = start(host, () -> TlsStream.open(server, engines.server()));
            TlsStream near = TlsStream.open(client, engines.client());
            TlsStream far = opened.get();
            far.write("a file's name".getBytes(ISO_8859_1));
            byte[] wire = new byte[1000];
            String seen = new String(wire, 0, client.read(wire, 0, wire.length), ISO_8859_1);
            assertThat(seen)
                    .as("one record, and no ticket for a resumption")
                    .hasSize(13 + 38)
                    .doesNotContain("name");

            wire[10] ^= 1;
            server.write(Arrays.copyOf(wire, seen.length()));
            assertThatThrownBy(() -> near.read(wire, 0, 1)).isInstanceOf(SSLException.class);
        });
    }

    @Test
    void anAdmittedClientNeedsThePrivateKey() throws Exception {
        List<KeyManager[]> cases = new ArrayList<>(wrongKeys());
        cases.add(new KeyManager[0]);
        for (KeyManager[] shown : cases) {
            connected(false, true, (host, client, server) -> {
                Future<?> peer = start(host, () -> {
                    admission.request(client);
                    TlsStream.open(client, showing(true, shown)).write(new byte[1]);
                    return true;
                });
                assertThatThrownBy(() -> server.read(new byte[1], 0, 1)).isInstanceOf(SSLException.class);
                peer.cancel(true);
            });
        }
        assertThat(counters.get("net_refused_host").get()).isEqualTo(cases.size());
    }

    @Test
    void aServerThatAdmitsNeedsThePrivateKey() throws Exception {
        for (KeyManager[] shown : wrongKeys()) {
            connected(true, false, (host, client, server) -> {
                Future<?> peer = start(host, () -> {
                    admission.judge(server);
                    return TlsStream.open(server, showing(false, shown));
                });
                assertThatThrownBy(() -> client.write(new byte[1]))
                        .isInstanceOf(SecretRefusedException.class)
                        .hasMessageContaining("it fails the TLS handshake");
                peer.cancel(true);
            });
        }
    }

    @Test
    void aHandshakeTimesOut() throws Exception {
        connected(true, false, (host, client, _) -> {
            long begun = host.clock().nanoTime();
            assertThatThrownBy(() -> client.write(new byte[1])).isInstanceOf(SocketTimeoutException.class);
            assertThat(host.clock().nanoTime() - begun).isEqualTo(SecureConnection.HANDSHAKE_SECONDS * SECOND);
            assertThatThrownBy(() -> client.read(new byte[1], 0, 1)).isInstanceOf(IOException.class);
        });
    }

    @Test
    void silentSocketsDoNotPushAMountOutOfItsHandshake() throws Exception {
        try (Cluster cluster = Cluster.withFsid(seed, 1, FSID)) {
            SecureSwitch.on(cluster.meta.open(), SECRET);
            Cluster.Node leader = cluster.member(0);
            cluster.run(leader::mount);
            cluster.run(() -> {
                List<StreamConnection> sockets = new ArrayList<>();
                StreamConnection slow = leader.host.network().connect(SERVER, SECOND);
                admission.request(slow);
                for (int i = 0; i < 1100; i++) {
                    sockets.add(leader.host.network().connect(SERVER, SECOND));
                }
                try (RawPeer mount = new RawPeer(
                        new SecureConnection(slow, leader.host.clock(), _ -> TlsStream.open(slow, engines.client())))) {
                    mount.greet(1, 0, 1, new Greeting(FSID, 2, 0, 99, 0));
                    assertThat(mount.next().payload()).hasSize(Greeting.SIZE);
                }
                assertThat(leader.get().counters().get("net_strangers_closed").get())
                        .isPositive();
                sockets.forEach(StreamConnection::close);
            });
        }
    }
}
