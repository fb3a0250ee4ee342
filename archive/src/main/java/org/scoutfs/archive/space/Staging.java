package org.scoutfs.archive.space;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;

/** The objects that all staging work of one process on one mount shares. Thread-safe. */
public final class Staging {
    /**
     * The time between two checks whether an object has been restored from cold storage, which takes minutes to hours.
     */
    private static final long COLD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final IndexMark OWN_REQUEST = new IndexMark(IndexMark.Kind.STAGE, 0, LoadRequests.NO_PROGRAM);

    final Volume volume;
    final VolumeIndexes indexes;
    final StoreSet stores;
    final HostClock clock;
    final AgentLog log;
    final BooleanSupplier stop;
    final StageSpace space;
    final LoadRequests loadRequests;
    final PlannedMarks marks;
    final LostFiles lost;
    final CopyAccess access;

    /**
     * Whether an administrator vouches that offline blocks without a record have the contents of an object with their
     * inode number and data version, or else of the last archived version.
     */
    final boolean acceptsOlder;

    /**
     * The objects that were just found cold. Their files are not tried for a while, because one request shows that a
     * whole pack is cold.
     */
    final Backoff<String> coldObjects;

    private final ArchiveContext context;
    private final FileStatuses files;

    private final OnlineReads onlineReads;

    public Staging(ArchiveContext context) throws FsException {
        this(context, false);
    }

    public Staging(ArchiveContext context, boolean acceptsOlder) throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.clock = context.clock();
        this.log = context.log();
        this.stop = context.stop();
        this.files = new FileStatuses(context);
        this.indexes = files.indexes();
        this.stores = context.stores();
        this.acceptsOlder = acceptsOlder;
        this.coldObjects = new Backoff<>(clock, COLD_NANOS, COLD_NANOS);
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
        this.indexes = others.indexes;
        this.stores = others.stores;
        this.acceptsOlder = others.acceptsOlder;
        this.coldObjects = new Backoff<>(clock, COLD_NANOS, COLD_NANOS);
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
        return stores;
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
        return indexes;
    }

    /** Returns a snapshot of the room for staging, for a lane that chooses among many files. */
    public RecallLane.Room room() throws FsException {
        return space.snapshot();
    }

    public OfflineFile offline(FileFacts file) {
        return OfflineFile.of(file, stores().all());
    }

    public OnlineReads onlineReads() {
        return onlineReads;
    }

    public BatchReader.Item item(OfflineFile file) {
        return file.item(volume);
    }

    /**
     * Opens a reader for the given contents from all stores except {@code not}, in order to copy them into that store.
     * That store itself is read only for what it has inherited. It does not wait for stores that are down.
     *
     * @throws UnloadedException if the copy is on tape, so that the file has to be staged first
     */
    public CopyReader openElsewhere(long ino, VolumeFile file, OfflineContents contents, ArchiveStore not)
            throws IOException, FsException {
        List<ArchiveStore> others =
                stores.all().stream().filter(store -> store.id() != not.id()).toList();
        CopyReader reader = OfflineFile.open(new Staging(this, CopyAccess.BACKGROUND), ino, file, contents, others);
        try {
            reader.requireLoaded();
            return reader;
        } catch (IOException e) {
            reader.close();
            throw e;
        }
    }

    /** Ends the stage requests of files, as {@link RequestMarks#end} describes. */
    public Set<Long> endRequests(Collection<Long> inos, Map<Long, FailureMark> failures) throws FsException {
        return new RequestMarks(this).end(inos, failures);
    }

    /** Stages small files together, as {@link SmallStaging#stage} describes. */
    public Map<Long, RecallResult> stageBatch(List<OfflineFile> files) throws FsException, IOException {
        return new SmallStaging(this).stage(files);
    }

    /** Logs that the request for a file has failed for good. */
    public void reportFailed(long ino, RecallResult.Failed failed) {
        log.problem("cannot stage " + volume.name(ino) + ", the request for it fails: " + failed.why());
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
        indexes.change(
                inos.stream()
                        .map(ino ->
                                AttributeChange.add(ino, new IndexMark(IndexMark.Kind.RELEASE, 0, IndexMark.FOR_COPY)))
                        .toList(),
                (_, _) -> {});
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
            new StageJob(this, OfflineFile.unknown(ino)).stageAll();
        } catch (UnloadedException e) {
            requestLoad(ino);
            throw e;
        }
    }

    /** Stages a file like {@link #stageNow}, but sets no stage request, and does not wait for a store that is down. */
    public void stageInBackground(long ino) throws IOException, FsException {
        new StageJob(new Staging(this, CopyAccess.BACKGROUND), OfflineFile.unknown(ino)).stageAll();
    }
}
