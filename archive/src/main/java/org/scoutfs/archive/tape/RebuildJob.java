package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.scoutfs.error.FsException;

/** The job that adds the cartridges to a store that its rebuild has not read yet. */
public final class RebuildJob {
    public static final String KIND = "rebuild";

    private RebuildJob() {}

    public static void run(JobContext job) throws FsException, IOException {
        TapeSettings settings = job.libraries().settings(job.store());
        // Takes a new inventory, because cartridges may have been inserted a moment ago.
        Set<String> _ = job.library().inventory();
        Rebuild rebuild = new Rebuild(job.library(), job.drives(), job.host(), Scope.of(job.arguments()), job);
        rebuild.noteKnownCartridges(job.stores());
        rebuild.run(List.of(WarmPlace.of(job.store())), settings.host(), settings.library());
        TapeDamage.removeRepaired(job);
    }
}
