package org.scoutfs.archive.upkeep;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.error.FsException;

/** Finds the files that lack a copy which their rule wants. It goes by their records, and asks no store. */
public final class LackingCopies {
    private static final int BATCH = 4096;

    private LackingCopies() {}

    /** Logs each of these files that lacks a copy, and returns their number. */
    public static long report(ArchiveContext context, InodeSet files) throws FsException {
        FileStatuses statuses = new FileStatuses(context);
        Set<Long> retiring = context.stores().settings().ids(state -> state == KnownStore.State.RETIRING);
        long count = 0;
        for (List<Long> inos = files.list(0, BATCH); !inos.isEmpty(); inos = files.list(inos.getLast() + 1, BATCH)) {
            for (FileStatus file : statuses.read(inos)) {
                Set<Long> lacking = file.lacking();
                // The agents copy nothing to a retiring store, so it counts only for a file that has no copy at all.
                if (file.hasContents()
                        && !lacking.isEmpty()
                        && (file.copies().isEmpty() || !retiring.containsAll(lacking))) {
                    count++;
                    String stores = file.rule().lacksStore()
                            ? "any store, since its rule is not known or names no store that is in use"
                            : lacking.stream().map(context.stores()::shown).collect(Collectors.joining(" and "));
                    context.log().problem(context.volume().name(file.ino()) + " has no copy in " + stores);
                }
            }
        }
        return count;
    }
}
