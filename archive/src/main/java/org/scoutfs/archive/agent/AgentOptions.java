package org.scoutfs.archive.agent;

import java.util.Map;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.rules.AgentDefaults;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.Setting;

/**
 * How an agent works.
 *
 * @param path of the mount
 * @param given the settings of the volume that its options override
 * @param stageOnly only serves the programs that wait
 * @param once ends when all is done
 * @param dryRun says what it would do, and ends
 * @param copies at most so many files are copied into each store at the same time
 * @param stages at most so many files are staged from each store at the same time
 * @param intervalMs between two polls for what has changed
 * @param pollMs between two polls for programs that wait
 * @param catalogMs between two states of the catalog; 0 for none
 * @param recalls false: programs get an error for offline files that were not requested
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
    /** Without a low watermark, releasing ends so many percent below the high one. */
    private static final int WATER_PERCENT = 10;

    public AgentOptions {
        given = Map.copyOf(given);
    }

    /** Makes the options of an agent that recalls, and takes nothing from the settings of the volume. */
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

    private long value(Setting setting, ArchiveSettings settings) {
        return given.getOrDefault(setting, settings.value(setting));
    }

    /** The low watermark of the volume does not go with a high one from the options. */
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

    /** Returns how long writers wait while no room is made. */
    long spaceWaitSeconds(ArchiveSettings settings) {
        return value(Setting.SPACE_WAIT, settings);
    }

    /** Returns the default rule. */
    AgentDefaults defaults(ArchiveSettings settings) {
        ReleasePolicy policy = policy(settings);
        return new AgentDefaults(value(Setting.SETTLE, settings), policy.afterSeconds(), policy.highPercent());
    }

    /** Whether the agent runs until it is stopped. */
    boolean isService() {
        return !once && !dryRun;
    }
}
