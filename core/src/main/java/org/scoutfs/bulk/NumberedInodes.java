package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/** Reads the {@link FileFacts} of inodes by their numbers, and changes their attributes. For agents. */
public final class NumberedInodes {
    /** As the attribute of a {@link FileRequest}: facts come with their links. */
    public static final String WITH_LINKS = "links";

    private static final byte[] ITSELF = {'.'};

    private final Vfs vfs;
    private final Credentials who;

    /** What is done with an inode while it is in use. */
    @FunctionalInterface
    public interface Step<T> {
        T with(Attributes inode) throws FsException;
    }

    /** @throws FsException EPERM if the caller may not open files by number */
    public NumberedInodes(Vfs vfs, Credentials who) throws FsException {
        if (!who.capable(Capability.DAC_READ_SEARCH)) {
            throw new FsException(Errno.EPERM);
        }
        this.vfs = vfs;
        this.who = who;
    }

    /** @throws FsException ESTALE or ENOENT if it has no name */
    public <T> T with(long ino, Step<T> step) throws FsException {
        Attributes found = vfs.lookup(who, ino, ITSELF);
        try {
            if (found.nlink() == 0) {
                throw new FsException(Errno.ESTALE);
            }
            return step.with(found);
        } finally {
            vfs.forget(ino, 1);
        }
    }

    /** Null if it has no name. */
    public @Nullable FileFacts facts(long ino, boolean withLinks) throws FsException {
        try {
            return with(ino, found -> FileFacts.of(vfs, found, withLinks));
        } catch (FsException e) {
            if (e.errno() == Errno.ESTALE || e.errno() == Errno.ENOENT) {
                return null;
            }
            throw e;
        }
    }

    public void change(AttributeChange change) throws FsException {
        with(change.ino(), found -> {
            change.apply(vfs, who);
            return found;
        });
    }

    /**
     * Answers as far as there is room: for each inode an {@link Outcome}, and after {@link Outcome#DONE} its facts.
     *
     * @return bytes of the answer
     */
    int facts(MemorySegment in, MemorySegment out) throws FsException {
        FileRequest request = FileRequest.read(in);
        boolean withLinks = NameText.decode(request.attribute()).equals(WITH_LINKS);
        int used = 0;
        for (FileRequest.Item item : request.files()) {
            Batch.stopIfKilled();
            byte[] bytes = new byte[0];
            int outcome;
            try {
                FileFacts facts = facts(item.ino(), withLinks);
                bytes = facts == null ? bytes : facts.encode();
                outcome = facts == null ? Outcome.MISSING : Outcome.DONE;
            } catch (FsException e) {
                outcome = -e.errno().number();
            }
            if (used + Outcome.BYTES + bytes.length > out.byteSize()) {
                break;
            }
            Le.put32(out, used, outcome);
            Le.putBytes(out, used + Outcome.BYTES, bytes);
            used += Outcome.BYTES + bytes.length;
        }
        return used;
    }

    /** Makes changes in their order. @return bytes of the answer, an {@link Outcome} for each */
    int change(MemorySegment in, MemorySegment out) throws FsException {
        return applyAll(AttributeChange.decode(in), out, change -> {
            change(change);
            return true;
        });
    }

    /** Makes changes in their order, and returns the length of the answer: an {@link Outcome} for each. */
    int replace(MemorySegment in, MemorySegment out) throws FsException {
        return applyAll(RecordChange.decode(in), out, change -> with(change.ino(), _ -> change.apply(vfs, who)));
    }

    /** Sets records with their marks, and returns the length of the answer: an {@link Outcome} for each. */
    int record(MemorySegment in, MemorySegment out) throws FsException {
        return applyAll(NewRecord.decode(in), out, this::record);
    }

    /** Sets a record and then its marks. Returns false if the file is not as the caller expects. */
    public boolean record(NewRecord record) throws FsException {
        return with(record.ino(), _ -> {
            if (record.onlyIfBare()
                    && !vfs.archiveQueries()
                            .attributes(record.ino(), FileFacts::isIncluded)
                            .isEmpty()) {
                return false;
            }
            if (!record.change().apply(vfs, who)) {
                return false;
            }
            tryMarks(record.marks());
            return true;
        });
    }

    /** Changes the marks of an inode that is in use, up to the first that fails. */
    void tryMarks(List<AttributeChange> marks) {
        try {
            for (AttributeChange mark : marks) {
                mark.apply(vfs, who);
            }
        } catch (FsException e) {
            // The agent finds the file again in an index. It then corrects the marks, or reports why it cannot.
        }
    }

    @FunctionalInterface
    private interface Applier<C> {
        boolean apply(C change) throws FsException;
    }

    private static <C> int applyAll(List<C> changes, MemorySegment out, Applier<C> applier) throws FsException {
        if ((long) changes.size() * Outcome.BYTES > out.byteSize()) {
            throw new FsException(Errno.EINVAL);
        }
        int used = 0;
        for (C change : changes) {
            Batch.stopIfKilled();
            int outcome;
            try {
                outcome = applier.apply(change) ? Outcome.DONE : Outcome.DIFFERENT;
            } catch (FsException e) {
                outcome = -e.errno().number();
            }
            Le.put32(out, used, outcome);
            used += Outcome.BYTES;
        }
        return used;
    }

    /** Commits, and lets the next reader of totals and indexes see that. @return 0, the bytes of the answer */
    public int refreshIndexes() throws FsException {
        vfs.fsync(Vfs.ROOT_INO);
        vfs.archiveQueries().refreshIndexes();
        return 0;
    }
}
