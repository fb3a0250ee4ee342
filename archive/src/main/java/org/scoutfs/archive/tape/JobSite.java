package org.scoutfs.archive.tape;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.host.Host;

/**
 * What the jobs of one process share.
 *
 * @param stores all stores that the process has open
 * @param staging null if the process has no mounted volume
 * @param kinds the kinds of job, by the names that requests use
 * @param log receives every output line of every job
 */
public record JobSite(
        List<ArchiveStore> stores,
        Libraries libraries,
        Host host,
        @Nullable Staging staging,
        Map<String, TapeJob> kinds,
        Consumer<String> log) {}
