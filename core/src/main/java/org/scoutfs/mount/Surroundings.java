package org.scoutfs.mount;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.InetAddr;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.server.FenceRequests;

/**
 * What a {@link Mount} gets from the process around it.
 *
 * @param fenceView is shown the requests to fence other mounts while this one leads
 * @param isLocalAddress whether an address, which is not of the loopback network, belongs to this machine
 * @param made is given the mount before it joins the cluster. It may lead before it is mounted, and its fence requests
 *     then need an answer
 * @param ledger gets notes for a successor (spec/fuse/restarts.md); null for none. If it is inherited, the mount goes
 *     on as its predecessor, whose process has to have ended when {@code made} returns. The owner of caches is set and
 *     the lookups are inherited by then, and the predecessor's open of the metadata device stays open
 */
public record Surroundings(
        FenceRequests.View fenceView,
        Predicate<InetAddr> isLocalAddress,
        Consumer<Mount> made,
        @Nullable Ledger ledger) {}
