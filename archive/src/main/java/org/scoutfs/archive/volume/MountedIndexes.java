package org.scoutfs.archive.volume;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NumberedInodes;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/** The indexes of a {@link MountedVolume}. */
final class MountedIndexes implements VolumeIndexes {
    private static final SeqEntry LAST = new SeqEntry(-1L, -1L);
    private static final int ANSWER_BYTES = 1 << 20;
    private static final int LIST_BYTES = 64 << 10;
    private static final int BATCH = 1024;

    /** Each call with changes costs a commit. This is enough for three changes to each file of a batch. */
    private static final int MAX_CHANGES = 3 * BATCH;

    private final MountedVolume volume;
    private final IoctlFile root;

    MountedIndexes(MountedVolume volume, IoctlFile root) {
        this.volume = volume;
        this.root = root;
    }

    @Override
    public List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException {
        return root.walkInodes(ArchiveQueries.INDEX_META_SEQ, first, LAST, limit);
    }

    @Override
    public List<FileFacts> facts(List<Long> inos, boolean withLinks, Failed failed) throws FsException {
        List<FileFacts> all = new ArrayList<>();
        for (int seen = 0; seen < inos.size(); ) {
            seen += addFacts(inos.subList(seen, Math.min(inos.size(), seen + BATCH)), withLinks, failed, all);
        }
        return all;
    }

    /**
     * Reads the facts of several inodes with one batch call.
     *
     * @return how many of the inodes were handled, which is at least one
     */
    private int addFacts(List<Long> inos, boolean withLinks, Failed failed, List<FileFacts> into) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            FileRequest request = new FileRequest(
                    NameText.encode(withLinks ? NumberedInodes.WITH_LINKS : ""),
                    inos.stream().map(FileRequest.Item::new).toList());
            MemorySegment out = arena.allocate(ANSWER_BYTES);
            int bytes = send(BulkOrder.FILE_FACTS, request.write(arena), out);
            ByteBuffer answer = out.asSlice(0, bytes).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
            int seen = 0;
            for (; answer.hasRemaining(); seen++) {
                int outcome = answer.getInt();
                if (outcome == Outcome.DONE) {
                    into.add(FileFacts.decode(answer));
                } else if (outcome < 0) {
                    failed.at(inos.get(seen), new FsException(Errno.of(-outcome)));
                }
            }
            if (seen == 0) {
                failed.at(inos.getFirst(), new FsException(Errno.E2BIG, "the file has too many archive attributes"));
            }
            return Math.max(1, seen);
        }
    }

    /**
     * Reads the root directory's marks with plain attribute calls. Agents poll this, and the call that handles many
     * inodes at once needs a 1 MiB buffer for its answer.
     */
    Map<String, String> rootMarks(String prefix) throws FsException {
        Map<String, String> marks = new TreeMap<>();
        try (IoctlFile directory = volume.openToRead(Volume.ROOT)) {
            for (byte[] hidden : directory
                    .listHidden(new ArchiveQueries.XattrPosition(0, 0), LIST_BYTES)
                    .names()) {
                String name = NameText.decode(hidden);
                String value = name.startsWith(prefix) ? FileCalls.getXattr(directory, name) : null;
                if (value != null) {
                    marks.put(name, value);
                }
            }
        }
        return marks;
    }

    @Override
    public void change(List<AttributeChange> changes, Failed failed) throws FsException {
        for (int from = 0; from < changes.size(); from += MAX_CHANGES) {
            changeBatch(changes.subList(from, Math.min(changes.size(), from + MAX_CHANGES)), failed);
        }
    }

    private void changeBatch(List<AttributeChange> changes, Failed failed) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment in = arena.allocateFrom(ValueLayout.JAVA_BYTE, AttributeChange.encode(changes));
            MemorySegment out = arena.allocate((long) changes.size() * Outcome.BYTES);
            send(BulkOrder.CHANGE_ATTRIBUTES, in, out);
            for (int i = 0; i < changes.size(); i++) {
                int outcome = Le.i32(out, (long) i * Outcome.BYTES);
                FsException why = outcome < 0 ? new FsException(Errno.of(-outcome)) : null;
                if (why != null && !Volume.isGone(why)) {
                    failed.at(changes.get(i).ino(), why);
                }
            }
        }
    }

    /** Sends a batch, and repeats it once after EIO, with which a crash of the daemon ends every running ioctl. */
    private int send(BulkOrder order, MemorySegment in, MemorySegment out) throws FsException {
        try {
            return root.bulk(order, in, out);
        } catch (FsException e) {
            if (e.errno() != Errno.EIO) {
                throw e;
            }
            return root.bulk(order, in, out);
        }
    }

    @Override
    public List<XattrIndexEntry> index(XattrIndexEntry first, XattrIndexEntry last, int limit) throws FsException {
        return root.xattrIndex(first, last, limit);
    }

    @Override
    public List<XattrTotal> totals(long a, long b, long c, int limit) throws FsException {
        return root.xattrTotals(a, b, c, limit);
    }

    @Override
    public void refresh() throws FsException {
        root.bulk(BulkOrder.REFRESH_INDEXES, MemorySegment.NULL, MemorySegment.NULL);
    }

    @Override
    public List<FileCalls.Entry> entries(long directory, long offset) throws FsException {
        try (IoctlFile open = volume.openToRead(directory)) {
            return FileCalls.entries(open, offset);
        }
    }
}
