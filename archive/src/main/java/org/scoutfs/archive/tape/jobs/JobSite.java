package org.scoutfs.archive.tape.jobs;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.drives.Libraries;
import org.scoutfs.host.Host;

/**
 * What the jobs of one process share.
 *
 * @param stores all that the process has open
 * @param staging null without a mounted volume
 * @param kinds by their names in requests
 * @param log gets each line of each job
 */
public record JobSite(
        List<ArchiveStore> stores,
        Libraries libraries,
        Host host,
        @Nullable Staging staging,
        Map<String, TapeJob> kinds,
        Consumer<String> log) {}
