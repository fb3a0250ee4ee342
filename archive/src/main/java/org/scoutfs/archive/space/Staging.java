package org.scoutfs.archive.space;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.rules.RecallMark;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;

/** The objects that all staging work of one process on one mount shares. Thread-safe. */
public final class Staging {
    private static final int MAX_CHANGES = 3;
    private static final IndexMark OWN_REQUEST = new IndexMark(IndexMark.Kind.STAGE, 0, LoadRequests.NO_PROGRAM);

    final Volume volume;
    final HostClock clock;
    final AgentLog log;
    final BooleanSupplier stop;
    final StageSpace space;
    final LoadRequests loadRequests;
    final PlannedMarks marks;
    final LostFiles lost;
    final CopyAccess access;

    private final ArchiveContext context;
    private final FileStatuses files;
    private final Sources sources;
    private final OnlineReads onlineReads;

    public Staging(ArchiveContext context) throws FsException {
        this(context, false);
    }

    /**
     * Creates the shared objects.
     *
     * @param acceptsOlder whether the copy of an older data version may be staged; see {@link Sources}
     */
    public Staging(ArchiveContext context, boolean acceptsOlder) throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.clock = context.clock();
        this.log = context.log();
        this.stop = context.stop();
        this.files = new FileStatuses(context);
        this.sources = new Sources(context, acceptsOlder);
        this.space = new StageSpace(volume, clock, context.pressure());
        this.loadRequests = new LoadRequests(clock);
        this.marks = new PlannedMarks(context);
        this.onlineReads = new OnlineReads(volume);
        this.access = CopyAccess.RECALL;
        this.lost = new LostFiles(this);
    }

    /**
     * Creates a view of {@code others} that opens copies in another way, such as for a thread that has a medium in a
     * drive.
     */
    public Staging(Staging others, CopyAccess access) {
        this(others, others.context, access);
    }

    private Staging(Staging others, ArchiveContext context, CopyAccess access) {
        this.context = context;
        this.volume = others.volume;
        this.clock = others.clock;
        this.log = others.log;
        this.stop = context.stop();
        this.files = others.files;
        this.sources = others.sources;
        this.space = others.space;
        this.loadRequests = others.loadRequests;
        this.marks = others.marks;
        this.lost = others.lost;
        this.onlineReads = others.onlineReads;
        this.access = access;
    }

    /** Returns a view of this object with another stop condition. */
    public Staging until(BooleanSupplier otherStop) {
        return new Staging(this, context.until(otherStop), access);
    }

    public ArchiveContext context() {
        return context;
    }

    public Volume volume() {
        return volume;
    }

    public StoreSet stores() {
        return context.stores();
    }

    public HostClock clock() {
        return clock;
    }

    public AgentLog log() {
        return log;
    }

    public FileStatuses files() {
        return files;
    }

    public VolumeIndexes indexes() {
        return files.indexes();
    }

    /** Returns a snapshot of the room for staging, for a lane that chooses among many files. */
    public RecallLane.Room room() throws FsException {
        Volume.Space device = volume.space();
        long forRequests = space.available(StageSpace.Claim.REQUEST);
        long forLarge = space.available(StageSpace.Claim.AHEAD);
        long forPrograms = space.available(StageSpace.Claim.AWAITED);
        Pressure pressure = context.pressure();
        return (bytes, program) -> {
            long wanted = program ? Math.min(bytes, ArchiveStore.PART_BYTES) : bytes;
            boolean large = bytes > device.totalBytes() / 100.0 * pressure.requestPercent();
            boolean fits = wanted <= (program ? forPrograms : large ? forLarge : forRequests);
            if (!fits && wanted <= device.totalBytes() - device.reserveBytes()) {
                pressure.noteShortage(wanted, program);
            }
            return fits;
        };
    }

    public OfflineFile offline(FileFacts file) {
        return OfflineFile.of(file, stores().all());
    }

    public OnlineReads onlineReads() {
        return onlineReads;
    }

    public Sources sources() {
        return sources;
    }

    /**
     * Sets a stage request, so that the agent with the drives stages the file.
     *
     * @return false if the file is online, or had a request already
     * @throws DamagedObjectException if the last such request has failed for good
     */
    @CanIgnoreReturnValue
    public boolean requestLoad(long ino) throws IOException, FsException {
        return loadRequests.request(indexes(), ino, OWN_REQUEST, -1);
    }

    /**
     * Sets a stage request like {@link #requestLoad} for a file that a store lacks, but repeats a failed request only
     * once a day. The file is released once it has its copies.
     */
    public void requestLoadDaily(long ino) throws IOException, FsException {
        if (loadRequests.requestDaily(indexes(), ino, OWN_REQUEST)) {
            requestRelease(List.of(ino));
        }
    }

    /** Asks for the release of files that were staged only to be copied. A user's stage request withdraws that. */
    public void requestRelease(Collection<Long> inos) throws FsException {
        change(inos.stream()
                .map(ino -> AttributeChange.add(ino, new IndexMark(IndexMark.Kind.RELEASE, 0, IndexMark.FOR_COPY)))
                .toList());
    }

    /**
     * Notes that a part was just read for staging, so that a release soon afterwards need not read it again.
     *
     * @param logsDamage whether to log it if the reader has avoided a damaged copy
     */
    void noteRead(long ino, CopyReader source, long part, boolean logsDamage) {
        Copy from = Objects.requireNonNull(source.last());
        from.store().staged().add(from.location(), part, context.nowSeconds());
        DamagedObjectException avoided = source.lastDamage();
        if (avoided != null && logsDamage) {
            log.problem("a copy of " + volume.name(ino) + " is damaged, so another store is used; 'scoutfs archive"
                    + " verify --repair' replaces it: " + Reason.of(avoided));
        }
    }

    /** Notes from which copies files are staged. With one store, that matters to their next release only on tape. */
    void markRecalled(List<Copy> sources) throws FsException {
        if (stores().all().size() + stores().missing().size() > 1
                || stores().settings().stores().size() > 1
                || sources.stream().anyMatch(copy -> copy.store().layout().needsDrives())) {
            change(sources.stream().map(RecallMark::of).toList());
        }
    }

    /** Sets marks without which files only stay online for longer. */
    private void change(List<AttributeChange> marks) throws FsException {
        indexes().change(marks, (_, _) -> {});
    }

    /**
     * Stages a whole file on the calling thread. A file on tape is requested instead, and fails as cold until it has
     * been staged.
     *
     * @throws org.scoutfs.archive.backend.ObjectException if the archive cannot supply the whole file, now or at all
     * @throws FsException if the volume refuses the contents; ENOSPC if the file does not fit; ESTALE if it is gone or
     *     keeps changing
     */
    public void stageNow(long ino) throws IOException, FsException {
        try {
            stage(ino);
        } catch (UnloadedException e) {
            requestLoad(ino);
            throw e;
        }
    }

    /** Stages a file like {@link #stageNow}, but sets no stage request, and does not wait for a store that is down. */
    public void stageInBackground(long ino) throws IOException, FsException {
        new Staging(this, CopyAccess.BACKGROUND).stage(ino);
    }

    private void stage(long ino) throws IOException, FsException {
        StageJob job = new StageJob(this, ino, StageJob.WHOLE);
        for (int changes = 0; ; ) {
            try {
                if (job.stageSlice() != StageJob.Outcome.AGAIN) {
                    break;
                }
            } catch (FsException e) {
                if (e.errno() != Errno.ESTALE || !volume.isOpenable(ino) || ++changes > MAX_CHANGES) {
                    throw e;
                }
            }
        }
        String damage = job.damage();
        if (damage != null) {
            throw new DamagedObjectException(damage);
        }
    }
}
