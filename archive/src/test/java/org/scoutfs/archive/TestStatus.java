package org.scoutfs.archive;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles.Trouble;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Trend;

/** Makes the reports of agents and the progress of stores for tests. */
public final class TestStatus {
    private TestStatus() {}

    /** Returns the report of an agent that has nothing to say but its troubles. */
    public static AgentStatus report(long seconds, boolean archives, boolean once, Trouble... troubles) {
        return report(seconds, archives, once, AgentStatus.Cold.NONE, AgentStatus.Duties.NONE, troubles);
    }

    public static AgentStatus report(
            long seconds,
            boolean archives,
            boolean once,
            AgentStatus.Cold cold,
            AgentStatus.Duties duties,
            Trouble... troubles) {
        return new AgentStatus(
                seconds,
                new AgentStatus.Origin("host", 1),
                archives,
                once,
                AgentStatus.Rates.NONE,
                cold,
                duties,
                Map.of(),
                List.of(troubles),
                List.of());
    }

    /** Returns the report of an agent that serves tape drives. */
    public static AgentStatus ofLibrary(long seconds, String json) {
        AgentStatus.Duties duties =
                new AgentStatus.Duties(false, AgentStatus.Catalog.NONE, new AgentStatus.Drives(json, null));
        return report(seconds, true, false, AgentStatus.Cold.NONE, duties);
    }

    public static Trouble trouble(ArchiveTrouble kind, String text) {
        return new Trouble(kind, 1, List.of(text));
    }

    /** Returns the progress of a store in a directory that was never verified or pruned. */
    public static ArchiveProgress progress(
            long store,
            long fsid,
            ArchiveProgress.Agent agent,
            Map<ArchiveTrouble, String> troubles,
            AgentStatus.Rates rates,
            ArchiveStore.@Nullable Space space) {
        ArchiveProgress.Reports reports =
                new ArchiveProgress.Reports(0, List.of(report(0, true, false).with(0, rates)), List.of());
        return new ArchiveProgress(
                store,
                fsid,
                agent,
                troubles,
                reports,
                null,
                PruneState.NONE,
                false,
                space,
                new Trend(List.of(new Trend.Point(0, 2L << 40, 0, 0, 0))));
    }

    /** Returns a line {@code KIND_problem TEXT} for each named trouble of an agent. */
    public static String troubles(AgentLog log) {
        return log.troubles().list(_ -> true).stream()
                .flatMap(trouble ->
                        trouble.first().stream().map(text -> trouble.kind().word() + "_problem " + text + "\n"))
                .collect(Collectors.joining());
    }
}
