package org.scoutfs.mount;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.Greeting;
import org.scoutfs.format.wire.HealthProbe;
import org.scoutfs.format.wire.NetHeader;
import org.scoutfs.format.wire.OpenInoMapArgs;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.ForwardingHost;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostNetwork;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.SimulatedNetwork;
import org.scoutfs.host.StreamConnection;
import org.scoutfs.host.StreamListener;

/**
 * A host on which this project's client and server use TCP as the kernel module does. Greetings have none of our flags,
 * probes become ordinary questions, and the client keeps a connection until the kernel's timeouts break it.
 */
final class ModuleHost extends ForwardingHost implements HostNetwork {
    private static final OpenInoMapArgs NO_PROBE = new OpenInoMapArgs(1L << 50, 0);

    private final HostNetwork network;
    private final HostClock clock;
    private final boolean member;

    interface Replacement {
        Object call(Object[] arguments) throws IOException;
    }

    ModuleHost(Host host, boolean member) {
        super(host);
        this.member = member;
        this.network = host.network();
        this.clock = replace(HostClock.class, host.clock(), "schedule", arguments -> {
            HostTimer timer =
                    host.clock().schedule((String) arguments[0], (long) arguments[1], (Runnable) arguments[2]);
            if (arguments[0].equals("net-leader")) {
                // The module does not poll for a later leader.
                timer.cancel();
            }
            return timer;
        });
    }

    /** Returns an object that behaves as the target, except in one method. */
    static <T> T replace(Class<T> type, T target, String name, Replacement replacement) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals(name)
                                ? replacement.call(arguments)
                                : method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @Override
    public HostClock clock() {
        return clock;
    }

    @Override
    public HostNetwork network() {
        return this;
    }

    @Override
    public DatagramPort bindDatagrams(Endpoint local) throws IOException {
        return network.bindDatagrams(local);
    }

    @Override
    public StreamListener listen(Endpoint local, int backlog) throws IOException {
        StreamListener listener = network.listen(local, backlog);
        return replace(StreamListener.class, listener, "accept", _ -> wrap(listener.accept()));
    }

    @Override
    public StreamConnection connect(Endpoint local, Endpoint remote, long timeoutNanos) throws IOException {
        return wrap(network.connect(local, remote, timeoutNanos));
    }

    private StreamConnection wrap(StreamConnection connection) {
        SimulatedNetwork.allowUserTimeout(connection);
        return replace(StreamConnection.class, connection, "write", arguments -> {
            for (byte[] messages : (byte[][]) arguments[0]) {
                removeAdditions(MemorySegment.ofArray(messages));
                connection.write(messages);
            }
            return null;
        });
    }

    private void removeAdditions(MemorySegment messages) {
        for (long at = 0; at < messages.byteSize(); ) {
            NetHeader header = NetHeader.read(messages, at);
            at += NetHeader.SIZE;
            if (header.command() == Command.GREETING.number() && header.dataLen() > 0) {
                Greeting ours = Greeting.read(messages, at);
                long flags = ours.flags() & Greeting.FLAG_FAREWELL
                        | (member && !header.isResponse() ? Greeting.FLAG_QUORUM : 0);
                new Greeting(ours.fsid(), ours.formatVersion(), ours.serverTerm(), ours.rid(), flags)
                        .write(messages, at);
            } else if (header.command() == Command.OPEN_INO_MAP.number()
                    && !header.isResponse()
                    && HealthProbe.isProbe(OpenInoMapArgs.read(messages, at))) {
                NO_PROBE.write(messages, at);
            }
            at += header.dataLen();
        }
    }
}
