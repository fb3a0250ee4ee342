package org.scoutfs.archive.retire;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.LocalTimes;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.GivenUpObjects;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/** Copies the catalog and the {@link StoreHistory} of a store. */
final class PastCopy {
    private static final int BUFFER_BYTES = 4 << 20;
    private static final String SEGMENTS = "catalog/segments/";

    private final HostClock clock;
    private final AgentLog log;
    private final RetirementProgress progress;
    private int leftOut;

    PastCopy(HostClock clock, AgentLog log, RetirementProgress progress) {
        this.clock = clock;
        this.log = log;
        this.progress = progress;
    }

    /** Returns how many states all calls of {@link #copy} have left out, because they are damaged. */
    int leftOut() {
        return leftOut;
    }

    /**
     * Copies all states that the destination lacks, each after its segments. Reads them back, and returns how many
     * sound states the destination has afterwards.
     */
    int copy(ObjectStorage from, ObjectStorage to) throws FsException, IOException {
        Catalog source = new Catalog(from, clock);
        Set<CatalogState> done = new HashSet<>(new Catalog(to, clock).allStates());
        Set<String> segments = new HashSet<>();
        Set<CatalogState> damaged = new HashSet<>();
        // A merge may replace a state meanwhile, so the loop repeats until no listed state has disappeared.
        for (boolean replaced = true; replaced; ) {
            replaced = false;
            List<CatalogState> states = source.allStates();
            for (CatalogState state : states.reversed()) {
                progress.show(
                        "states",
                        "copied " + done.size() + " of " + Counted.of(states.size(), "state"),
                        done.size(),
                        states.size());
                try {
                    if (!done.contains(state) && !damaged.contains(state)) {
                        copy(StateObjects.read(from, state), from, to, segments);
                        done.add(state);
                    }
                } catch (DamagedObjectException | NoSuchFileException | EOFException e) {
                    if (source.has(state)) {
                        damaged.add(state);
                        log.problem("the state of " + LocalTimes.text(state.unixSeconds()) + " in " + from.location()
                                + " cannot be restored, and is left out: " + Reason.of(e));
                    } else {
                        replaced = true;
                    }
                }
            }
        }
        damaged.addAll(removeDamaged(to, from.location()));
        done.removeAll(damaged);
        leftOut += damaged.size();
        for (String object : new GivenUpObjects(from).notes().keySet()) {
            new GivenUpObjects(to).add(object);
        }
        ExpectedStates expected = new Catalog(to, clock).expected();
        expected.clear();
        expected.begin();
        StoreHistory history = StoreHistory.read(from);
        if (history != null && !history.equals(StoreHistory.DAMAGED)) {
            history.write(to);
        }
        return done.size();
    }

    /**
     * Reads the copied states back, and removes the damaged ones with the segments that only they have. So the next run
     * copies them again, and a retirement that is cancelled leaves no damage in the heir.
     */
    private List<CatalogState> removeDamaged(ObjectStorage to, String source) throws FsException, IOException {
        Catalog copy = new Catalog(to, clock);
        List<CatalogState> all = copy.allStates();
        List<CatalogState> damaged = copy.verify(
                all,
                problem -> log.problem("a state of " + source + " is damaged, and is left out: " + problem),
                done -> progress.show(
                        "reading", "read back " + done + " of " + Counted.of(all.size(), "state"), done, all.size()));
        if (!damaged.isEmpty()) {
            // A state that only cannot be read now stays, since this may be its last copy.
            StateObjects.delete(to, copy.destroyed(_ -> {}));
            Set<String> unused = new HashSet<>();
            to.forEach(SEGMENTS, segment -> unused.add(segment.name()));
            for (CatalogState state : copy.allStates()) {
                unused.removeAll(StateObjects.read(to, state).segments().keySet());
            }
            to.delete(List.copyOf(unused));
        }
        return damaged;
    }

    private static void copy(StateObjects state, ObjectStorage from, ObjectStorage to, Set<String> done)
            throws IOException {
        for (Map.Entry<String, Long> segment : state.segments().entrySet()) {
            String name = segment.getKey();
            if (!done.contains(name) && to.info(name) == null) {
                try (ObjectStorage.Upload upload = to.create(name, segment.getValue())) {
                    for (long at = 0; at < segment.getValue(); at += BUFFER_BYTES) {
                        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, segment.getValue() - at));
                        from.read(name, at, bytes);
                        upload.write(bytes.flip());
                    }
                    upload.finish();
                }
            }
            done.add(name);
        }
        state.write(to);
    }
}
