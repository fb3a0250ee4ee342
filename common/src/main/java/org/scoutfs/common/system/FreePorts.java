package org.scoutfs.common.system;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Finds ports of this machine's own address that nobody uses, for volumes that are mounted here alone for a while. */
public final class FreePorts {
    /** Below those that Linux gives to outgoing connections. */
    private static final int FIRST = 20_000;

    private static final int COUNT = 10_000;

    private FreePorts() {}

    /**
     * Free for elections (UDP) and for the server (TCP). Those who look at the same moment hardly meet: the start is
     * random.
     */
    public static List<Integer> find(int count) throws FsException {
        List<Integer> ports = new ArrayList<>();
        int start = ThreadLocalRandom.current().nextInt(COUNT);
        for (int i = 0; i < COUNT && ports.size() < count; i++) {
            int port = FIRST + (start + i) % COUNT;
            if (isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new FsException(
                    Errno.EADDRINUSE,
                    "only " + ports.size() + " of " + count + " ports from " + FIRST + " to " + (FIRST + COUNT - 1)
                            + " are free");
        }
        return ports;
    }

    private static boolean isFree(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket tcp = new ServerSocket(port, 1, loopback);
                DatagramSocket udp = new DatagramSocket(new InetSocketAddress(loopback, port))) {
            return tcp.isBound() && udp.isBound();
        } catch (IOException e) {
            // taken
            return false;
        }
    }
}
