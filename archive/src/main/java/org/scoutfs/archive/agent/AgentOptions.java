package org.scoutfs.archive.agent;

/**
 * The options of an agent.
 *
 * @param path the path of the mount
 * @param stageOnly whether the agent only stages, and neither archives nor releases
 * @param once whether the agent ends when all work is done
 * @param dryRun whether the agent only prints what it would do, and then ends
 * @param copies the maximum number of files that are copied into each store at the same time
 * @param stages the maximum number of files that are staged from each store at the same time
 * @param intervalMs the time between two polls for changed files
 * @param pollMs the time between two polls for waiting programs
 * @param catalogMs the time between two states of the catalog
 * @param recalls if false, programs get an error for offline files that were not requested
 */
public record AgentOptions(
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
    public static final int COPIES = 32;
    public static final int STAGES = 64;
    public static final int INTERVAL_SECONDS = 5;
    public static final int POLL_MS = 100;
    public static final int CATALOG_SECONDS = 60;

    /** Returns the options of a service that was given none. */
    public static AgentOptions defaults(String path, boolean stageOnly) {
        return new AgentOptions(
                path,
                stageOnly,
                false,
                false,
                COPIES,
                STAGES,
                INTERVAL_SECONDS * 1000L,
                POLL_MS,
                CATALOG_SECONDS * 1000L,
                true);
    }

    /** Whether the agent runs until it is stopped. */
    public boolean isService() {
        return !once && !dryRun;
    }
}
