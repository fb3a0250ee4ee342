package org.scoutfs.host.secure;

import org.scoutfs.counter.Counter;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostNews;

/** Counts what is refused, and logs its senders as often as {@link HostNews} allows. Safe for all threads. */
final class Refusals {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.net");

    private final String what;
    private final HostNews news;
    private final Counter counter;

    /** @param what is refused, for the log: {@code connections} */
    Refusals(String what, HostClock clock, Counter counter) {
        this.what = what;
        this.news = new HostNews(clock);
        this.counter = counter;
    }

    void add(Endpoint sender, String reason) {
        counter.increment();
        if (news.isNews(sender.ipv4())) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "refused {0} of {1}: this volume is secure, and {2}. If it belongs to the cluster, mount the volume"
                            + " there again, from the same metadata device",
                    what,
                    sender.dotted(),
                    reason);
        }
    }
}
