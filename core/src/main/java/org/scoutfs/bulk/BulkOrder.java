package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Credentials;
import org.scoutfs.host.CallerThread;
import org.scoutfs.vfs.Vfs;

/**
 * What a caller can order with one batch, by its number. The first two take {@link BulkEntry}s and answer with an
 * {@link Outcome} for each; the next three take the place where a walk begins ({@link #start}) or goes on and answer as
 * {@link WalkReply} says; the others say what they take.
 */
public enum BulkOrder {
    WRITE(0),
    VERIFY(1),
    /** Names and attributes. */
    SURVEY(2),
    /** Everything but the contents of large files. */
    READ(3),
    REMOVE(4),
    /** Small files by their numbers. The answer is a {@link SmallFile.Answer}. */
    READ_FILES(5),
    /** The {@link FileFacts} of the inodes of a {@link FileRequest}. */
    FILE_FACTS(7),
    /** Takes {@link AttributeChange}s. The answer is an {@link Outcome} for each. */
    CHANGE_ATTRIBUTES(8),
    /** Who waits for the inodes of a {@link FileRequest}. The answer is for {@link Recalls#readPrograms}. */
    WAITING_PROGRAMS(12),
    /** The {@link Recalls#offlineSiblings} of the inodes of a {@link FileRequest}. */
    OFFLINE_SIBLINGS(13),
    /** Commits, and makes that visible in totals and indexes. Takes and answers nothing. */
    REFRESH_INDEXES(9),
    /** Releases the files of a {@link FileRequest} at their versions. The answer is an {@link Outcome} for each. */
    RELEASE_FILES(10),
    /** Takes nothing. The answer is a {@link QuotaReport}. */
    QUOTA_REPORT(20),
    /** This one and the next walk a tree as {@link TreeAttributes} says. */
    GET_TREE_ATTRIBUTES(21),
    SET_TREE_ATTRIBUTES(22),
    /** Takes and answers nothing. It is an fsync of its directory that needs no lock of the kernel. */
    SYNC(23),
    /** Takes and answers nothing. It is a syncfs(2) that reaches the daemon on every kernel, from any open file. */
    SYNC_ALL(28),
    /** Takes nothing. The answer is for {@link Recalls#readTimes(MemorySegment)}. */
    READ_TIMES(24),

    /** Takes {@link RecordChange}s. The answer is an {@link Outcome} for each. */
    REPLACE_RECORDS(25),
    /** Takes {@link NewRecord}s. The answer is an {@link Outcome} for each. */
    RECORD_COPIES(26),
    /** Takes {@link StagedFile}s with their marks. The answer is an {@link Outcome} for each file. */
    STAGE_AND_MARK(27),
    /** The {@link FileFacts} of a user's files. It takes a {@link UserRequest}, as do the next five. */
    USER_FACTS(14),
    REQUEST_STAGE(15),
    REQUEST_RELEASE(16),
    CANCEL(17),
    PIN(18),
    UNPIN(19);

    /** Longer files are for open(2) and read(2). */
    public static final int CONTENT_BYTES = 128 << 10;

    private final int number;

    BulkOrder(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /** Null: there is none with this number. */
    public static @Nullable BulkOrder of(long number) {
        for (BulkOrder order : values()) {
            if (order.number == number) {
                return order;
            }
        }
        return null;
    }

    public boolean changes() {
        return switch (this) {
            case SET_TREE_ATTRIBUTES -> true;
            case WRITE, REMOVE -> true;
            case REPLACE_RECORDS, RECORD_COPIES, CHANGE_ATTRIBUTES -> true;
            case RELEASE_FILES, STAGE_AND_MARK -> true;
            case REQUEST_STAGE, REQUEST_RELEASE, CANCEL, PIN, UNPIN -> true;
            default -> false;
        };
    }

    /**
     * Whether the daemon commits before it answers. An agent works all the time. If its changes could be lost, each
     * crash of the daemon would end the mount.
     */
    public boolean commits() {
        return this == CHANGE_ATTRIBUTES || this == REPLACE_RECORDS || this == RECORD_COPIES;
    }

    /** Whether it takes a {@link UserRequest}. */
    public boolean isOfUsers() {
        return number >= USER_FACTS.number && number <= UNPIN.number;
    }

    /** Whether a read-only bind mount refuses it. Reading a file through one stages it too. */
    public boolean needsWritablePlace() {
        return changes() && this != REQUEST_STAGE && this != CANCEL;
    }

    /** Whether the answer is as long as there is room. */
    public boolean walks() {
        return switch (this) {
            case GET_TREE_ATTRIBUTES, SET_TREE_ATTRIBUTES -> true;
            case SURVEY, READ, REMOVE -> true;
            case USER_FACTS, REQUEST_STAGE, REQUEST_RELEASE, CANCEL, PIN, UNPIN -> true;
            case READ_FILES, FILE_FACTS -> true;
            default -> false;
        };
    }

    /**
     * Where a walk through a directory begins.
     *
     * @param name in the directory that the caller has opened; empty for that one itself
     */
    public static MemorySegment start(byte[] name) {
        WalkPlace place = new WalkPlace(List.of(new WalkPlace.Step(name, 0, false)));
        MemorySegment bytes = MemorySegment.ofArray(new byte[(int) place.bytes()]);
        place.write(bytes, 0);
        return bytes;
    }

    /** Runs a batch for a caller who has nothing mounted in the volume. */
    public int run(Vfs vfs, Credentials caller, long dir, MemorySegment in, MemorySegment out) throws FsException {
        return run(vfs, caller, CallerNames.UNCOVERED, dir, in, out);
    }

    /**
     * Runs a batch on this thread.
     *
     * @param caller whoever has opened the directory {@code dir}; everything is checked for him
     * @return how many bytes of {@code out} are the answer
     * @throws FsException if nothing of it could be begun, the caller is being killed, or what was sent is no batch:
     *     EINVAL
     */
    public int run(Vfs vfs, Credentials caller, CallerNames names, long dir, MemorySegment in, MemorySegment out)
            throws FsException {
        Credentials who = new CallerChecks(caller);
        int[] used = new int[1];
        if (changes()) {
            CallerThread.changing();
            vfs.together(() -> used[0] = run(who, names, vfs, dir, in, out));
        } else {
            used[0] = run(who, names, vfs, dir, in, out);
        }
        return used[0];
    }

    private int run(Credentials who, CallerNames names, Vfs vfs, long dir, MemorySegment in, MemorySegment out)
            throws FsException {
        return switch (this) {
            case WRITE -> new TreeWriter(vfs, who, names).run(dir, in, out) * Outcome.BYTES;
            case VERIFY -> new TreeVerifier(vfs, who, names).run(dir, in, out) * Outcome.BYTES;
            case STAGE_AND_MARK -> new Recalls(vfs, who).stageAndMark(in, out);
            case WAITING_PROGRAMS -> new Recalls(vfs, who).waitingPrograms(in, out);
            case OFFLINE_SIBLINGS -> new Recalls(vfs, who).offlineSiblings(in, out);
            case READ_TIMES -> new Recalls(vfs, who).writeReadTimes(out);
            case SYNC -> {
                vfs.fsync(dir);
                yield 0;
            }
            case SYNC_ALL -> {
                vfs.syncfs();
                yield 0;
            }
            case READ_FILES -> new NumberedFiles(vfs, who, in).read(out);
            case RELEASE_FILES -> new NumberedFiles(vfs, who, in).release(out);
            case FILE_FACTS -> new NumberedInodes(vfs, who).facts(in, out);
            case CHANGE_ATTRIBUTES -> new NumberedInodes(vfs, who).change(in, out);
            case REPLACE_RECORDS -> new NumberedInodes(vfs, who).replace(in, out);
            case RECORD_COPIES -> new NumberedInodes(vfs, who).record(in, out);
            case REFRESH_INDEXES -> new NumberedInodes(vfs, who).refreshIndexes();
            case SURVEY, READ, REMOVE -> walk(who, names, vfs, dir, in, in, out);
            case GET_TREE_ATTRIBUTES, SET_TREE_ATTRIBUTES ->
                walk(who, names, vfs, dir, in, MemorySegment.ofArray(TreeAttributes.rest(in)), out);
            case QUOTA_REPORT -> QuotaReport.of(vfs, who, dir).write(out);
            case USER_FACTS, REQUEST_STAGE, REQUEST_RELEASE, CANCEL, PIN, UNPIN ->
                UserOrders.run(this, vfs, who, names, dir, in, out);
        };
    }

    private int walk(
            Credentials who,
            CallerNames names,
            Vfs vfs,
            long dir,
            MemorySegment in,
            MemorySegment place,
            MemorySegment out)
            throws FsException {
        WalkReply[] reply = new WalkReply[1];
        try (TreeWalk walk = new TreeWalk(vfs, who, names, dir, WalkPlace.read(place), made -> {
            reply[0] = new WalkReply(out, made::placeBytes);
            return visitor(vfs, who, in, made, reply[0]);
        })) {
            walk.run();
            return reply[0].finish(walk.place());
        }
    }

    private TreeWalk.Visitor visitor(Vfs vfs, Credentials who, MemorySegment in, TreeWalk walk, WalkReply reply) {
        if (this == GET_TREE_ATTRIBUTES || this == SET_TREE_ATTRIBUTES) {
            return new TreeAttributes(vfs, who, changes(), TreeAttributes.attributes(in), reply, walk::path);
        }
        return this == REMOVE
                ? new TreeRemover(vfs, who, reply, walk::path)
                : new TreeReader(vfs, who, reply, this == READ, this == READ ? CONTENT_BYTES : 0);
    }
}
