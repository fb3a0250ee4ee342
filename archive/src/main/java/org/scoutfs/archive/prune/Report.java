package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.JobProgress;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Counts what a prune does, and prints it. Only {@link #removedSoFar} is thread-safe. */
public final class Report {
    private final AgentLog log;
    private final JobProgress progress;
    private final String location;
    private final boolean dryRun;

    private long inodes;
    private int states;
    private long objects;
    private long bytes;
    private long kept;
    private long moved;
    private long problems;

    Report(AgentLog log, HostClock clock, String location, boolean dryRun) {
        this.progress = new JobProgress(log, clock);
        this.log = log;
        this.location = location;
        this.dryRun = dryRun;
    }

    /** Returns the full name of an object, with the store's location, for use in messages. */
    public String fullName(String object) {
        return location + "/" + object;
    }

    AgentLog log() {
        return log;
    }

    void line(String text) {
        log.plain(text);
    }

    /** Reports and counts a failure that keeps something from being removed. */
    public void problem(String text) {
        problems++;
        log.problem(text);
    }

    public void kept(long count) {
        kept += count;
        progress.at("step 3 of 3, copies checked", kept + objects, 0);
    }

    void thinned(long done, long all) {
        progress.at("step 1 of 3, states thinned", done, all);
    }

    /** Counts an inode of the catalog. */
    void read() {
        progress.at("step 2 of 3, inodes read", ++inodes, 0);
    }

    /** Resets the count of kept copies, because all objects are about to be checked again. */
    void resetKept() {
        kept = 0;
    }

    synchronized void removedStates(int count) {
        states = count;
    }

    /** Returns what is known to be deleted, in words; empty if that is nothing. */
    synchronized String removedSoFar() {
        return dryRun || states + objects == 0
                ? ""
                : Counted.of(states, "state") + " and " + Counted.of(objects, "object") + " with " + bytes + " bytes";
    }

    synchronized void removed(Deletions.Entry entry) {
        objects += entry.objects();
        bytes += entry.bytes();
        moved += entry.moved();
        if (dryRun) {
            line((entry.moved() == 0 ? "would remove " : "would repack ")
                    + fullName(entry.object().name()));
        }
    }

    /** Counts copies in a tar file on tape that were noted as obsolete. A repack leaves them out from now on. */
    public synchronized void countObsoleteOnTape(String archive, long copies, long copyBytes) {
        objects += copies;
        bytes += copyBytes;
        if (dryRun && copies > 0) {
            line("would give up " + Counted.of(copies, "object") + " in the tar file " + archive
                    + ", which a repack then leaves out");
        }
    }

    Prune.Result result() {
        return new Prune.Result(objects, bytes, states, kept, moved, problems);
    }

    /** Says which states of a catalog are about to be given up, and returns the damaged ones. */
    List<CatalogState> discarded(Catalog catalog) throws FsException, IOException {
        String verb = (dryRun ? "would give" : "giving") + " up lost states, with the files that only they had: ";
        BitSet missing = catalog.expected().missing();
        if (!missing.isEmpty()) {
            line(verb + catalog.expected().describe(missing));
        }
        return catalog.destroyed(problem -> line(verb + problem));
    }
}
