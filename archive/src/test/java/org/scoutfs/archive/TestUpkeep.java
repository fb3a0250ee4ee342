package org.scoutfs.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.error.FsException;

/** Runs the upkeep of one store. */
public final class TestUpkeep {
    private TestUpkeep() {}

    /** @param inos the files to verify; none for all files, the catalog and the past */
    public static Findings verify(
            ArchiveContext context, ArchiveStore store, Verification.Options options, long... inos)
            throws FsException, IOException, InterruptedException {
        InodeSet named = new InodeSet();
        Arrays.stream(inos).forEach(named::add);
        List<Findings> found = new ArrayList<>();
        new Verification(context)
                .run(Map.of(store, options), inos.length == 0 ? null : named, new Verification.Results() {
                    @Override
                    public void verified(ArchiveStore verified, Findings findings, boolean isRoundComplete) {
                        found.add(findings);
                    }

                    @Override
                    public void failed(ArchiveStore failed, IOException why) throws IOException {
                        throw why;
                    }
                });
        return found.getFirst();
    }

    public static Prune.Result prune(ArchiveContext context, ArchiveStore store, Prune.Options options)
            throws FsException, IOException {
        return Objects.requireNonNull(
                new Prune(context, options).run(List.of(store)).get(store));
    }

    /** Returns the options of {@code prune --now --min-age 0}. */
    public static Prune.Options now() {
        return new Prune.Options(0, 0, false, true, false, false);
    }
}
