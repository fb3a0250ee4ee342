package org.scoutfs.host.secure;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.net.ssl.SSLException;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostNetwork;
import org.scoutfs.host.SecretRefusedException;
import org.scoutfs.host.StreamConnection;
import org.scoutfs.host.StreamListener;

/** Wraps the sockets of another network. Connecting and accepting take no longer than there. */
final class SecureNetwork implements HostNetwork {
    private final Host host;
    private final VolumeKeys keys;
    private final Counters counters;
    private final SecureRandom random = new SecureRandom();
    private final TlsEngines engines;
    private final Admission admission;
    private final Refusals refusals;

    SecureNetwork(Host host, VolumeKeys keys, Counters counters) throws GeneralSecurityException {
        this.host = host;
        this.keys = keys;
        this.counters = counters;
        this.engines = new TlsEngines(keys.identity(), random);
        this.admission = new Admission(keys.admission(), random);
        this.refusals = new Refusals("connections", host.clock(), counters.get("net_refused_host"));
    }

    @Override
    public DatagramPort bindDatagrams(Endpoint local) throws IOException {
        return new SignedPort(host.network().bindDatagrams(local), keys.datagrams(), host.clock(), random, counters);
    }

    @Override
    public StreamConnection connect(Endpoint local, Endpoint remote, long timeoutNanos) throws IOException {
        StreamConnection socket = host.network().connect(local, remote, timeoutNanos);
        return new SecureConnection(socket, host.clock(), admitted -> {
            admission.request(socket);
            try {
                return TlsStream.open(socket, engines.client());
            } catch (SSLException e) {
                throw new SecretRefusedException("it fails the TLS handshake: " + e.getMessage());
            }
        });
    }

    @Override
    public StreamListener listen(Endpoint local, int backlog) throws IOException {
        StreamListener listener = host.network().listen(local, backlog);
        return new StreamListener() {
            @Override
            public Endpoint local() {
                return listener.local();
            }

            @Override
            public StreamConnection accept() throws IOException {
                StreamConnection socket = listener.accept();
                return new SecureConnection(socket, host.clock(), admitted -> serve(socket, admitted));
            }

            @Override
            public void close() {
                listener.close();
            }
        };
    }

    private TlsStream serve(StreamConnection socket, Runnable admitted) throws IOException {
        try {
            admission.judge(socket);
            admitted.run();
            return TlsStream.open(socket, engines.server());
        } catch (SecretRefusedException e) {
            refusals.add(socket.remote(), e.reason());
            throw e;
        } catch (SSLException e) {
            // Its message may quote the peer.
            refusals.add(socket.remote(), "it fails the TLS handshake");
            throw new SSLException("the TLS handshake failed", e);
        }
    }
}
