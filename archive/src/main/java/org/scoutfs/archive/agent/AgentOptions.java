package org.scoutfs.archive.agent;

import java.util.Map;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Setting;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.rules.AgentDefaults;

/**
 * The options of an agent.
 *
 * @param path the path of the mount
 * @param given the settings from the command line, which override those of the volume
 * @param stageOnly whether the agent only stages, and neither archives nor releases
 * @param once whether the agent ends when all work is done
 * @param dryRun whether the agent only prints what it would do, and then ends
 * @param copies the maximum number of files that are copied into each store at the same time
 * @param stages the maximum number of files that are staged from each store at the same time
 * @param intervalMs the time between two polls for changed files
 * @param pollMs the time between two polls for waiting programs
 * @param catalogMs the time between two states of the catalog; 0 for no catalog
 * @param recalls if false, programs get an error for offline files that were not requested
 */
public record AgentOptions(
        String path,
        Map<Setting, Long> given,
        boolean stageOnly,
        boolean once,
        boolean dryRun,
        int copies,
        int stages,
        long intervalMs,
        long pollMs,
        long catalogMs,
        boolean recalls) {
    /** The default low watermark is this number of percentage points below the high watermark. */
    private static final int WATER_PERCENT = 10;

    public AgentOptions {
        given = Map.copyOf(given);
    }

    /**
     * Creates options with recalls enabled, and with release and settle values that override the settings of the
     * volume.
     */
    public AgentOptions(
            String path,
            ReleasePolicy policy,
            boolean stageOnly,
            boolean once,
            boolean dryRun,
            int copies,
            int stages,
            long intervalMs,
            long pollMs,
            long catalogMs,
            long settleSeconds) {
        this(
                path,
                Map.of(
                        Setting.RELEASE_AFTER,
                        policy.afterSeconds(),
                        Setting.HIGH_WATER,
                        (long) policy.highPercent(),
                        Setting.LOW_WATER,
                        (long) policy.lowPercent(),
                        Setting.KEEP,
                        policy.keepSeconds(),
                        Setting.SETTLE,
                        settleSeconds),
                stageOnly,
                once,
                dryRun,
                copies,
                stages,
                intervalMs,
                pollMs,
                catalogMs,
                true);
    }

    public AgentOptions(
            String path,
            boolean stageOnly,
            boolean once,
            boolean dryRun,
            int copies,
            int stages,
            long intervalMs,
            long pollMs,
            long catalogMs,
            boolean recalls) {
        this(path, Map.of(), stageOnly, once, dryRun, copies, stages, intervalMs, pollMs, catalogMs, recalls);
    }

    private long value(Setting setting, ArchiveSettings settings) {
        return given.getOrDefault(setting, settings.value(setting));
    }

    /**
     * Returns the release policy from the options and the volume's settings. If the options give a high watermark, the
     * volume's low watermark is ignored.
     */
    ReleasePolicy policy(ArchiveSettings settings) {
        int high = Math.clamp(value(Setting.HIGH_WATER, settings), 0, Integer.MAX_VALUE);
        long low = value(Setting.LOW_WATER, given.containsKey(Setting.HIGH_WATER) ? ArchiveSettings.NONE : settings);
        return new ReleasePolicy(
                value(Setting.RELEASE_AFTER, settings),
                high,
                Math.clamp(low < 0 ? high - WATER_PERCENT : low, 0, Math.max(0, high)),
                value(Setting.KEEP, settings),
                !given.containsKey(Setting.KEEP) && !settings.values().containsKey(Setting.KEEP));
    }

    /** Returns how long writers wait for space while the agents make no progress in freeing any. */
    long spaceWaitSeconds(ArchiveSettings settings) {
        return value(Setting.SPACE_WAIT, settings);
    }

    long settleSeconds(ArchiveSettings settings) {
        return value(Setting.SETTLE, settings);
    }

    /** Returns the values that apply to files for which no rule says otherwise. */
    AgentDefaults defaults(ArchiveSettings settings) {
        ReleasePolicy policy = policy(settings);
        return new AgentDefaults(settleSeconds(settings), policy.afterSeconds(), policy.highPercent());
    }

    /** Whether the agent runs until it is stopped. */
    boolean isService() {
        return !once && !dryRun;
    }
}
