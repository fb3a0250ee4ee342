package org.scoutfs.archive.status;

import java.util.List;
import java.util.Map;
import org.scoutfs.archive.report.ByteRate;

/**
 * The bytes a second of the last minute.
 *
 * @param archiving into one store. A file counts when its copy is complete
 * @param staging from all stores
 */
public record Rates(long archiving, long staging) {
    public static final Rates NONE = new Rates(0, 0);

    private static final String UNIT = "_bytes_per_second";
    private static final String ARCHIVING = "archiving" + UNIT;
    private static final String STAGING = "staging" + UNIT;

    /** Adds up what agents have reported. One that has not written its status for a minute has moved no bytes. */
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
        return nowSeconds - ArchiveProgress.seconds(agent) < ByteRate.WINDOW_SECONDS;
    }

    /** Whether a line of an agent's status is a rate that has fallen to 0 since it was written. */
    public static boolean isOutdated(String name, Map<String, String> agent, long nowSeconds) {
        return name.endsWith(UNIT) && !isOfLastMinute(agent, nowSeconds);
    }

    /**
     * Returns the lines with the rates of all contents between an agent and one store, whatever they were moved for.
     */
    public static String trafficLines(long sent, long received) {
        return "sent" + UNIT + " " + sent + "\nreceived" + UNIT + " " + received + "\n";
    }

    /** Returns them as lines of an agent's status. */
    public String lines() {
        return ARCHIVING + " " + archiving + "\n" + STAGING + " " + staging + "\n";
    }
}
