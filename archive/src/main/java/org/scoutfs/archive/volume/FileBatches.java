package org.scoutfs.archive.volume;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.bulk.Recalls;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fs.ReadTimes;
import org.scoutfs.libc.NameText;

/**
 * Sends calls that handle many files at once. Only this project's daemons support them. On other mounts these calls
 * handle no file, and the agent does the same work with a dozen calls for each file. Thread-safe.
 */
final class FileBatches {
    private static final int ANSWER_BYTES = 1 << 20;

    /**
     * The base size of the answer that lists waiting programs: room for a thousand. Each file adds room for four more.
     */
    private static final int PROGRAMS_BYTES = 24_000;

    private static final int PROGRAMS_BYTES_PER_FILE = 96;

    private final IoctlFile mount;
    private final Set<BulkOrder> unknown = ConcurrentHashMap.newKeySet();

    /**
     * Creates the batch calls for one mount.
     *
     * @param mount an open directory of the volume
     */
    FileBatches(IoctlFile mount) {
        this.mount = mount;
    }

    /** Reads many small files at once, for {@link Volume#readSmall}. */
    List<SmallFile> read(List<Long> inos, String attribute) {
        List<SmallFile> small = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate(ANSWER_BYTES);
            int seen = 0;
            while (seen < inos.size()) {
                List<FileRequest.Item> files = inos.subList(seen, inos.size()).stream()
                        .map(FileRequest.Item::new)
                        .toList();
                if (!send(BulkOrder.READ_FILES, new FileRequest(NameText.encode(attribute), files), answer, arena)) {
                    break;
                }
                SmallFile.Answer some = SmallFile.Answer.read(answer);
                small.addAll(some.small());
                seen += Math.max(1, some.seen());
            }
        }
        return small;
    }

    /**
     * Sets an attribute, for {@link VolumeFile#setRecord}. Returns false if the caller has to set it in another way.
     */
    boolean record(String attribute, FileRequest.Item record) {
        return !change(BulkOrder.RECORD_FILES, attribute, List.of(record)).isEmpty();
    }

    /** Replaces records, and returns the {@link Outcome} of each; none if the call is unsupported or fails. */
    List<Integer> replace(List<RecordChange> changes) {
        return outcomes(BulkOrder.REPLACE_RECORDS, RecordChange.encode(changes), changes.size());
    }

    /** Sets records with their marks, and answers like {@link #replace}. */
    List<Integer> recordCopies(List<NewRecord> records) {
        return outcomes(BulkOrder.RECORD_COPIES, NewRecord.encode(records), records.size());
    }

    private List<Integer> outcomes(BulkOrder order, byte[] request, int files) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment outcomes = arena.allocate((long) files * Outcome.BYTES);
            int bytes = files == 0 ? 0 : send(order, arena.allocateFrom(ValueLayout.JAVA_BYTE, request), outcomes);
            return IntStream.range(0, bytes / Outcome.BYTES)
                    .mapToObj(i -> Le.i32(outcomes, (long) i * Outcome.BYTES))
                    .toList();
        }
    }

    /** Releases many files at once, for {@link Volume#releaseFiles}. */
    Set<Long> release(List<FileRequest.Item> files) {
        return change(BulkOrder.RELEASE_FILES, "", files);
    }

    private Set<Long> change(BulkOrder order, String attribute, List<FileRequest.Item> records) {
        Set<Long> done = new HashSet<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment outcomes = arena.allocate((long) records.size() * Outcome.BYTES);
            if (send(order, new FileRequest(NameText.encode(attribute), records), outcomes, arena)) {
                for (int i = 0; i < records.size(); i++) {
                    if (Le.i32(outcomes, (long) i * Outcome.BYTES) == Outcome.DONE) {
                        done.add(records.get(i).ino());
                    }
                }
            }
        }
        return done;
    }

    /**
     * Stages many small files at once, for {@link Volume#stageAndMark}. Returns null if the call is unsupported or
     * fails.
     */
    @Nullable
    Set<Long> stage(List<StagedFile> files, List<AttributeChange> marks) {
        BulkOrder order = marks.isEmpty() ? BulkOrder.STAGE_FILES : BulkOrder.STAGE_AND_MARK;
        if (!supports(order)) {
            return null;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment outcomes = arena.allocate((long) files.size() * Outcome.BYTES);
            MemorySegment request =
                    marks.isEmpty() ? StagedFile.write(files, arena) : StagedFile.write(files, marks, arena);
            if (send(order, request, outcomes) < 0) {
                return null;
            }
            Set<Long> done = new HashSet<>();
            for (int i = 0; i < files.size(); i++) {
                if (Le.i32(outcomes, (long) i * Outcome.BYTES) == Outcome.DONE) {
                    done.add(files.get(i).ino());
                }
            }
            return done;
        }
    }

    /**
     * Lists the programs that wait for these files, for {@link Volume#waitingPrograms}. Returns null if the call is
     * unsupported or fails.
     */
    @Nullable
    List<WaitingProgram> waitingPrograms(List<Long> inos) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate(PROGRAMS_BYTES + (long) inos.size() * PROGRAMS_BYTES_PER_FILE);
            int bytes = send(BulkOrder.WAITING_PROGRAMS, numbers(inos, arena), answer);
            return bytes < 0 ? null : Recalls.readPrograms(answer.asSlice(0, bytes));
        }
    }

    /** Lists offline files in the directory of a file, for {@link Volume#offlineSiblings}. */
    List<Long> offlineSiblings(long ino, int limit) {
        List<Long> siblings = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate((long) limit * Long.BYTES);
            int bytes = send(BulkOrder.OFFLINE_SIBLINGS, numbers(List.of(ino), arena), answer);
            for (int at = 0; at < bytes; at += Long.BYTES) {
                siblings.add(Le.u64(answer, at));
            }
        }
        return siblings;
    }

    /** Returns when programs last read files, for {@link Volume#readTimes}. */
    Map<Long, Long> readTimes() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate((long) ReadTimes.MAX_FILES * Recalls.READ_TIME_BYTES);
            int bytes = send(BulkOrder.READ_TIMES, MemorySegment.NULL, answer);
            return Recalls.readTimes(answer.asSlice(0, Math.max(0, bytes)));
        }
    }

    /** Syncs the mount, for {@link Volume#sync}. Returns false if the caller has to sync in another way. */
    boolean sync() throws FsException {
        try {
            return supports(BulkOrder.SYNC) && mount.bulk(BulkOrder.SYNC, MemorySegment.NULL, MemorySegment.NULL) == 0;
        } catch (FsException e) {
            if (IoctlFile.UNKNOWN.contains(e.errno())) {
                unknown.add(BulkOrder.SYNC);
            } else if (e.errno() == Errno.EIO) {
                // Throw instead of letting the caller sync in another way: lost writes are reported only once, so a
                // second sync would hide this error.
                throw e;
            }
            return false;
        }
    }

    private static MemorySegment numbers(List<Long> inos, Arena arena) {
        return new FileRequest(
                        new byte[0], inos.stream().map(FileRequest.Item::new).toList())
                .write(arena);
    }

    /**
     * Sends a batch call.
     *
     * @return false if it failed; the calls for single files then report why
     */
    private boolean send(BulkOrder order, FileRequest request, MemorySegment answer, Arena arena) {
        return send(order, request.write(arena), answer) >= 0;
    }

    /** Whether the mount may support a kind of batch call. False once it has rejected that kind as unknown. */
    boolean supports(BulkOrder order) {
        return !unknown.contains(order);
    }

    /**
     * Sends a batch call.
     *
     * @return the length of the answer; -1 if the call is unsupported or failed
     */
    int send(BulkOrder order, MemorySegment request, MemorySegment answer) {
        if (!supports(order)) {
            return -1;
        }
        try {
            return mount.bulk(order, request, answer);
        } catch (FsException e) {
            if (IoctlFile.UNKNOWN.contains(e.errno())) {
                unknown.add(order);
            }
            return -1;
        }
    }
}
