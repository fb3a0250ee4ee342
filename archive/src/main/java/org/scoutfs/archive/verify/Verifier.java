package org.scoutfs.archive.verify;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.FileRun;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/** Reads back from one store what the records of files name, and its catalog, and compares checksums. One thread. */
public final class Verifier {
    private final Volume volume;
    private final ArchiveStore store;
    private final Sources sources;
    private final HostClock clock;
    private final AgentLog log;
    private final @Nullable Repairer repairer;
    private final FileRun run;

    /** The files that the store has notes of damage for. */
    private final Set<Long> noted;

    private long verified;
    private long bytes;
    private long unarchived;
    private long repaired;
    private int damagedStates;

    /**
     * @param sources all stores that were named
     * @param repair whether damaged copies are replaced
     */
    public Verifier(Volume volume, ArchiveStore store, Sources sources, HostClock clock, AgentLog log, boolean repair)
            throws IOException {
        this.volume = volume;
        this.store = store;
        this.sources = sources;
        this.clock = clock;
        this.log = log;
        this.repairer = repair ? new Repairer(volume, sources, clock) : null;
        this.run = new FileRun(volume, clock, log, this::verifyNow);
        this.noted = Ownership.isOwner(volume, store) ? store.damage().inos() : Set.of();
    }

    /** The catalog, and all files of the volume in the order of their changes. */
    public void verifyAll() throws FsException, IOException, InterruptedException {
        verifyCatalog();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            for (long ino : inos) {
                verify(ino);
            }
        }
        if (!noted.isEmpty()) {
            tryToWrite(() -> DamagedCopies.removeObsolete(volume, store));
        }
    }

    private void verifyCatalog() throws FsException, IOException {
        Catalog catalog = new Catalog(store.storage(), clock);
        CatalogState latest = catalog.latest();
        log.progress("verifying the catalog");
        List<CatalogState> damaged = catalog.verify(problem -> log.problem("the catalog is damaged: " + problem));
        damagedStates = damaged.size();
        if (latest == null || !damaged.contains(latest)) {
            if (!damaged.isEmpty()) {
                log.problem(
                        "only earlier states of the catalog are damaged: they cannot be restored, and go with prune");
            }
            if (noted.contains(DamageNotes.CATALOG)) {
                tryToWrite(() -> store.damage().remove(DamageNotes.CATALOG));
            }
            return;
        }
        store.damage()
                .add(new DamageNotes.Note(
                        DamageNotes.CATALOG, "catalog", "the latest state of the catalog is damaged"));
        if (repairer == null) {
            log.problem("the latest state cannot be restored: 'scoutfs archive verify --all --repair' has a new one"
                    + " written");
        } else {
            catalog.requestRebuild();
            log.plain("the agent writes a complete new state of the catalog within ten minutes, or when it is started");
        }
    }

    @FunctionalInterface
    private interface Write {
        void run() throws FsException, IOException;
    }

    /** A read-only store can be verified. */
    private void tryToWrite(Write write) throws FsException {
        try {
            write.run();
        } catch (IOException e) {
            log.problem("the notes of damage in " + store.location() + " stay as they are: " + Reason.of(e));
        }
    }

    /** What a file would be staged from. A cold copy is only ordered, and read by {@link #finish}. */
    public void verify(long ino) throws FsException, IOException, InterruptedException {
        run.run(ino, null);
        if (run.isFull()) {
            finish();
        }
    }

    /** Waits for the cold copies, and verifies them. */
    public void finish() throws FsException, IOException, InterruptedException {
        run.awaitCold();
    }

    private void verifyNow(long ino) throws FsException, IOException {
        // a repair copies as the archiver does
        try (VolumeFile file = volume.open(ino, Volume.Access.READ_DEVICE)) {
            VolumeFile.State state = file.state();
            if (!state.regular() || state.size() == 0) {
                return;
            }
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (state.offline() == 0 && (record == null || !record.covers(state))) {
                unarchived++;
                return;
            }
            try {
                read(sources.find(ino, file, sources.released(ino, file, state), store));
            } catch (ColdObjectException e) {
                store.storage().orderRestore(e.name());
                throw e;
            } catch (ObjectException e) {
                if (record != null && Ownership.isOwner(volume, store)) {
                    DamagedCopies.note(volume, store, record, e);
                }
                repair(ino, file, state, e);
                store.damage().remove(ino);
                return;
            }
            if (noted.contains(ino)) {
                tryToWrite(() -> store.damage().remove(ino));
            }
        }
    }

    private void repair(long ino, VolumeFile file, VolumeFile.State state, ObjectException why)
            throws IOException, FsException {
        if (repairer == null) {
            throw why;
        }
        try {
            repairer.repair(ino, file, state, store);
        } catch (ColdObjectException e) {
            throw e;
        } catch (ObjectException e) {
            throw new DamagedObjectException(why.getMessage() + "; not made anew: " + e.getMessage());
        }
        repaired++;
        log.plain(volume.name(ino) + ": " + why.getMessage() + "; made anew");
    }

    private void read(Place place) throws IOException {
        try (StoredObject object = store.open(place);
                Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(ArchiveStore.PART_BYTES, object.size()));
            for (long part = object.nextStored(0); part < object.endPart(); part = object.nextStored(part + 1)) {
                long done = part * ArchiveStore.PART_BYTES
                        + object.readPart(part, buffer).byteSize();
                log.progress("verified " + Counted.of(verified, "object") + ", " + ByteSizes.humanSpaced(bytes + done));
            }
            bytes += object.size();
            verified++;
        }
    }

    /** Copies, and states of the catalog. */
    public long damaged() {
        return run.failed() + damagedStates;
    }

    public String summary() {
        return "verified " + verified + " objects, " + bytes + " bytes; damaged or missing " + run.failed()
                + "; not archived at their present version " + unarchived
                + (repairer == null ? "" : "; made anew " + repaired)
                + (damagedStates == 0 ? "" : "; damaged states of the catalog " + damagedStates);
    }
}
