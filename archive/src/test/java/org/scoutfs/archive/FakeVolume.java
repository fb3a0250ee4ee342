package org.scoutfs.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.device.Access;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/**
 * A volume in memory, with the rules of spec/filesystem/inode-index.md#walking-the-index and spec/filesystem/archive.md
 * that the agent relies on: versions, offline blocks that are gone when released, waits. Before each call of the agent
 * on a file the test may let something else happen to it. One thread.
 */
public final class FakeVolume implements Volume {
    public static final int BLOCK = 4096;

    /** What the agent is about to do. */
    public enum Call {
        STATE,
        READ,
        SET_RECORD,
        RELEASE,
        STAGE
    }

    /** Happens just before a call. */
    public interface Meanwhile {
        void happens(Call call, long ino) throws FsException;
    }

    /** An inode. Bytes of offline blocks are zero here: who stages something wrong is found out. */
    public static final class Inode {
        public byte[] bytes = new byte[0];
        public final BitSet offline = new BitSet();
        public long version;
        public long seq;
        public Timespec mtime = Timespec.ZERO;
        public Timespec ctime = Timespec.ZERO;

        public @Nullable String record;

        /** Those of packed stores, by name. */
        public final Map<String, String> moreRecords = new TreeMap<>();

        public @Nullable String record(String name) {
            return name.equals(ArchiveStore.RECORD) ? record : moreRecords.get(name);
        }

        void setRecord(String name, String text) {
            if (name.equals(ArchiveStore.RECORD)) {
                record = text;
            } else {
                moreRecords.put(name, text);
            }
        }

        boolean replaceRecord(RecordChange change) {
            boolean unchanged = (change.version() == RecordChange.ANY_VERSION || change.version() == version)
                    && Objects.equals(record(change.name()), change.former());
            if (unchanged) {
                setRecord(change.name(), change.value());
            }
            return unchanged;
        }

        public boolean named = true;
        public boolean executed;
        public boolean fifo;

        public int blocks() {
            return (bytes.length + BLOCK - 1) / BLOCK;
        }
    }

    public final Map<Long, Inode> inodes = new TreeMap<>();
    public final TreeSet<Waiting> waiting =
            new TreeSet<>(Comparator.comparingLong(Waiting::ino).thenComparingLong(Waiting::block));
    public final List<Long> failedBlocks = new ArrayList<>();
    public final List<Long> stagedOffsets = new ArrayList<>();
    /** What became holes when it came back. */
    public final List<VolumeFile.Range> punched = new ArrayList<>();

    @Nullable
    public Errno punchFails;

    private final AdjustableClock clock;
    private long lastSeq;

    /** Only its attributes count. */
    public final Inode root = new Inode();

    private long lastIno = 1024;

    public Meanwhile meanwhile = (call, ino) -> {};
    boolean alive = true;
    public int syncs;
    public volatile Runnable beforeSync = () -> {};

    @Nullable
    public Errno stageFails;

    /** Whether it takes many files with one call. */
    public boolean batches;

    public Space space = new Space(1L << 40, 1L << 40);

    FakeVolume(AdjustableClock clock) {
        this.clock = clock;
    }

    // ---- what users do ----

    public long create(byte[] contents) {
        long ino = ++lastIno;
        inodes.put(ino, new Inode());
        write(ino, contents);
        return ino;
    }

    public Inode inode(long ino) {
        Inode inode = inodes.get(ino);
        if (inode == null) {
            throw new IllegalStateException("no inode " + ino);
        }
        return inode;
    }

    /** Replaces the contents, as after O_TRUNC, which does not wait. */
    public void write(long ino, byte[] contents) {
        Inode inode = inode(ino);
        inode.bytes = contents.clone();
        inode.offline.clear();
        changed(ino, 1);
        inode.mtime = new Timespec(clock.seconds(), 0);
    }

    /** Growing by fallocate: the one change that does not wait for offline blocks and leaves the time alone. */
    public void grow(long ino, int size) {
        Inode inode = inode(ino);
        inode.bytes = Arrays.copyOf(inode.bytes, size);
        changed(ino, 1);
    }

    void changed(long ino, long versions) {
        Inode inode = inode(ino);
        inode.version += versions;
        inode.seq = ++lastSeq;
        inode.ctime = new Timespec(clock.seconds(), 0);
    }

    public void unlink(long ino) {
        inodes.remove(ino);
    }

    /** Whoever reads a block waits if it is offline. */
    public void somebodyReads(long ino, long block) {
        if (inode(ino).offline.get((int) block)) {
            waiting.add(new Waiting(ino, block, 1));
        }
    }

    // ---- what the agent does ----

    @Override
    public long fsid() {
        return 9;
    }

    @Override
    public long stableSeq() {
        return lastSeq;
    }

    @Override
    public long changeSeq(long ino) {
        return lastSeq;
    }

    @Override
    public long lookup(long directory, byte[] name) throws FsException {
        throw new FsException(Errno.ENOENT);
    }

    @Override
    public String ident() {
        return "f.000000.r.000000";
    }

    private void checkAlive() throws FsException {
        if (!alive) {
            throw new FsException(Errno.ENOTCONN);
        }
    }

    @Override
    public List<SeqEntry> changed(SeqEntry first, int limit) throws FsException {
        checkAlive();
        List<SeqEntry> found = new ArrayList<>();
        inodes.forEach((ino, inode) -> {
            if (inode.seq > first.seq() || inode.seq == first.seq() && ino >= first.ino()) {
                found.add(new SeqEntry(inode.seq, ino));
            }
        });
        found.sort(Comparator.comparingLong(SeqEntry::seq));
        return found.subList(0, Math.min(limit, found.size()));
    }

    @Override
    public Set<String> mounts() {
        return Set.of(ident());
    }

    @Override
    public synchronized Map<String, String> rootMarks(String prefix) {
        Map<String, String> marks = new TreeMap<>(root.moreRecords);
        marks.keySet().removeIf(name -> !name.startsWith(prefix));
        return marks;
    }

    @Override
    public synchronized void setRootMark(String name, @Nullable String value) {
        root.moreRecords.compute(name, (_, _) -> value);
    }

    @Override
    public VolumeFile open(long ino, Access access) throws FsException {
        checkAlive();
        Inode inode = ino == ROOT ? root : inodes.get(ino);
        if (inode == null || !inode.named) {
            throw new FsException(Errno.ESTALE);
        }
        return new File(ino, inode);
    }

    /** Whether something can be done with a file together with others; else only the calls for one file say why not. */
    private boolean takes(Call call, long ino) throws FsException {
        boolean fails = false;
        try {
            meanwhile.happens(call, ino);
        } catch (FsException e) {
            fails = true;
        }
        checkAlive();
        Inode inode = inodes.get(ino);
        return !fails && inode != null && inode.named;
    }

    @Override
    public List<SmallFile> readSmall(List<Long> inos, String record) throws FsException {
        List<SmallFile> small = new ArrayList<>();
        for (long ino : batches ? inos : List.<Long>of()) {
            if (takes(Call.READ, ino)) {
                Inode inode = inode(ino);
                if (inode.bytes.length > 0 && inode.offline.isEmpty()) {
                    byte[] attribute =
                            Objects.requireNonNullElse(inode.record(record), "").getBytes(UTF_8);
                    small.add(new SmallFile(
                            ino, inode.version, inode.mtime, inode.ctime, attribute, inode.bytes.clone()));
                }
            }
        }
        return small;
    }

    @Override
    public Set<Long> replaceRecords(List<RecordChange> records) throws FsException {
        Set<Long> done = new TreeSet<>();
        for (RecordChange record : batches ? records : List.<RecordChange>of()) {
            if (takes(Call.SET_RECORD, record.ino())) {
                if (inode(record.ino()).replaceRecord(record)) {
                    done.add(record.ino());
                }
            }
        }
        return done;
    }

    @Override
    public Set<Long> recordCopies(List<NewRecord> records) throws FsException {
        Set<Long> done = replaceRecords(records.stream()
                .filter(record -> !record.onlyIfBare())
                .map(NewRecord::change)
                .toList());
        for (NewRecord record : records) {
            indexes().change(done.contains(record.ino()) ? record.marks() : List.of(), (_, _) -> {});
        }
        return done;
    }

    @Override
    public Set<Long> releaseFiles(List<FileRequest.Item> files) {
        return Set.of();
    }

    @Override
    public Set<Long> stageAndMark(List<StagedFile> files, List<AttributeChange> marks) throws FsException {
        Set<Long> done = new TreeSet<>();
        for (StagedFile staged : files) {
            try (VolumeFile file = open(staged.ino(), Access.WRITE)) {
                VolumeFile.State state = file.state();
                if (staged.fits(state.version(), state.size(), state.online(), state.offline())) {
                    file.stage(staged.version(), 0, staged.contents());
                    done.add(staged.ino());
                }
            } catch (FsException e) {
                checkAlive();
            }
        }
        indexes()
                .change(marks.stream().filter(mark -> done.contains(mark.ino())).toList(), (_, _) -> {});
        return done;
    }

    @Override
    public List<Long> offlineSiblings(long ino, int limit) {
        return List.of();
    }

    @Override
    public List<WaitingProgram> waitingPrograms(List<Long> inos) {
        return inos.stream().map(ino -> new WaitingProgram(ino, 0, 0, 0)).toList();
    }

    @Override
    public List<Waiting> waiting(long afterIno, long afterBlock, int limit) throws FsException {
        checkAlive();
        return waiting.tailSet(new Waiting(afterIno, afterBlock, 0), false).stream()
                .limit(limit)
                .toList();
    }

    @Override
    public int failWaiting(long ino, long offset, long count) {
        List<Waiting> failed = waiting.stream()
                .filter(w -> w.ino() == ino && w.block() >= offset / BLOCK && w.block() < (offset + count) / BLOCK)
                .toList();
        failed.forEach(w -> failedBlocks.add(w.block()));
        waiting.removeAll(failed);
        return failed.size();
    }

    @Override
    public long[] group(long ino) {
        return inodes.keySet().stream()
                .filter(one -> one >>> 10 == ino >>> 10)
                .mapToLong(one -> one)
                .toArray();
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public String name(long ino) {
        return "inode " + ino;
    }

    @Override
    public void sync() throws FsException {
        checkAlive();
        syncs++;
        beforeSync.run();
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public void close() {}

    @Override
    public VolumeIndexes indexes() {
        return new Indexes();
    }

    /** Files have no names here, a FIFO has no facts, and there are no totals. */
    private final class Indexes implements VolumeIndexes {
        @Override
        public List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException {
            return changed(first, limit);
        }

        @Override
        public List<FileFacts> facts(List<Long> inos, boolean withLinks, Failed failed) throws FsException {
            checkAlive();
            List<FileFacts> all = new ArrayList<>();
            for (long ino : inos) {
                Inode inode = ino == ROOT ? root : inodes.get(ino);
                if (inode == null || inode.fifo) {
                    continue;
                }
                try (VolumeFile file = open(ino, Access.READ)) {
                    VolumeFile.State state = file.state();
                    Map<String, String> attributes = new TreeMap<>(inode.moreRecords);
                    attributes.compute(ArchiveStore.RECORD, (_, _) -> inode.record);
                    all.add(state.toFacts(ino, attributes));
                } catch (FsException e) {
                    checkAlive();
                    if (!Volume.isGone(e)) {
                        failed.at(ino, e);
                    }
                }
            }
            return all;
        }

        @Override
        public void change(List<AttributeChange> changes, Failed failed) throws FsException {
            checkAlive();
            for (AttributeChange change : changes) {
                Inode inode = change.ino() == ROOT ? root : inodes.get(change.ino());
                if (inode != null) {
                    inode.moreRecords.compute(change.name(), (_, _) -> change.value());
                }
            }
        }

        @Override
        public List<XattrIndexEntry> index(XattrIndexEntry first, XattrIndexEntry last, int limit) {
            Comparator<XattrIndexEntry> order = Comparator.comparingInt(XattrIndexEntry::major)
                    .thenComparing(XattrIndexEntry::minor, Long::compareUnsigned)
                    .thenComparing(XattrIndexEntry::ino, Long::compareUnsigned);
            return inodes.keySet().stream()
                    .flatMap(ino -> inode(ino).moreRecords.keySet().stream()
                            .map(IndexMark::parse)
                            .filter(Objects::nonNull)
                            .map(mark -> new XattrIndexEntry(mark.kind().major(), mark.minor(), ino)))
                    .filter(entry -> order.compare(first, entry) <= 0 && order.compare(entry, last) <= 0)
                    .sorted(order)
                    .limit(limit)
                    .toList();
        }

        @Override
        public List<XattrTotal> totals(long a, long b, long c, int limit) {
            return List.of();
        }

        @Override
        public void refresh() {}

        @Override
        public List<FileCalls.Entry> entries(long directory, long offset) {
            return List.of();
        }
    }

    private final class File implements VolumeFile {
        private final long ino;
        private final Inode inode;

        File(long ino, Inode inode) {
            this.ino = ino;
            this.inode = inode;
        }

        private void before(Call call) throws FsException {
            if (ino != ROOT) {
                meanwhile.happens(call, ino);
            }
            checkAlive();
        }

        @Override
        public State state() throws FsException {
            before(Call.STATE);
            int offline = inode.offline.cardinality();
            return new State(
                    true,
                    inode.bytes.length,
                    inode.version,
                    inode.blocks() - offline,
                    offline,
                    inode.mtime,
                    inode.ctime);
        }

        @Override
        public long size() {
            return inode.bytes.length;
        }

        @Override
        public List<MappedExtent> extents(long offset, long bytes, int limit) {
            throw new UnsupportedOperationException("this file knows its ranges without extents");
        }

        @Override
        public Owner owner() {
            return new Owner(0, 0, 0100644);
        }

        @Override
        public int read(long offset, MemorySegment to) throws FsException {
            before(Call.READ);
            if (offset >= inode.bytes.length) {
                return 0;
            }
            int from = (int) offset;
            int count = (int) Math.min(to.byteSize(), inode.bytes.length - from);
            int block = inode.offline.nextSetBit(from / BLOCK);
            if (count > 0 && block >= 0 && block <= (from + count - 1) / BLOCK) {
                throw new IllegalStateException(
                        "the agent reads offline block " + block + ": it would wait for itself");
            }
            MemorySegment.copy(inode.bytes, from, to, ValueLayout.JAVA_BYTE, 0, count);
            return count;
        }

        /** Blocks of zeros are taken for holes. */
        @Override
        public long nextData(long offset) {
            for (int at = (int) Math.min(offset, inode.bytes.length); at < inode.bytes.length; at++) {
                if (inode.bytes[at] != 0 || inode.offline.get(at / BLOCK)) {
                    return Math.max(offset, at / BLOCK * BLOCK);
                }
            }
            return -1;
        }

        @Override
        public List<Range> offline(long from, long to) {
            List<Range> found = new ArrayList<>();
            int last = (int) Math.min(Integer.MAX_VALUE, Math.ceilDiv(to, BLOCK));
            for (int block = inode.offline.nextSetBit((int) (from / BLOCK)); block >= 0 && block < last; ) {
                int end = Math.min(inode.offline.nextClearBit(block), last);
                found.add(new Range((long) block * BLOCK, Math.min(to, (long) end * BLOCK)));
                block = inode.offline.nextSetBit(end);
            }
            return found;
        }

        @Override
        public List<Range> online(long from, long to) {
            List<Range> found = new ArrayList<>();
            long at = from;
            for (Range offline : offline(from, to)) {
                found.add(new Range(at, offline.from()));
                at = offline.to();
            }
            found.add(new Range(at, to));
            return found.stream().filter(range -> range.from() < range.to()).toList();
        }

        @Override
        public @Nullable String record(String name) {
            return inode.record(name);
        }

        @Override
        public void setRecord(String name, String text) throws FsException {
            before(Call.SET_RECORD);
            inode.setRecord(name, text);
        }

        @Override
        public boolean replaceRecord(RecordChange change) throws FsException {
            before(Call.SET_RECORD);
            return inode.replaceRecord(change);
        }

        @Override
        public void release(long version) throws FsException {
            before(Call.RELEASE);
            if (inode.executed) {
                throw new FsException(Errno.ETXTBSY);
            }
            checkVersion(version);
            inode.offline.set(0, inode.blocks());
            Arrays.fill(inode.bytes, (byte) 0);
        }

        @Override
        public void release(long version, Range blocks) throws FsException {
            throw new FsException(Errno.EOPNOTSUPP, "stubs need rules, which this volume has not");
        }

        private void checkVersion(long version) throws FsException {
            if (version != inode.version) {
                throw new FsException(Errno.ESTALE);
            }
        }

        @Override
        public void stage(long version, long offset, MemorySegment bytes) throws FsException {
            before(Call.STAGE);
            Errno fails = stageFails;
            if (fails != null) {
                throw new FsException(fails);
            }
            long end = offset + bytes.byteSize();
            if (offset % BLOCK != 0 || end > inode.bytes.length || end % BLOCK != 0 && end != inode.bytes.length) {
                throw new FsException(Errno.EINVAL);
            }
            checkVersion(version);
            stagedOffsets.add(offset);
            MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, 0, inode.bytes, (int) offset, (int) bytes.byteSize());
            inode.offline.clear((int) (offset / BLOCK), (int) ((end + BLOCK - 1) / BLOCK));
            waiting.removeIf(w -> w.ino() == ino && !inode.offline.get((int) w.block()));
        }

        @Override
        public void punch(long version, long offset, long bytes) throws FsException {
            before(Call.STAGE);
            if (punchFails != null) {
                throw new FsException(punchFails);
            }
            if (offset % BLOCK != 0 || bytes % BLOCK != 0) {
                throw new FsException(Errno.EOVERFLOW);
            }
            checkVersion(version);
            punched.add(new Range(offset, offset + bytes));
            inode.offline.clear((int) (offset / BLOCK), (int) ((offset + bytes) / BLOCK));
            waiting.removeIf(w -> w.ino() == ino && !inode.offline.get((int) w.block()));
        }

        @Override
        public void close() {}
    }
}
