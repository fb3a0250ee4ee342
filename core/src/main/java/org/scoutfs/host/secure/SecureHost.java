package org.scoutfs.host.secure;

import java.security.GeneralSecurityException;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostNetwork;
import org.scoutfs.host.HostRandom;
import org.scoutfs.host.HostThreads;

/** A host whose network reaches only hosts with the same secret. Closing it closes nothing. */
public final class SecureHost implements Host {
    private final Host host;
    private final HostNetwork network;

    private SecureHost(Host host, HostNetwork network) {
        this.host = host;
        this.network = network;
    }

    /**
     * @param counters count what is refused
     * @throws FsException EOPNOTSUPP if this JVM lacks an algorithm
     */
    public static Host over(Host host, VolumeSecret secret, long fsid, Counters counters) throws FsException {
        try {
            return new SecureHost(host, new SecureNetwork(host, new VolumeKeys(secret, fsid), counters));
        } catch (GeneralSecurityException e) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    "this volume is secure, and this JVM lacks what that needs: " + Reason.of(e)
                            + ". Use a JVM with the security providers SunJCE, SunEC and SunJSSE",
                    e);
        }
    }

    @Override
    public HostClock clock() {
        return host.clock();
    }

    @Override
    public HostThreads threads() {
        return host.threads();
    }

    @Override
    public HostNetwork network() {
        return network;
    }

    @Override
    public HostRandom random() {
        return host.random();
    }

    @Override
    public void close() {
        // the host below belongs to the caller
    }
}
