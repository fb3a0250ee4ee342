package org.scoutfs.common.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import org.scoutfs.format.InetAddr;

/** The IPv4 addresses of this host. */
public final class LocalAddresses {
    private LocalAddresses() {}

    /** Whether it is one of them, or of the loopback network; false if that is not certain. */
    public static boolean contains(InetAddr addr) {
        try {
            InetAddress address = InetAddress.getByAddress(addr.addressBytes());
            return addr.isPresent()
                    && (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null);
        } catch (IOException e) {
            return false;
        }
    }
}
