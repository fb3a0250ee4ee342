package org.scoutfs.archive.volume;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.NumberedInodes;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.bulk.Recalls;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.common.mounts.VolumeUsage;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fs.ReadTimes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * What a mounted and an embedded volume share: above all the calls for many files, which both send as a
 * {@link BulkOrder}. A call that throws nothing leaves all files out if it fails, and the calls for single files then
 * report why. Thread-safe.
 */
public abstract class BatchedVolume implements Volume, VolumeIndexes {
    static final SeqEntry LAST = new SeqEntry(-1L, -1L);
    static final int GROUP = 1024;

    private static final long ALL_OPS = 7;

    /** The least room that the daemon accepts for an answer of unknown length. */
    static final int ANSWER_BYTES = 1 << 20;

    private static final int BATCH = 1024;

    /** Each call with changes costs a commit. This is enough for three changes to each file of a batch. */
    private static final int MAX_CHANGES = 3 * BATCH;

    /**
     * The base size of the answer that lists waiting programs: room for a thousand. Each file adds room for four more.
     */
    private static final int PROGRAMS_BYTES = 24_000;

    private static final int PROGRAMS_BYTES_PER_FILE = 96;

    private final Orders orders;
    private final int factsBytes;

    /** Runs the orders of a mount in its root directory. */
    @FunctionalInterface
    interface Orders {
        /** Returns the length of the answer. */
        int run(BulkOrder order, MemorySegment request, MemorySegment answer) throws FsException;
    }

    /** @param factsBytes the room that is first offered for the facts of each file */
    BatchedVolume(Orders orders, int factsBytes) {
        this.orders = orders;
        this.factsBytes = factsBytes;
    }

    /** Ends the waits of some kinds of operation for a range of a file with an error, and returns their number. */
    abstract int dataWaitErr(long ino, long offset, long count, long ops, int error) throws FsException;

    /** Returns the path of an inode's first link, from the root. */
    abstract byte[] path(long ino) throws FsException;

    abstract VolumeUsage usage() throws FsException;

    static Set<String> idents(Roster roster) {
        return roster.clients().keySet().stream()
                .map(rid -> Mount.ident(roster.fsid(), rid))
                .collect(Collectors.toSet());
    }

    @Override
    public void setRootMark(String name, @Nullable String value) throws FsException {
        indexes().change(List.of(new AttributeChange(ROOT, name, value)), VolumeIndexes.Failed.THROW);
    }

    @Override
    public int failWaiting(long ino, long offset, long count) throws FsException {
        return endWaits(ino, offset, count, ALL_OPS, Errno.EIO);
    }

    @Override
    public int refuseWaiting(long ino) throws FsException {
        return endWaits(ino, 0, VolumeFile.EVERYTHING, ALL_OPS, Errno.ENODATA);
    }

    @Override
    public int failWaitingWrites(long ino) throws FsException {
        return endWaits(ino, 0, VolumeFile.EVERYTHING, ALL_OPS & ~ArchiveFiles.WAIT_READ, Errno.ENOSPC);
    }

    private int endWaits(long ino, long offset, long count, long ops, Errno errno) throws FsException {
        try {
            return dataWaitErr(ino, offset, count, ops, -errno.number());
        } catch (FsException e) {
            if (e.errno() == Errno.ESTALE) {
                // This mount is not using the inode, so no program waits for it.
                return 0;
            }
            throw e;
        }
    }

    @Override
    public Space space() throws FsException {
        VolumeUsage usage = usage();
        return new Space(usage.totalData() * VolumeFile.BLOCK, usage.freeData() * VolumeFile.BLOCK);
    }

    @Override
    public String name(long ino) {
        try {
            return "/" + ShownText.of(NameText.decode(path(ino)));
        } catch (FsException e) {
            return "inode " + Long.toUnsignedString(ino);
        }
    }

    @Override
    public List<FileFacts> facts(List<Long> inos, boolean withLinks, Failed failed) throws FsException {
        List<FileFacts> all = new ArrayList<>();
        int room = (int) Math.min(ANSWER_BYTES, (long) inos.size() * factsBytes);
        for (int seen = 0; seen < inos.size(); ) {
            int first = seen;
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment request = request(
                        withLinks ? NumberedInodes.WITH_LINKS : "",
                        inos.subList(seen, Math.min(inos.size(), seen + BATCH)),
                        arena);
                MemorySegment out = arena.allocate(room);
                ByteBuffer answer = out.asSlice(0, sendTwice(BulkOrder.FILE_FACTS, request, out))
                        .asByteBuffer()
                        .order(ByteOrder.LITTLE_ENDIAN);
                for (; answer.hasRemaining(); seen++) {
                    int outcome = answer.getInt();
                    if (outcome == Outcome.DONE) {
                        all.add(FileFacts.decode(answer));
                    } else if (outcome < 0) {
                        failed.at(inos.get(seen), new FsException(Errno.of(-outcome)));
                    }
                }
            }
            if (seen == first && room == ANSWER_BYTES) {
                failed.at(inos.get(seen++), new FsException(Errno.E2BIG, "the file has too many archive attributes"));
            }
            room = ANSWER_BYTES;
        }
        return all;
    }

    @Override
    public void change(List<AttributeChange> changes, Failed failed) throws FsException {
        for (int from = 0; from < changes.size(); from += MAX_CHANGES) {
            List<AttributeChange> batch = changes.subList(from, Math.min(changes.size(), from + MAX_CHANGES));
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment out = arena.allocate((long) batch.size() * Outcome.BYTES);
                sendTwice(BulkOrder.CHANGE_ATTRIBUTES, bytes(AttributeChange.encode(batch), arena), out);
                for (int i = 0; i < batch.size(); i++) {
                    int outcome = Le.i32(out, (long) i * Outcome.BYTES);
                    FsException why = outcome < 0 ? new FsException(Errno.of(-outcome)) : null;
                    if (why != null && !Volume.isGone(why)) {
                        failed.at(batch.get(i).ino(), why);
                    }
                }
            }
        }
    }

    @Override
    public void refresh() throws FsException {
        orders.run(BulkOrder.REFRESH_INDEXES, MemorySegment.NULL, MemorySegment.NULL);
    }

    @Override
    public List<SmallFile> readSmall(List<Long> inos, String record) {
        List<SmallFile> small = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate(ANSWER_BYTES);
            int seen = 0;
            while (seen < inos.size()
                    && trySend(BulkOrder.READ_FILES, request(record, inos.subList(seen, inos.size()), arena), answer)
                            > 0) {
                SmallFile.Answer some = SmallFile.Answer.read(answer);
                small.addAll(some.small());
                seen += Math.max(1, some.seen());
            }
        }
        return small;
    }

    /** Replaces one record, for {@link VolumeFile#replaceRecord}. */
    boolean replaceRecord(RecordChange change) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate(Outcome.BYTES);
            orders.run(BulkOrder.REPLACE_RECORDS, bytes(RecordChange.encode(List.of(change)), arena), answer);
            int outcome = Le.i32(answer, 0);
            if (outcome < 0) {
                throw new FsException(Errno.of(-outcome));
            }
            return outcome == Outcome.DONE;
        }
    }

    @Override
    public Set<Long> replaceRecords(List<RecordChange> changes) {
        return changeFiles(
                BulkOrder.REPLACE_RECORDS,
                changes,
                RecordChange::ino,
                arena -> bytes(RecordChange.encode(changes), arena));
    }

    @Override
    public Set<Long> recordCopies(List<NewRecord> records) {
        return changeFiles(
                BulkOrder.RECORD_COPIES, records, NewRecord::ino, arena -> bytes(NewRecord.encode(records), arena));
    }

    @Override
    public Set<Long> releaseFiles(List<FileRequest.Item> files) {
        return changeFiles(
                BulkOrder.RELEASE_FILES, files, FileRequest.Item::ino, new FileRequest(new byte[0], files)::write);
    }

    @Override
    public Set<Long> stageAndMark(List<StagedFile> files, List<AttributeChange> marks) {
        return changeFiles(
                BulkOrder.STAGE_AND_MARK, files, StagedFile::ino, arena -> StagedFile.write(files, marks, arena));
    }

    /** Sends a call that answers with an {@link Outcome} for each file, and returns the files that it has changed. */
    private <T> Set<Long> changeFiles(
            BulkOrder order, List<T> files, Function<T, Long> ino, Function<Arena, MemorySegment> request) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment outcomes = arena.allocate((long) files.size() * Outcome.BYTES);
            int bytes = files.isEmpty() ? 0 : trySend(order, request.apply(arena), outcomes);
            return IntStream.range(0, bytes / Outcome.BYTES)
                    .filter(i -> Le.i32(outcomes, (long) i * Outcome.BYTES) == Outcome.DONE)
                    .mapToObj(i -> ino.apply(files.get(i)))
                    .collect(Collectors.toSet());
        }
    }

    @Override
    public List<WaitingProgram> waitingPrograms(List<Long> inos) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate(PROGRAMS_BYTES + (long) inos.size() * PROGRAMS_BYTES_PER_FILE);
            int bytes = orders.run(BulkOrder.WAITING_PROGRAMS, request("", inos, arena), answer);
            return Recalls.readPrograms(answer.asSlice(0, bytes));
        }
    }

    @Override
    public List<Long> offlineSiblings(long ino, int limit) {
        List<Long> siblings = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate((long) limit * Long.BYTES);
            int bytes = trySend(BulkOrder.OFFLINE_SIBLINGS, request("", List.of(ino), arena), answer);
            for (int at = 0; at < bytes; at += Long.BYTES) {
                siblings.add(Le.u64(answer, at));
            }
        }
        return siblings;
    }

    @Override
    public Map<Long, Long> readTimes() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment answer = arena.allocate((long) ReadTimes.MAX_FILES * Recalls.READ_TIME_BYTES);
            int bytes = trySend(BulkOrder.READ_TIMES, MemorySegment.NULL, answer);
            return Recalls.readTimes(answer.asSlice(0, bytes));
        }
    }

    private static MemorySegment request(String attribute, List<Long> inos, Arena arena) {
        return new FileRequest(
                        NameText.encode(attribute),
                        inos.stream().map(FileRequest.Item::new).toList())
                .write(arena);
    }

    private static MemorySegment bytes(byte[] request, Arena arena) {
        return arena.allocateFrom(ValueLayout.JAVA_BYTE, request);
    }

    /** Sends a batch call, and returns the length of the answer; 0 if the call has failed. */
    private int trySend(BulkOrder order, MemorySegment request, MemorySegment answer) {
        try {
            return orders.run(order, request, answer);
        } catch (FsException e) {
            return 0;
        }
    }

    /** Sends a batch, and repeats it once after EIO, with which a crash of the daemon ends every running ioctl. */
    private int sendTwice(BulkOrder order, MemorySegment in, MemorySegment out) throws FsException {
        try {
            return orders.run(order, in, out);
        } catch (FsException e) {
            if (e.errno() != Errno.EIO) {
                throw e;
            }
            return orders.run(order, in, out);
        }
    }
}
