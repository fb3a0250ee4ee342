package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveQueries.ReferringEntry;
import org.scoutfs.vfs.Vfs;

/** What an agent needs of a mount to recall many files: who waits, which files may be next, and staging in batches. */
public final class Recalls {
    /** Of {@link #offlineSiblings}. */
    public static final int MAX_SIBLINGS = 4096;

    /** {@code ino u64 @0, nanoseconds u64 @8, uid u32 @16, tid u32 @20}. */
    private static final int PROGRAM_BYTES = 24;

    public static final int READ_TIME_BYTES = 16;

    /** Behind "." and "..". */
    private static final long FIRST_NAME = 2;

    /** So many entries of a directory are read for each sibling that is asked for. */
    private static final int ENTRIES_PER_SIBLING = 8;

    private final Vfs vfs;
    private final Credentials who;
    private final NumberedInodes inodes;

    /** @throws FsException EPERM if the caller may not open files by number */
    public Recalls(Vfs vfs, Credentials who) throws FsException {
        this.inodes = new NumberedInodes(vfs, who);
        this.vfs = vfs;
        this.who = who;
    }

    /** Stages files, and changes the marks of those that it has staged. Returns the outcome for each file. */
    public int[] stage(List<StagedFile> files, List<AttributeChange> marks) throws FsException {
        Map<Long, List<AttributeChange>> byFile = marks.stream().collect(Collectors.groupingBy(AttributeChange::ino));
        int[] outcomes = new int[files.size()];
        for (int i = 0; i < outcomes.length; i++) {
            Batch.stopIfKilled();
            outcomes[i] = stage(files.get(i), byFile.getOrDefault(files.get(i).ino(), List.of()));
        }
        return outcomes;
    }

    /**
     * Stages a file if it is wholly offline at the version of the contents.
     *
     * @return {@link Outcome#DONE}, {@link Outcome#DIFFERENT} if it is not or some of it still is offline, or a negated
     *     errno
     */
    private int stage(StagedFile file, List<AttributeChange> marks) {
        try {
            return inodes.with(file.ino(), found -> {
                if (!Modes.isRegular(found.mode())
                        || !file.fits(found.dataVersion(), found.size(), found.onlineBlocks(), found.offlineBlocks())) {
                    return Outcome.DIFFERENT;
                }
                write(file);
                if (vfs.getattr(file.ino()).offlineBlocks() != 0) {
                    return Outcome.DIFFERENT;
                }
                inodes.tryMarks(marks);
                return Outcome.DONE;
            });
        } catch (FsException e) {
            return -e.errno().number();
        }
    }

    private void write(StagedFile file) throws FsException {
        OpenFile open = vfs.open(who, file.ino(), Modes.O_RDWR);
        try {
            int length = (int) file.contents().byteSize();
            vfs.archiveFiles().stage(open, file.version(), 0, length, ArchiveFiles.StageSource.of(file.contents()));
        } finally {
            vfs.release(open);
        }
    }

    /** Writes {@code ino u64, Unix time u64} of the files that programs have read, and returns the bytes. */
    int writeReadTimes(MemorySegment out) throws FsException {
        int used = 0;
        for (Map.Entry<Long, Long> file : vfs.archiveFiles().readTimes().entrySet()) {
            if (used + READ_TIME_BYTES > out.byteSize()) {
                break;
            }
            Le.put64(out, used, file.getKey());
            Le.put64(out, used + Long.BYTES, file.getValue());
            used += READ_TIME_BYTES;
        }
        return used;
    }

    /** Reads the answer to {@link BulkOrder#READ_TIMES}: Unix times by inode number. */
    public static Map<Long, Long> readTimes(MemorySegment answer) {
        Map<Long, Long> times = new HashMap<>();
        for (long at = 0; at + READ_TIME_BYTES <= answer.byteSize(); at += READ_TIME_BYTES) {
            times.put(Le.u64(answer, at), Le.u64(answer, at + Long.BYTES));
        }
        return times;
    }

    /** @return bytes of the answer, an {@link Outcome} for each */
    int stageAndMark(MemorySegment in, MemorySegment out) throws FsException {
        long bytes = in.byteSize() < Long.BYTES ? -1 : Le.u64(in, 0);
        if (bytes < 0 || bytes > in.byteSize() - Long.BYTES) {
            throw new FsException(Errno.EINVAL, "a list of marks is cut off");
        }
        List<AttributeChange> marks = AttributeChange.decode(in.asSlice(Long.BYTES, bytes));
        List<StagedFile> files = StagedFile.read(in.asSlice(Long.BYTES + bytes));
        if ((long) files.size() * Outcome.BYTES > out.byteSize()) {
            throw new FsException(Errno.EINVAL);
        }
        int used = 0;
        for (int outcome : stage(files, marks)) {
            Le.put32(out, used, outcome);
            used += Outcome.BYTES;
        }
        return used;
    }

    /** Answers as far as there is room. @return bytes of the answer */
    int waitingPrograms(MemorySegment in, MemorySegment out) throws FsException {
        int used = 0;
        for (FileRequest.Item item : FileRequest.read(in).files()) {
            for (WaitingProgram program : vfs.archiveFiles().waitingPrograms(item.ino())) {
                if (used + PROGRAM_BYTES > out.byteSize()) {
                    return used;
                }
                Le.put64(out, used, program.ino());
                Le.put64(out, used + 8, program.nanos());
                Le.put32(out, used + 16, program.uid());
                Le.put32(out, used + 20, program.tid());
                used += PROGRAM_BYTES;
            }
        }
        return used;
    }

    /** The answer to {@link BulkOrder#WAITING_PROGRAMS}. */
    public static List<WaitingProgram> readPrograms(MemorySegment answer) {
        List<WaitingProgram> programs = new ArrayList<>();
        for (long at = 0; at < answer.byteSize(); at += PROGRAM_BYTES) {
            programs.add(new WaitingProgram(
                    Le.u64(answer, at), Le.i32(answer, at + 16), Le.i32(answer, at + 20), Le.u64(answer, at + 8)));
        }
        return programs;
    }

    /**
     * Wholly offline files in the directory of a file: those that a listing has behind it, then those before it. An
     * agent cannot list the directory through the kernel, where a program that waits for this file may hold its lock.
     */
    public List<Long> offlineSiblings(long ino, int limit) throws FsException {
        List<ReferringEntry> links = vfs.archiveQueries().referringEntries(who, ino, 0, 0, 1);
        if (links.isEmpty()) {
            return List.of();
        }
        ReferringEntry link = links.getFirst();
        Siblings siblings = new Siblings(Math.clamp(limit, 0, MAX_SIBLINGS));
        return inodes.with(link.dirIno(), directory -> {
            OpenFile open = vfs.open(who, directory.ino(), Modes.O_NOATIME);
            try {
                vfs.readdir(open, link.dirPos() + 1, true, siblings);
                siblings.lastOffset = link.dirPos();
                vfs.readdir(open, FIRST_NAME, true, siblings);
                return siblings.found;
            } finally {
                vfs.release(open);
            }
        });
    }

    /** For each inode that is asked for, as many as there is room for. @return bytes of the answer, u64 each */
    int offlineSiblings(MemorySegment in, MemorySegment out) throws FsException {
        int used = 0;
        for (FileRequest.Item item : FileRequest.read(in).files()) {
            Batch.stopIfKilled();
            for (long sibling : offlineSiblings(item.ino(), (int) ((out.byteSize() - used) / Long.BYTES))) {
                Le.put64(out, used, sibling);
                used += Long.BYTES;
            }
        }
        return used;
    }

    private final class Siblings implements DirectoryVisitor {
        final List<Long> found = new ArrayList<>();
        final int limit;
        long lastOffset = Long.MAX_VALUE;
        int entries;

        Siblings(int limit) {
            this.limit = limit;
        }

        @Override
        public boolean entry(byte[] name, long ino, int mode, long nextOffset, @Nullable Attributes file) {
            if (found.size() == limit || nextOffset > lastOffset || entries++ >= ENTRIES_PER_SIBLING * limit) {
                return false;
            }
            if (file != null) {
                vfs.forget(ino, 1);
                if (Modes.isRegular(mode)
                        && StagedFile.isWhollyOffline(file.size(), file.onlineBlocks(), file.offlineBlocks())) {
                    found.add(ino);
                }
            }
            return true;
        }
    }
}
