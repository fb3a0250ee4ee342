package org.scoutfs.archive.volume;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
 * Sends calls that handle many files at once. A call that throws nothing leaves all files out if it fails, and the
 * calls for single files then report why. Thread-safe.
 */
final class FileBatches {
    private static final int ANSWER_BYTES = 1 << 20;

    /**
     * The base size of the answer that lists waiting programs: room for a thousand. Each file adds room for four more.
     */
    private static final int PROGRAMS_BYTES = 24_000;

    private static final int PROGRAMS_BYTES_PER_FILE = 96;

    private final IoctlFile mount;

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
                MemorySegment request = new FileRequest(NameText.encode(attribute), files).write(arena);
                if (send(BulkOrder.READ_FILES, request, answer) == 0) {
                    break;
                }
                SmallFile.Answer some = SmallFile.Answer.read(answer);
                small.addAll(some.small());
                seen += Math.max(1, some.seen());
            }
        }
        return small;
    }

    /** Replaces one record, for {@link VolumeFile#replaceRecord}. */
    boolean replace(RecordChange change) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate(Outcome.BYTES);
            mount.bulk(BulkOrder.REPLACE_RECORDS, bytes(RecordChange.encode(List.of(change)), arena), answer);
            int outcome = Le.i32(answer, 0);
            if (outcome < 0) {
                throw new FsException(Errno.of(-outcome));
            }
            return outcome == Outcome.DONE;
        }
    }

    Set<Long> replace(List<RecordChange> changes) {
        return change(
                BulkOrder.REPLACE_RECORDS,
                changes,
                RecordChange::ino,
                arena -> bytes(RecordChange.encode(changes), arena));
    }

    Set<Long> recordCopies(List<NewRecord> records) {
        return change(
                BulkOrder.RECORD_COPIES, records, NewRecord::ino, arena -> bytes(NewRecord.encode(records), arena));
    }

    Set<Long> release(List<FileRequest.Item> files) {
        return change(
                BulkOrder.RELEASE_FILES, files, FileRequest.Item::ino, new FileRequest(new byte[0], files)::write);
    }

    Set<Long> stage(List<StagedFile> files, List<AttributeChange> marks) {
        return change(BulkOrder.STAGE_AND_MARK, files, StagedFile::ino, arena -> StagedFile.write(files, marks, arena));
    }

    /** Sends a call that answers with an {@link Outcome} for each file, and returns the files that it has changed. */
    private <T> Set<Long> change(
            BulkOrder order, List<T> files, Function<T, Long> ino, Function<Arena, MemorySegment> request) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment outcomes = arena.allocate((long) files.size() * Outcome.BYTES);
            int bytes = files.isEmpty() ? 0 : send(order, request.apply(arena), outcomes);
            return IntStream.range(0, bytes / Outcome.BYTES)
                    .filter(i -> Le.i32(outcomes, (long) i * Outcome.BYTES) == Outcome.DONE)
                    .mapToObj(i -> ino.apply(files.get(i)))
                    .collect(Collectors.toSet());
        }
    }

    List<WaitingProgram> waitingPrograms(List<Long> inos) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate(PROGRAMS_BYTES + (long) inos.size() * PROGRAMS_BYTES_PER_FILE);
            int bytes = mount.bulk(BulkOrder.WAITING_PROGRAMS, numbers(inos, arena), answer);
            return Recalls.readPrograms(answer.asSlice(0, bytes));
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
            return Recalls.readTimes(answer.asSlice(0, bytes));
        }
    }

    private static MemorySegment numbers(List<Long> inos, Arena arena) {
        return new FileRequest(
                        new byte[0], inos.stream().map(FileRequest.Item::new).toList())
                .write(arena);
    }

    private static MemorySegment bytes(byte[] request, Arena arena) {
        return arena.allocateFrom(ValueLayout.JAVA_BYTE, request);
    }

    /** Sends a batch call, and returns the length of the answer; 0 if the call has failed. */
    private int send(BulkOrder order, MemorySegment request, MemorySegment answer) {
        try {
            return mount.bulk(order, request, answer);
        } catch (FsException e) {
            return 0;
        }
    }
}
