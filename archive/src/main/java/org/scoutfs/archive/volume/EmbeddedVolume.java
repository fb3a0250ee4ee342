package org.scoutfs.archive.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.NumberedFiles;
import org.scoutfs.bulk.NumberedInodes;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.bulk.Recalls;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.common.mounts.VolumeUsage;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * A volume that this process has mounted itself. It directly calls the code behind the ioctls that
 * {@link MountedVolume} uses, without the kernel.
 */
public final class EmbeddedVolume implements Volume {
    public static final SimpleCredentials CALLER = SimpleCredentials.root();

    private static final int BLOCK = 4096;
    private static final int GROUP = 1024;
    private static final int ALL_OPS = 7;
    private static final SeqEntry LAST = new SeqEntry(-1L, -1L);
    private static final byte[] ITSELF = {'.'};

    private final Host host;
    private final Mount mount;
    private final Vfs vfs;
    private final DeviceOpener meta;

    /** Opens the metadata device a second time, so that reads show what all hosts write. */
    @FunctionalInterface
    public interface DeviceOpener {
        BlockDevice open() throws IOException;
    }

    /**
     * Wraps a mount.
     *
     * @param mount still belongs to the caller, who unmounts it
     */
    public EmbeddedVolume(Host host, Mount mount, DeviceOpener meta) {
        this.host = host;
        this.mount = mount;
        this.vfs = mount.vfs();
        this.meta = meta;
    }

    @Override
    public long fsid() {
        return mount.fsid();
    }

    @Override
    public long stableSeq() throws FsException {
        return vfs.details().statfsMore().committedSeq();
    }

    @Override
    public long changeSeq(long ino) throws FsException {
        Attributes found = vfs.lookup(CALLER, ino, ITSELF);
        try {
            return vfs.getVersions(found.ino()).metaSeq();
        } finally {
            vfs.forget(ino, 1);
        }
    }

    @Override
    public long lookup(long directory, byte[] name) throws FsException {
        Attributes parent = vfs.lookup(CALLER, directory, ITSELF);
        try {
            Attributes found = vfs.lookup(CALLER, parent.ino(), name);
            vfs.forget(found.ino(), 1);
            if (!Modes.isRegular(found.mode())) {
                throw new FsException(Errno.ENOENT);
            }
            return found.ino();
        } finally {
            vfs.forget(directory, 1);
        }
    }

    @Override
    public String ident() {
        return mount.ident();
    }

    @Override
    public @Nullable Set<String> mounts() {
        try (BlockDevice device = meta.open()) {
            return MountedVolume.idents(Roster.read(device, device.name(), host));
        } catch (FsException | IOException e) {
            return null;
        }
    }

    @Override
    public Map<String, String> rootMarks(String prefix) throws FsException {
        Map<String, String> marks = new TreeMap<>();
        new EmbeddedIndexes(vfs)
                .facts(List.of(ROOT), false, VolumeIndexes.Failed.THROW)
                .forEach(root -> marks.putAll(root.attributes()));
        marks.keySet().removeIf(name -> !name.startsWith(prefix));
        return marks;
    }

    @Override
    public void setRootMark(String name, @Nullable String value) throws FsException {
        new AttributeChange(ROOT, name, value).apply(vfs, CALLER);
    }

    @Override
    public List<SeqEntry> changed(SeqEntry first, int limit) throws FsException {
        SeqEntries found = vfs.archiveQueries().walkInodes(ArchiveQueries.INDEX_DATA_SEQ, first, LAST, limit);
        List<SeqEntry> entries = new ArrayList<>(found.count());
        for (int i = 0; i < found.count(); i++) {
            entries.add(new SeqEntry(found.seqs()[i], found.inos()[i]));
        }
        return entries;
    }

    @Override
    public VolumeFile open(long ino, Access access) throws FsException {
        Attributes found = vfs.lookup(CALLER, ino, ITSELF);
        try {
            if (found.nlink() == 0) {
                throw new FsException(Errno.ESTALE);
            }
            int flags = access == Access.WRITE ? Modes.O_RDWR : access == Access.READ_DEVICE ? Modes.O_DIRECT : 0;
            OpenFile file = vfs.open(CALLER, ino, (Modes.isRegular(found.mode()) ? flags : 0) | Modes.O_NOATIME);
            return new EmbeddedFile(vfs, file);
        } finally {
            // The open file keeps its own reference to the inode.
            vfs.forget(ino, 1);
        }
    }

    @Override
    public List<Waiting> waiting(long afterIno, long afterBlock, int limit) throws FsException {
        return vfs.archiveFiles().dataWaiting(0, afterIno, afterBlock, limit);
    }

    @Override
    public int failWaiting(long ino, long offset, long count) throws FsException {
        return endWaits(ino, offset, count, ALL_OPS, Errno.EIO);
    }

    @Override
    public int refuseWaiting(long ino) throws FsException {
        return endWaits(ino, 0, Long.MAX_VALUE & -BLOCK, ALL_OPS, Errno.ENODATA);
    }

    @Override
    public int failWaitingWrites(long ino) throws FsException {
        return endWaits(ino, 0, Long.MAX_VALUE & -BLOCK, ALL_OPS & ~ArchiveFiles.WAIT_READ, Errno.ENOSPC);
    }

    @Override
    public Map<Long, Long> readTimes() throws FsException {
        return vfs.archiveFiles().readTimes();
    }

    private int endWaits(long ino, long offset, long count, long ops, Errno errno) throws FsException {
        try {
            return vfs.archiveFiles().dataWaitErr(CALLER, ino, offset, count, ops, -errno.number());
        } catch (FsException e) {
            if (e.errno() == Errno.ESTALE) {
                // This mount is not using the inode, so no program waits for it.
                return 0;
            }
            throw e;
        }
    }

    @Override
    public List<WaitingProgram> waitingPrograms(List<Long> inos) throws FsException {
        List<WaitingProgram> programs = new ArrayList<>();
        for (long ino : inos) {
            programs.addAll(vfs.archiveFiles().waitingPrograms(ino));
        }
        return programs;
    }

    @Override
    public List<SmallFile> readSmall(List<Long> inos, String record) throws FsException {
        NumberedFiles files = new NumberedFiles(
                vfs,
                CALLER,
                new FileRequest(
                        bytes(record), inos.stream().map(FileRequest.Item::new).toList()));
        return inos.stream().flatMap(ino -> files.read(ino).stream()).toList();
    }

    @Override
    public Set<Long> replaceRecords(List<RecordChange> changes) {
        Set<Long> done = new HashSet<>();
        for (RecordChange change : changes) {
            try (VolumeFile file = open(change.ino(), Access.READ)) {
                if (file.replaceRecord(change)) {
                    done.add(change.ino());
                }
            } catch (FsException e) {
                // The caller tries this file by itself, and gets the error then.
            }
        }
        return done;
    }

    @Override
    public Set<Long> recordCopies(List<NewRecord> records) throws FsException {
        NumberedInodes inodes = new NumberedInodes(vfs, CALLER);
        Set<Long> done = new HashSet<>();
        for (NewRecord record : records) {
            try {
                if (inodes.record(record)) {
                    done.add(record.ino());
                }
            } catch (FsException e) {
                // The caller tries this file by itself, and gets the error then.
            }
        }
        return done;
    }

    @Override
    public Set<Long> releaseFiles(List<FileRequest.Item> items) throws FsException {
        NumberedFiles files = new NumberedFiles(vfs, CALLER, new FileRequest(new byte[0], items));
        Set<Long> done = new HashSet<>();
        for (FileRequest.Item item : items) {
            if (files.release(item) == Outcome.DONE) {
                done.add(item.ino());
            }
        }
        return done;
    }

    @Override
    public Set<Long> stageAndMark(List<StagedFile> files, List<AttributeChange> marks) throws FsException {
        int[] outcomes = new Recalls(vfs, CALLER).stage(files, marks);
        Set<Long> done = new HashSet<>();
        for (int i = 0; i < outcomes.length; i++) {
            if (outcomes[i] == Outcome.DONE) {
                done.add(files.get(i).ino());
            }
        }
        return done;
    }

    @Override
    public List<Long> offlineSiblings(long ino, int limit) throws FsException {
        return new Recalls(vfs, CALLER).offlineSiblings(ino, limit);
    }

    @Override
    public long[] group(long ino) throws FsException {
        return vfs.archiveQueries().allocatedInos(CALLER, ino & -GROUP, GROUP);
    }

    @Override
    public Space space() throws FsException {
        VolumeUsage usage = VolumeUsage.of(vfs.details());
        return new Space(usage.totalData() * BLOCK, usage.freeData() * BLOCK);
    }

    @Override
    public String name(long ino) {
        try {
            byte[] path = vfs.archiveQueries().inoPath(CALLER, ino, 0, 0).path();
            return "/" + ShownText.of(NameText.decode(path));
        } catch (FsException e) {
            return "inode " + Long.toUnsignedString(ino);
        }
    }

    @Override
    public CommittedChanges changes() throws FsException, IOException {
        return new CommittedChanges(host, meta.open(), () -> {});
    }

    @Override
    public VolumeIndexes indexes() throws FsException {
        return new EmbeddedIndexes(vfs);
    }

    @Override
    public void sync() throws FsException {
        vfs.syncfs();
    }

    @Override
    public boolean isAlive() {
        return !mount.isForced();
    }

    @Override
    public void close() {
        // The caller has mounted the volume, and unmounts it.
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
