package org.scoutfs.archive.agent;

import java.util.List;
import java.util.Map;
import org.scoutfs.archive.ByteRate;

/**
 * The transfer rates of the last minute, in bytes per second.
 *
 * @param archiving the rate into one store; a file counts when its copy is complete
 * @param staging the rate from all stores
 */
public record Rates(long archiving, long staging) {
    public static final Rates NONE = new Rates(0, 0);

    private static final String UNIT = "_bytes_per_second";
    private static final String ARCHIVING = "archiving" + UNIT;
    private static final String STAGING = "staging" + UNIT;

    /** Adds up the rates that agents have reported. An agent whose status is older than a minute counts as 0. */
    static Rates of(List<Map<String, String>> reported, long nowSeconds) {
        long archiving = 0;
        long staging = 0;
        for (Map<String, String> agent : reported) {
            if (ArchiveProgress.mayRun(agent, nowSeconds) && isOfLastMinute(agent, nowSeconds)) {
                archiving += Math.max(0, ArchiveProgress.number(agent, ARCHIVING));
                staging += Math.max(0, ArchiveProgress.number(agent, STAGING));
            }
        }
        return new Rates(archiving, staging);
    }

    private static boolean isOfLastMinute(Map<String, String> agent, long nowSeconds) {
        return nowSeconds - ArchiveProgress.reportTime(agent) < ByteRate.WINDOW_SECONDS;
    }

    /** Returns whether a line of an agent's status is a rate that is too old, and so counts as 0. */
    public static boolean isOutdated(String name, Map<String, String> agent, long nowSeconds) {
        return name.endsWith(UNIT) && !isOfLastMinute(agent, nowSeconds);
    }

    /**
     * Returns the status lines with the rates of all contents that an agent sends to and receives from one store, for
     * any purpose.
     */
    public static String trafficLines(long sent, long received) {
        return "sent" + UNIT + " " + sent + "\nreceived" + UNIT + " " + received + "\n";
    }

    /** Returns these rates as lines of an agent's status. */
    public String lines() {
        return ARCHIVING + " " + archiving + "\n" + STAGING + " " + staging + "\n";
    }
}
