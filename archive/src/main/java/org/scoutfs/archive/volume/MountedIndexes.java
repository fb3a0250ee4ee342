package org.scoutfs.archive.volume;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.NumberedInodes;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.StatMore;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.format.QuotaOwner;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/**
 * The indexes of a {@link MountedVolume}. It handles many inodes with one call if the mount supports that, and
 * otherwise one inode at a time.
 */
final class MountedIndexes implements VolumeIndexes {
    private static final SeqEntry LAST = new SeqEntry(-1L, -1L);
    private static final int ANSWER_BYTES = 1 << 20;
    private static final int LIST_BYTES = 64 << 10;
    private static final int BATCH = 1024;

    /** Each call with changes costs a commit. This is enough for three changes to each file of a batch. */
    private static final int MAX_CHANGES = 3 * BATCH;

    private final MountedVolume volume;
    private final IoctlFile root;
    private final FileBatches batches;

    MountedIndexes(MountedVolume volume, IoctlFile root, FileBatches batches) {
        this.volume = volume;
        this.root = root;
        this.batches = batches;
    }

    @Override
    public List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException {
        return root.walkInodes(ArchiveQueries.INDEX_META_SEQ, first, LAST, limit);
    }

    @Override
    public List<FileFacts> facts(List<Long> inos, boolean withLinks, Failed failed) throws FsException {
        List<FileFacts> all = new ArrayList<>();
        int seen = 0;
        while (seen < inos.size()) {
            int more = factsTogether(inos.subList(seen, Math.min(inos.size(), seen + BATCH)), withLinks, failed, all);
            if (more == 0) {
                long ino = inos.get(seen);
                attempt(ino, failed, () -> all.add(facts(ino, withLinks)));
            }
            seen += Math.max(1, more);
        }
        return all;
    }

    /**
     * Reads the facts of several inodes with one batch call.
     *
     * @return for how many of the inodes the mount has answered
     */
    private int factsTogether(List<Long> inos, boolean withLinks, Failed failed, List<FileFacts> into)
            throws FsException {
        if (!batches.supports(BulkOrder.FILE_FACTS)) {
            return 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            FileRequest request = new FileRequest(
                    NameText.encode(withLinks ? NumberedInodes.WITH_LINKS : ""),
                    inos.stream().map(FileRequest.Item::new).toList());
            MemorySegment out = arena.allocate(ANSWER_BYTES);
            int bytes = batches.send(BulkOrder.FILE_FACTS, request.write(arena), out);
            ByteBuffer answer =
                    out.asSlice(0, Math.max(0, bytes)).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
            int seen = 0;
            for (; answer.hasRemaining(); seen++) {
                int outcome = answer.getInt();
                if (outcome == Outcome.DONE) {
                    into.add(FileFacts.decode(answer));
                } else if (outcome < 0) {
                    failed.at(inos.get(seen), new FsException(Errno.of(-outcome)));
                }
            }
            return seen;
        }
    }

    private void attempt(long ino, Failed failed, Attempt.Step step) throws FsException {
        try {
            step.run();
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                failed.at(ino, e);
            }
        }
    }

    private FileFacts facts(long ino, boolean withLinks) throws FsException {
        FileCalls.Stat stat = stat(ino);
        if (!hasAttributes(stat)) {
            return new FileFacts(stat(stat, 1, 0, 0, 0), 0, 0, stat.ctime(), Map.of(), List.of());
        }
        try (IoctlFile file = volume.openToRead(ino)) {
            StatMore more = file.statMore();
            List<FileFacts.Link> links = root.referringEntries(ino, 0, 0).stream()
                    .limit(FileFacts.MAX_LINKS)
                    .map(entry -> new FileFacts.Link(entry.dirIno(), NameText.decode(entry.name())))
                    .toList();
            long project = file.getAttrX(ArchiveFiles.ATTR_PROJECT_ID).projectId();
            List<byte[]> hidden = file.listHidden(new ArchiveQueries.XattrPosition(0, 0), LIST_BYTES)
                    .names();
            return new FileFacts(
                    stat(stat, Math.max(1, links.size()), more.onlineBlocks(), more.offlineBlocks(), project),
                    more.dataVersion(),
                    more.metaSeq(),
                    stat.ctime(),
                    FileFacts.attributes(hidden, name -> FileCalls.getXattr(file, name)),
                    withLinks ? links : List.of());
        }
    }

    /** Returns the attributes of an inode without opening it, because opening a device node may have side effects. */
    private FileCalls.Stat stat(long ino) throws FsException {
        try (IoctlFile path = ino == Volume.ROOT ? volume.openToRead(ino) : root.openInode(ino, OpenFlags.O_PATH)) {
            return FileCalls.stat(path);
        }
    }

    private static boolean hasAttributes(FileCalls.Stat stat) {
        return stat.isRegular() || Modes.isDirectory(stat.mode());
    }

    private static FileStat stat(FileCalls.Stat stat, int links, long online, long offline, long project) {
        return new FileStat(
                stat.mode(),
                stat.uid(),
                stat.gid(),
                0,
                Timespec.ZERO,
                stat.mtime(),
                links,
                stat.size(),
                stat.ino(),
                online,
                offline,
                project);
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
            List<AttributeChange> some = changes.subList(from, Math.min(changes.size(), from + MAX_CHANGES));
            if (!changeTogether(some, failed)) {
                for (AttributeChange change : some) {
                    attempt(change.ino(), failed, () -> change(change));
                }
            }
        }
    }

    private boolean changeTogether(List<AttributeChange> changes, Failed failed) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment in = arena.allocateFrom(ValueLayout.JAVA_BYTE, AttributeChange.encode(changes));
            MemorySegment out = arena.allocate((long) changes.size() * Outcome.BYTES);
            if (batches.send(BulkOrder.CHANGE_ATTRIBUTES, in, out) < 0) {
                return false;
            }
            for (int i = 0; i < changes.size(); i++) {
                int outcome = Le.i32(out, (long) i * Outcome.BYTES);
                if (outcome < 0) {
                    attempt(changes.get(i).ino(), failed, () -> {
                        throw new FsException(Errno.of(-outcome));
                    });
                }
            }
            return true;
        }
    }

    private void change(AttributeChange change) throws FsException {
        if (!hasAttributes(stat(change.ino()))) {
            if (change.name().startsWith(QuotaOwner.MARKS)) {
                throw cannotCount(change.ino());
            }
            return;
        }
        try (IoctlFile file = volume.openToRead(change.ino())) {
            if (change.value() == null) {
                FileCalls.removeXattr(file, change.name());
            } else {
                FileCalls.setXattr(file, change.name(), change.value());
            }
        }
    }

    /**
     * Returns the exception for a symbolic link or special file that cannot be counted for quotas. Such an inode cannot
     * be opened, so only batch calls reach its marks and its project.
     */
    private FsException cannotCount(long ino) {
        String what = "inode " + ino + ", a symbolic link or special file,";
        return batches.supports(BulkOrder.CHANGE_ATTRIBUTES)
                ? new FsException(Errno.EAGAIN, what + " could not be counted")
                : new FsException(
                        Errno.EOPNOTSUPP,
                        what + " cannot be counted through a mount of the kernel module or an older daemon: run"
                                + " 'scoutfs quota run' on a host that mounts the volume with this version of ScoutFS");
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
        if (batches.send(BulkOrder.REFRESH_INDEXES, MemorySegment.NULL, MemorySegment.NULL) < 0) {
            volume.sync();
            dropCache();
        }
    }

    /**
     * Drops the mount's cache of index items through the debug file that older daemons and the kernel module have
     * (spec/interfaces/control-files.md).
     */
    private void dropCache() {
        for (Path mounts : List.of(MountFacts.RUN_DEBUG, Path.of("/sys/kernel/debug/scoutfs"))) {
            try {
                Path file = mounts.resolve(volume.ident()).resolve("drop_weak_item_cache");
                Files.writeString(file, "1", StandardOpenOption.WRITE);
                return;
            } catch (IOException e) {
                // Not an error: if the debug file cannot be written, the cache expires by itself after ten seconds.
            }
        }
    }

    @Override
    public List<FileCalls.Entry> entries(long directory, long offset) throws FsException {
        try (IoctlFile open = volume.openToRead(directory)) {
            return FileCalls.entries(open, offset);
        }
    }
}
