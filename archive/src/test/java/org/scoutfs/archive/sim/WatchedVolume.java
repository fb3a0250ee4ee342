package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;

/** A volume as one process has it. Each release is checked here, whoever makes it. */
final class WatchedVolume {
    /** The checksum of a cold pack is asked for once in ten seconds. */
    private static final long CHECK_NANOS = SECONDS.toNanos(10);

    private static final Set<String> CHANGES = Set.of(
            "setRecord",
            "replaceRecord",
            "release",
            "stage",
            "punch",
            "failWaiting",
            "refuseWaiting",
            "stageAndMark",
            "replaceRecords",
            "recordCopies",
            "releaseFiles",
            "setRootMark");

    private final ProcessLife process;
    private final World world;
    private final Set<Long> failed = new HashSet<>();

    private WatchedVolume(ProcessLife process) {
        this.process = process;
        this.world = process.world;
    }

    static Volume of(ProcessLife process, Volume volume) {
        return new WatchedVolume(process).watch(Volume.class, volume, 0);
    }

    private <T> T watch(Class<T> type, T object, long ino) {
        long openedNanos = process.decidedNanos();
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("close") || name.equals("ident") || name.equals("fsid")) {
                        // the kernel closes the files of a dead process, and the others are no system calls
                        return invoke(object, method, arguments);
                    }
                    if (name.equals("hostName")) {
                        return process.machine.toString();
                    }
                    if (name.equals("pid")) {
                        // It gets into the stores, so the real one would make a seed differ between two JVMs.
                        return 1L;
                    }
                    process.beforeCall();
                    if (name.equals("tie")) {
                        process.ties.add((String) arguments[0]);
                    }
                    world.wishes.noteMoment();
                    world.require(
                            process.role != ProcessLife.Role.QUERY || !CHANGES.contains(name),
                            "a dry run calls %s",
                            name);
                    try {
                        if (object instanceof VolumeFile file && name.equals("release")) {
                            release(ino, file, arguments, openedNanos);
                            return null;
                        }
                        if (object instanceof Volume volume && name.equals("releaseFiles")) {
                            return releaseFiles(volume, (List<?>) arguments[0]);
                        }
                        if (object instanceof Volume volume && name.equals("replaceRecords")) {
                            return replaceRecords(volume, (List<?>) arguments[0]);
                        }
                        if (object instanceof Volume volume && name.equals("recordCopies")) {
                            return recordCopies(volume, (List<?>) arguments[0]);
                        }
                        world.require(
                                !name.equals("setRecord") || ino == Volume.ROOT,
                                "an attribute of inode %d is set whatever value it has",
                                ino);
                        RecordChange record = name.equals("replaceRecord") ? (RecordChange) arguments[0] : null;
                        if (record != null) {
                            checkRecord(record.name(), record.value());
                        }
                        if (object instanceof VolumeIndexes && name.equals("change")) {
                            for (Object change : (List<?>) arguments[0]) {
                                check((AttributeChange) change);
                            }
                        }
                        if (object instanceof VolumeFile && (name.equals("stage") || name.equals("punch"))) {
                            world.staged.put(ino, (Long) arguments[0]);
                        } else if (name.equals("stageAndMark")) {
                            ((List<?>) arguments[0])
                                    .stream()
                                            .map(StagedFile.class::cast)
                                            .forEach(file -> world.staged.put(file.ino(), file.version()));
                        }
                        Object result = invoke(object, method, arguments);
                        if (name.equals("stageAndMark")) {
                            checkMarks((List<?>) arguments[1], (Set<?>) result);
                        }
                        if (record != null && (Boolean) result) {
                            noteRecord(record.name(), record.value());
                        }
                        if (process.isKilled() && result instanceof AutoCloseable opened) {
                            opened.close();
                        }
                        if (object instanceof Volume && name.equals("name")) {
                            // The checks of messages need the number: a path may have changed since.
                            return result + " (inode " + arguments[0] + ")";
                        }
                        if (result instanceof CommittedChanges changes) {
                            process.opened.add(changes);
                        }
                        if (result instanceof VolumeIndexes indexes) {
                            return watch(VolumeIndexes.class, indexes, 0);
                        }
                        return result instanceof VolumeFile file
                                ? watch(VolumeFile.class, file, (Long) arguments[0])
                                : result;
                    } finally {
                        process.requireAlive();
                    }
                }));
    }

    private static @Nullable Object invoke(Object object, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(object, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private Set<Long> replaceRecords(Volume volume, List<?> changes) throws Exception {
        Set<Long> done = new HashSet<>();
        for (RecordChange change :
                changes.stream().map(RecordChange.class::cast).toList()) {
            checkRecord(change.name(), change.value());
            if (done.addAll(volume.replaceRecords(List.of(change)))) {
                noteRecord(change.name(), change.value());
                world.count(Event.RECORDED_IN_BATCH);
            }
        }
        return done;
    }

    private Set<Long> recordCopies(Volume volume, List<?> records) throws Exception {
        Set<Long> done = new HashSet<>();
        for (NewRecord record : records.stream().map(NewRecord.class::cast).toList()) {
            checkRecord(record.change().name(), record.change().value());
            for (AttributeChange mark : record.marks()) {
                check(mark);
            }
            if (done.addAll(volume.recordCopies(List.of(record)))) {
                noteRecord(record.change().name(), record.change().value());
                world.count(Event.RECORDED_IN_BATCH);
            }
        }
        return done;
    }

    private void checkMarks(List<?> marks, Set<?> staged) throws FsException {
        for (AttributeChange mark :
                marks.stream().map(AttributeChange.class::cast).toList()) {
            if (staged.contains(mark.ino())) {
                check(mark);
            }
        }
    }

    private Set<Long> releaseFiles(Volume volume, List<?> items) throws Exception {
        Set<Long> done = new HashSet<>();
        long startNanos = process.decidedNanos();
        for (FileRequest.Item item :
                items.stream().map(FileRequest.Item.class::cast).toList()) {
            try (VolumeFile file = volume.open(item.ino(), Volume.Access.READ)) {
                release(
                        item.ino(),
                        file,
                        item.version(),
                        null,
                        startNanos,
                        () -> done.addAll(volume.releaseFiles(List.of(item))));
            } catch (FsException e) {
                // The mount leaves out a file that is gone.
            }
        }
        if (!done.isEmpty()) {
            world.count(Event.RELEASED_IN_BATCH);
        }
        return done;
    }

    private void noteRecord(String attribute, String text) throws IOException {
        ArchiveRecord record = ArchiveRecord.parse(text);
        for (SimulatedStore store : world.stores) {
            if (record != null && record.store() == store.direct().id() && !(store instanceof TapeStore)) {
                world.require(
                        store.read(record) != null || store.wasDamaged(record),
                        "a file has got a record of %s, which %s lacks",
                        record.location(),
                        store);
            }
            if (record != null
                    && store instanceof TapeStore tape
                    && attribute.equals(store.direct().recordName())) {
                tape.recorded(record);
            }
        }
    }

    private void checkRecord(String attribute, String text) throws IOException {
        ArchiveRecord record = ArchiveRecord.parse(text);
        for (SimulatedStore store : world.stores) {
            if (record != null
                    && store instanceof TapeStore
                    && record.store() == store.direct().id()) {
                world.require(
                        store.read(record) != null || store.wasDamaged(record),
                        "a record names %s, which no drive has confirmed",
                        record.location());
                if (!attribute.equals(store.direct().recordName())) {
                    // The file has changed under the writer, so this copy does not count.
                    world.tape.interruptions++;
                }
            }
        }
    }

    /** A request ends only with its file's new state, or with a failure. */
    private void check(AttributeChange change) throws FsException {
        world.require(process.role != ProcessLife.Role.QUERY, "a dry run makes %s", change);
        world.batches.see(process, change);
        IndexMark mark = IndexMark.parse(change.name());
        if (change.name().equals(FailureMark.NAME) && change.value() != null) {
            failed.add(change.ino());
        } else if (mark != null && change.value() == null && !failed.contains(change.ino())) {
            if (mark.kind() == IndexMark.Kind.RELEASE) {
                world.count(Event.RELEASE_REQUEST_SERVED);
            } else if (mark.kind() == IndexMark.Kind.STAGE) {
                FileFacts file = VolumeLife.facts(process.machine, change.ino());
                world.require(
                        file == null || file.stat().offlineBlocks() == 0 || world.wishes.wasJustReleased(file.ino()),
                        "the request to stage inode %d is dropped",
                        change.ino());
                world.count(Event.STAGE_REQUEST_SERVED);
            }
        }
    }

    /** @param arguments the version, and the range if a stub stays */
    private void release(long ino, VolumeFile file, Object[] arguments, long openedNanos) throws Exception {
        long version = (Long) arguments[0];
        VolumeFile.Range range = arguments.length > 1 ? (VolumeFile.Range) arguments[1] : null;
        release(ino, file, version, range, openedNanos, () -> {
            if (range == null) {
                file.release(version);
            } else {
                file.release(version, range);
                world.count(Event.STUB_KEPT);
            }
            return true;
        });
    }

    /** @param call returns whether it has released the file */
    private void release(
            long ino,
            VolumeFile file,
            long version,
            VolumeFile.@Nullable Range range,
            long openedNanos,
            Callable<Boolean> call)
            throws Exception {
        VolumeFile.State state = file.state();
        Map<SimulatedStore, String> unsound = new LinkedHashMap<>();
        boolean cold = false;
        for (SimulatedStore store : world.stores) {

            ArchiveRecord record = ArchiveRecord.of(ino, file, store.direct());
            if (record == null || record.version() != version) {
                unsound.put(store, "has the record " + record);
            } else if (store.read(record) != null) {
                cold |= store.isCold(record.location().object());
                store.releasedBytes += store.objectBytes(record);
            } else if (state.online() > 0 && !mayBeMissed(store, record, openedNanos)) {
                unsound.put(store, "has a damaged copy " + record.location());
            }
        }
        // A version that was staged has been released before, and needs only one sound copy that still counts.
        boolean recalled = Objects.equals(world.staged.get(ino), version)
                && world.stores.stream().anyMatch(store -> !unsound.containsKey(store) && !world.lost.contains(store));
        int copies = world.stores.size() - unsound.size();
        // No release waits for a store that is on its way out, or that was added after the check.
        unsound.keySet()
                .removeIf(store -> store.heir != null
                        || world.lost.contains(store)
                        || store.addedNanos > process.decidedNanos() - Wishes.CHECK_NANOS);
        List<KnownRules.Verdict> verdicts = world.wishes.recent(ino, process.decidedNanos());
        boolean pinned = world.wishes.isPinned(ino);
        process.requireAlive();
        world.wishes.released(ino);
        if (!call.call()) {
            return;
        }
        world.say("released inode " + ino + " at version " + version);
        world.count(cold ? Event.RELEASE_OF_COLD_COPY : Event.RELEASE);
        if (recalled && !unsound.isEmpty()) {
            world.count(Event.RELEASE_BY_ONE_COPY);
        }
        world.require(
                world.minCopies == 1
                        || copies >= world.minCopies
                        || verdicts.isEmpty() && world.has(Feature.WISHES)
                        || verdicts.stream().anyMatch(rule -> rule.stores().size() == 1),
                "inode %d was released with %d copies; %s",
                ino,
                copies,
                unsound);
        world.require(!pinned, "inode %d was released although it is pinned", ino);
        world.require(
                verdicts.isEmpty()
                        || verdicts.stream()
                                .anyMatch(rule -> rule.releases()
                                        && (recalled && !rule.stores().isEmpty()
                                                || rule.stores().stream().noneMatch(unsound::containsKey))
                                        && keepsStub(rule.stub(), range, state.size())),
                "inode %d was released at version %d, %s, but its rule is %s; %s",
                ino,
                version,
                range,
                Set.copyOf(verdicts),
                unsound);
    }

    /** Only damage that came after a recent check of that copy can be missed. Staging from a bucket is a check too. */
    private boolean mayBeMissed(SimulatedStore store, ArchiveRecord record, long openedNanos) {
        // The files of a batch are checked before each is opened for its release.
        long checkedNanos = openedNanos - Wishes.CHECK_NANOS;
        return store.wasDamagedAfterStaging(record)
                || store.wasDamagedAfterCheck(
                        record, process, checkedNanos - (!store.hasChecksums() ? 0 : CHECK_NANOS));
    }

    private static boolean keepsStub(Stub stub, VolumeFile.@Nullable Range range, long size) {
        return range == null
                ? stub.equals(Stub.NONE)
                : range.from() >= stub.startBytes() && (stub.endBytes() == 0 || range.to() <= size - stub.endBytes());
    }
}
