package org.scoutfs.archive.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.NumberedInodes;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.common.mounts.VolumeUsage;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * A volume that this process has mounted itself. It directly calls the code behind the ioctls that
 * {@link MountedVolume} uses, without the kernel.
 */
public final class EmbeddedVolume extends BatchedVolume {
    public static final SimpleCredentials CALLER = SimpleCredentials.root();

    private static final int MAX_ENTRIES = 1024;

    /** The directory position of the first entry after "." and "..". */
    private static final long FIRST_NAME = 2;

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
        this(host, mount, meta, (order, request, answer) -> order.run(mount.vfs(), CALLER, ROOT, request, answer));
    }

    EmbeddedVolume(Host host, Mount mount, DeviceOpener meta, Orders orders) {
        // Most calls ask for the facts of one file, and clearing a mebibyte would take longer than they do.
        super(orders, 4096);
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
        return inodes().with(ino, _ -> vfs.getVersions(ino).metaSeq());
    }

    @Override
    public long lookup(long directory, byte[] name) throws FsException {
        Attributes found = inodes().with(directory, _ -> vfs.lookup(CALLER, directory, name));
        vfs.forget(found.ino(), 1);
        if (!Modes.isRegular(found.mode())) {
            throw new FsException(Errno.ENOENT);
        }
        return found.ino();
    }

    private NumberedInodes inodes() throws FsException {
        return new NumberedInodes(vfs, CALLER);
    }

    @Override
    public String ident() {
        return mount.ident();
    }

    @Override
    public @Nullable Set<String> mounts() {
        try (BlockDevice device = meta.open()) {
            return idents(Roster.read(device, device.name(), host));
        } catch (FsException | IOException e) {
            return null;
        }
    }

    @Override
    public Map<String, String> rootMarks(String prefix) throws FsException {
        Map<String, String> marks = new TreeMap<>();
        facts(List.of(ROOT), false, VolumeIndexes.Failed.THROW).forEach(root -> marks.putAll(root.attributes()));
        marks.keySet().removeIf(name -> !name.startsWith(prefix));
        return marks;
    }

    @Override
    public List<SeqEntry> changed(SeqEntry first, int limit) throws FsException {
        return walk(ArchiveQueries.INDEX_DATA_SEQ, first, limit);
    }

    @Override
    public List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException {
        return walk(ArchiveQueries.INDEX_META_SEQ, first, limit);
    }

    private List<SeqEntry> walk(int index, SeqEntry first, int limit) throws FsException {
        SeqEntries found = vfs.archiveQueries().walkInodes(index, first, LAST, limit);
        return IntStream.range(0, found.count())
                .mapToObj(i -> new SeqEntry(found.seqs()[i], found.inos()[i]))
                .toList();
    }

    @Override
    public VolumeFile open(long ino, Access access) throws FsException {
        int flags = access == Access.WRITE ? Modes.O_RDWR : access == Access.READ_DEVICE ? Modes.O_DIRECT : 0;
        OpenFile file = inodes().with(
                        ino,
                        found -> vfs.open(CALLER, ino, (Modes.isRegular(found.mode()) ? flags : 0) | Modes.O_NOATIME));
        return new EmbeddedFile(this, vfs, file);
    }

    @Override
    public List<Waiting> waiting(long afterIno, long afterBlock, int limit) throws FsException {
        return vfs.archiveFiles().dataWaiting(0, afterIno, afterBlock, limit);
    }

    @Override
    int dataWaitErr(long ino, long offset, long count, long ops, int error) throws FsException {
        return vfs.archiveFiles().dataWaitErr(CALLER, ino, offset, count, ops, error);
    }

    @Override
    public List<XattrIndexEntry> index(XattrIndexEntry first, XattrIndexEntry last, int limit) throws FsException {
        return vfs.archiveQueries().xattrIndex(CALLER, first, last, limit);
    }

    @Override
    public List<XattrTotal> totals(long a, long b, long c, int limit) throws FsException {
        return vfs.archiveQueries().xattrTotals(CALLER, a, b, c, limit);
    }

    @Override
    public List<FileCalls.Entry> entries(long directory, long offset) throws FsException {
        return inodes().with(directory, _ -> {
            List<FileCalls.Entry> found = new ArrayList<>();
            OpenFile open = vfs.open(CALLER, directory, Modes.O_NOATIME);
            try {
                vfs.readdir(
                        open,
                        Math.max(offset, FIRST_NAME),
                        false,
                        (_, ino, _, next, _) ->
                                found.size() < MAX_ENTRIES && found.add(new FileCalls.Entry(ino, next)));
            } finally {
                vfs.release(open);
            }
            return found;
        });
    }

    @Override
    public long[] group(long ino) throws FsException {
        return vfs.archiveQueries().allocatedInos(CALLER, ino & -GROUP, GROUP);
    }

    @Override
    VolumeUsage usage() throws FsException {
        return VolumeUsage.of(vfs.details());
    }

    @Override
    byte[] path(long ino) throws FsException {
        return vfs.archiveQueries().inoPath(CALLER, ino, 0, 0).path();
    }

    @Override
    public CommittedChanges changes() throws FsException, IOException {
        return new CommittedChanges(host, meta.open(), () -> {});
    }

    @Override
    public VolumeIndexes indexes() throws FsException {
        return this;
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
