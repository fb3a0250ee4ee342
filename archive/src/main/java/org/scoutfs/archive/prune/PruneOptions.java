package org.scoutfs.archive.prune;

/**
 * What a {@link Prune} may remove.
 *
 * @param minAgeSeconds objects younger than this stay
 * @param keepStatesSeconds how long states of the catalog stay, with the contents that they need
 * @param dryRun whether to only print what would be done
 * @param settingSeconds the keep-past that held when these options were chosen; prune stops if that is raised
 * @param discardsLost whether missing and damaged states are given up, with the contents that only they need
 */
public record PruneOptions(
        long minAgeSeconds, long keepStatesSeconds, boolean dryRun, long settingSeconds, boolean discardsLost) {
    /** Creates options that give no lost state up. */
    public PruneOptions(long minAgeSeconds, long keepStatesSeconds, boolean dryRun, long settingSeconds) {
        this(minAgeSeconds, keepStatesSeconds, dryRun, settingSeconds, false);
    }

    /** Creates options that hold whatever the volume's settings are. */
    public PruneOptions(long minAgeSeconds, long keepStatesSeconds, boolean dryRun) {
        this(minAgeSeconds, keepStatesSeconds, dryRun, Long.MAX_VALUE);
    }

    PruneOptions asDryRun() {
        return new PruneOptions(minAgeSeconds, keepStatesSeconds, true, settingSeconds, discardsLost);
    }
}
