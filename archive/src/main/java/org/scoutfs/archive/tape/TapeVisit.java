package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.space.RecallResult;
import org.scoutfs.archive.space.StageJob;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.tape.TapeOrder.Entry;
import org.scoutfs.archive.tape.TapeOrder.Spot;
import org.scoutfs.archive.tape.TapeOrder.Stop;
import org.scoutfs.archive.tape.TapeOrder.Tape;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.library.Mount;

/** Stages all files that wait on one cartridge, in tape order. Not thread-safe. */
final class TapeVisit implements TapeReader, CopyAccess {
    /**
     * The maximum number of files in one run, a group of neighbouring files that are staged together. Between two runs,
     * the visit checks whether the requests still exist and whether other work waits, and ends finished requests
     * together.
     */
    private static final int RUN_FILES = 256;

    private static final long RUN_BYTES = 16 << 20;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long ROOM_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final TapeRecalls recalls;
    private final TapeOrder order;
    private final Tape tape;
    private final boolean notesDamage;
    private final Staging staging;
    private final Deque<Stop> stops;
    private final List<Entry> ended = new ArrayList<>();
    private final Map<Long, FailureMark> failures = new LinkedHashMap<>();
    private long beganNanos;
    private long checkedNanos;
    private long endedNanos;
    private boolean givesWay;
    private @Nullable Mount mounted;
    private @Nullable CartridgeReader reader;
    private @Nullable Entry current;

    /** The small files that are being staged together, by inode number. */
    private Map<Long, Entry> batch = Map.of();

    /** @param marks whether to note damage in the cartridge record */
    TapeVisit(TapeRecalls recalls, Tape tape, boolean marks, List<Stop> stops) {
        this.recalls = recalls;
        this.order = recalls.order;
        this.tape = tape;
        this.notesDamage = marks;
        this.staging = new Staging(recalls.staging, this);
        this.stops = new ArrayDeque<>(stops);
    }

    /**
     * Loads the cartridge and stages its files.
     *
     * @throws IOException if the cartridge cannot be loaded, or the drive fails
     */
    void run() throws IOException, FsException {
        try {
            CartridgeRecord record = TapeStores.data(tape.store()).cartridges().get(tape.barcode());
            List<Entry> entries = stops.stream().map(Stop::entry).toList();
            // Loads nothing if the cartridge is unknown or its files are no longer requested: the agent of another
            // library may already have staged them.
            if (record == null
                    || entries.size() <= RUN_FILES
                            && TapeRecalls.requested(staging.indexes(), entries).isEmpty()) {
                stops.forEach(stop -> ended.add(stop.entry()));
                stops.clear();
                return;
            }
            try (Mount mount = recalls.libraries
                    .of(tape.store())
                    .mount(tape.barcode(), staging.context().stop())) {
                reader = new CartridgeReader(TapeStores.data(tape.store()), mount, record.label(), notesDamage);
                mounted = mount;
                beganNanos = staging.clock().nanoTime();
                checkedNanos = beganNanos;
                AtomicInteger reading =
                        recalls.reading(recalls.libraries.settings(tape.store()).library());
                reading.incrementAndGet();
                try {
                    stageAll(mount);
                } finally {
                    reading.decrementAndGet();
                }
            }
        } finally {
            stops.forEach(stop -> order.putBack(stop.entry(), 0));
            endRequests();
        }
    }

    private void stageAll(Mount mount) throws IOException, FsException {
        addNewcomers();
        while (!stops.isEmpty() && !givesWay(mount)) {
            List<Stop> run = nextRun();
            Set<Long> requested = TapeRecalls.requested(
                    staging.indexes(), run.stream().map(Stop::entry).toList());
            Map<Long, RecallResult> results = stageSmall(run, requested);
            for (Stop stop : run) {
                long ino = stop.entry().file.ino();
                if (results.get(ino) instanceof RecallResult.Staged || !requested.contains(ino)) {
                    ended.add(stops.remove().entry());
                } else if (!stage(stop, mount, results.get(ino))) {
                    return;
                }
            }
            if (staging.clock().nanoTime() - endedNanos >= TimeUnit.SECONDS.toNanos(1)) {
                endRequests();
            }
            if (stops.isEmpty() && staging.clock().nanoTime() - beganNanos < TapeOrder.TURN_NANOS) {
                addNewcomers();
            }
        }
    }

    private void addNewcomers() throws IOException, FsException {
        List<Stop> all = new ArrayList<>(stops);
        all.addAll(order.takeNewFiles(tape, recalls.reach(), staging.room()));
        all.sort(Comparator.comparing(stop -> stop.spot().address()));
        stops.clear();
        stops.addAll(all);
    }

    /** Returns the next file, together with the small files that follow it in the same tar file. */
    private List<Stop> nextRun() {
        List<Stop> run = new ArrayList<>();
        long bytes = 0;
        for (Stop stop : stops) {
            boolean joins = stop.entry().file.simple()
                    && stop.spot().address().fileNumber()
                            == stops.getFirst().spot().address().fileNumber();
            if (!run.isEmpty() && (!joins || run.size() == RUN_FILES || bytes >= RUN_BYTES)) {
                break;
            }
            run.add(stop);
            bytes += stop.entry().file.bytes();
        }
        return run;
    }

    /** Stages the small files among some neighbouring files on the cartridge together. */
    private Map<Long, RecallResult> stageSmall(List<Stop> run, Set<Long> requested) throws FsException, IOException {
        Map<Long, Entry> small = new LinkedHashMap<>();
        run.stream()
                .map(Stop::entry)
                .filter(entry -> entry.file.simple() && requested.contains(entry.file.ino()))
                .forEach(entry -> small.put(entry.file.ino(), entry));
        batch = small;
        return staging.stageBatch(
                small.values().stream().map(entry -> entry.file).toList());
    }

    /**
     * Stages the first of the files that remain to be read from this cartridge.
     *
     * @param ofBatch the result that the file has from its batch; null if it has none
     * @return false if the reading of the cartridge must end
     */
    private boolean stage(Stop stop, Mount mount, @Nullable RecallResult ofBatch) throws IOException, FsException {
        Entry entry = stop.entry();
        current = entry;
        StageJob job = new StageJob(staging, entry.file);
        RecallResult result = ofBatch == null ? job.stageSlice() : ofBatch;
        for (; result == null; result = job.stageSlice()) {
            if (givesWay(mount)) {
                return false;
            }
        }
        IOException failure = Objects.requireNonNull(reader).failure();
        if (failure != null && !(result instanceof RecallResult.Staged || result instanceof RecallResult.Changed)) {
            throw failure;
        }
        stops.remove();
        switch (result) {
            case RecallResult.Staged _, RecallResult.Changed _ -> ended.add(entry);
            case RecallResult.Failed failed -> {
                staging.reportFailed(entry.file.ino(), failed);
                failures.put(entry.file.ino(), failed.mark());
                ended.add(entry);
            }
            case RecallResult.Unloaded(UnloadedException next) -> continueElsewhere(stop, (OnTapeException) next);
            case RecallResult.Cold _, RecallResult.InLane _ -> order.putBack(entry, RETRY_NANOS);
            case RecallResult.Later later
            when later.lacksRoom() && staging.context().pressure().expectsRoom() -> order.putBack(entry, ROOM_NANOS);
            case RecallResult.Later later -> {
                order.putBack(entry, RETRY_NANOS);
                if (later.problem() != null) {
                    staging.log().count(AgentCount.STAGES_PUT_OFF, 1);
                    staging.log()
                            .problem("staging of " + staging.volume().name(entry.file.ino()) + " is postponed: "
                                    + later.problem());
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    private void continueElsewhere(Stop stop, OnTapeException next) {
        for (ArchiveStore store : staging.stores().all()) {
            if (store.id() == next.store() && recalls.libraries.has(store)) {
                order.move(stop, new Spot(store, next.address()));
                return;
            }
        }
        order.putBack(stop.entry(), RETRY_NANOS);
    }

    /**
     * Returns whether the visit must end. It gives way to a program that waits for another cartridge, and to the
     * writer. It never gives way to requests, because its cartridge would then be loaded twice.
     */
    private boolean givesWay(Mount mount) throws IOException, FsException {
        long now = staging.clock().nanoTime();
        if (now - checkedNanos >= CHECK_NANOS && now - beganNanos >= TapeOrder.TURN_NANOS) {
            checkedNanos = now;
            givesWay |= mount.othersWaitNanos() >= TapeOrder.TURN_NANOS
                    || order.programWaitNanos(recalls.reach(), staging.room()) >= TapeOrder.TURN_NANOS;
        }
        return givesWay || staging.context().isStopped();
    }

    /**
     * Ends the stage requests of the finished files, and removes them from the order. A file whose request remains
     * comes back from the volume's queue.
     */
    private void endRequests() throws FsException {
        endedNanos = staging.clock().nanoTime();
        try {
            List<Long> inos = ended.stream().map(entry -> entry.file.ino()).toList();
            Set<Long> _ = staging.endRequests(inos, failures);
            recalls.failed.addAndGet(failures.size());
        } finally {
            ended.forEach(order::remove);
            ended.clear();
            failures.clear();
        }
    }

    @Override
    public boolean hasLoaded(ArchiveStore store) {
        return store.id() == tape.store().id();
    }

    @Override
    public StoredObject open(Copy copy) throws IOException {
        // Other tape stores are read through this visit too, because it knows which of their parts were damaged.
        return TapeStores.isTapeStore(copy.store())
                ? TapeStores.open(copy.store(), copy.location(), this)
                : copy.store().open(copy.location());
    }

    /**
     * Reads the index of one tar file. The search for a piece may take hours, so the visit can give way before each tar
     * file.
     */
    @Override
    public void readIndex(long store, CopyLocation location, Address tarFile) throws IOException {
        try {
            if (givesWay(Objects.requireNonNull(mounted))) {
                throw new OnTapeException(store, location, tarFile);
            }
        } catch (FsException e) {
            throw new IOException("the volume has failed: " + Failures.reason(e), e);
        }
        Objects.requireNonNull(reader).readIndex(store, location, tarFile);
    }

    @Override
    public void read(long store, CopyLocation location, TapePiece piece, Member.Part part, MemorySegment to)
            throws IOException {
        Map<String, String> damaged =
                Objects.requireNonNull(batch.getOrDefault(location.name().ino(), current)).damaged;
        String why = damaged.isEmpty() ? null : damaged.get(piece.address() + " " + part.number());
        if (why != null) {
            throw new DamagedObjectException(why);
        }
        try {
            Objects.requireNonNull(reader).read(store, location, piece, part, to);
        } catch (DamagedObjectException e) {
            damaged.put(piece.address() + " " + part.number(), String.valueOf(e.getMessage()));
            throw e;
        }
    }
}
