package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.Map;
import java.util.Set;

/** The kinds of job that commands can request from the process that has the tape drives. */
public final class JobKinds {
    /** The job that writes waiting files to tape now. Only an agent can run it. */
    public static final String WRITE = "write";

    /** All kinds of job, by the names that requests use for them. */
    public static final Map<String, TapeJob> ALL = Map.ofEntries(
            Map.entry(LabelJob.KIND, LabelJob::run),
            Map.entry(RebuildJob.KIND, RebuildJob::run),
            Map.entry(CartridgeCheck.KIND, CartridgeCheck::run),
            Map.entry(Repack.KIND, Repack::run),
            Map.entry(CartridgeUse.OPEN, CartridgeUse.of(CartridgeUse.OPEN)),
            Map.entry(CartridgeUse.CLOSE, CartridgeUse.of(CartridgeUse.CLOSE)),
            Map.entry(CartridgeUse.DISABLE, CartridgeUse.of(CartridgeUse.DISABLE)),
            Map.entry(WRITE, _ -> {
                throw new IOException(
                        "no agent runs, so no file waits for tape: start it, or run 'scoutfs archive run --once'");
            }),
            Map.entry(CartridgeUse.LOSE, CartridgeUse.of(CartridgeUse.LOSE)),
            Map.entry(CartridgeUse.FIND, CartridgeUse.of(CartridgeUse.FIND)),
            Map.entry(LibraryJobs.IMPORT, LibraryJobs::importCartridges),
            Map.entry(LibraryJobs.EXPORT, LibraryJobs::export),
            Map.entry(LibraryJobs.DRAIN, LibraryJobs::drain),
            Map.entry(LibraryJobs.UNDRAIN, LibraryJobs::undrain));

    /** The kinds that change which cartridges are lost or suspect. */
    public static final Set<String> CHANGING_ALERTS =
            Set.of(CartridgeCheck.KIND, Repack.KIND, CartridgeUse.LOSE, CartridgeUse.FIND);

    private JobKinds() {}
}
