package org.scoutfs.fs;

import java.util.function.LongConsumer;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.trans.Hold;
import org.scoutfs.trans.Transactions;

/**
 * The file system of one mount as one object: names, attributes and the life of inodes. Made by the mount after the
 * floors below, and before the first lock or transaction; {@link #start} when the mount is up.
 *
 * <p>Judges no permissions. Inodes are passed pinned. Every operation may wait for locks, the server, a commit or a
 * device.
 */
public final class FileSystem {
    private static final long ROOT = 1;

    private final FsContext fs;
    private final FileContents contents;
    private final ExtendedAttributes xattrs;
    private final AccessControl access;
    private final InodeLookup lookup;
    private final Directories directories;
    private final SymlinkTargets symlinks;
    private final Creation creation;
    private final Links links;
    private final Removal removal;
    private final Rename rename;
    private final Ancestors ancestors;
    private final Readdir readdir;
    private final AttributeOperations attributes;
    private final Deletion deletion;
    private final OrphanScan orphanScan;
    private final FreedSpace freedSpace;
    private final GroupInvalidator invalidator;
    private final InodeIndex index;
    private final LinkPaths linkPaths;
    private final QuotaCheck quota;
    private final ReadTimes readTimes = new ReadTimes();

    public FileSystem(
            FsContext fs, FileContents contents, ExtendedAttributes xattrs, AccessControl access, QuotaCheck quota) {
        this.fs = fs;
        this.contents = contents;
        this.xattrs = xattrs;
        this.access = access;
        this.directories = new Directories(fs.items(), fs.counters());
        this.symlinks = new SymlinkTargets(fs.items(), fs.counters());
        this.lookup = new InodeLookup(fs, directories);
        this.ancestors = new Ancestors(fs, directories);
        InodeNumbers numbers = new InodeNumbers(fs, ancestors);
        this.creation = new Creation(fs, numbers, directories, symlinks, access, xattrs, quota);
        this.links = new Links(fs, directories);
        this.removal = new Removal(fs, directories);
        this.rename = new Rename(fs, directories, removal, ancestors);
        this.readdir = new Readdir(fs, directories, lookup, ancestors);
        this.attributes = new AttributeOperations(fs, contents, xattrs, access);
        this.deletion = new Deletion(fs, contents, xattrs, symlinks);
        this.orphanScan = new OrphanScan(fs, deletion);
        this.freedSpace = new FreedSpace(fs, orphanScan, contents::reservedBlocks);
        this.invalidator = new GroupInvalidator(fs, contents, quota);
        this.index = new InodeIndex(fs);
        this.linkPaths = new LinkPaths(fs, directories);
        this.quota = quota;
        fs.inodes().setUnusedOrphan(deletion);
    }

    /** To be told by the lock client of every lock that is given up. */
    public GroupInvalidator invalidator() {
        return invalidator;
    }

    public OrphanScan orphanScan() {
        return orphanScan;
    }

    /** For operations that found no space. */
    public FreedSpace freedSpace() {
        return freedSpace;
    }

    public ReadTimes readTimes() {
        return readTimes;
    }

    public FsContext context() {
        return fs;
    }

    public FileContents contents() {
        return contents;
    }

    public ExtendedAttributes xattrs() {
        return xattrs;
    }

    /** Inodes by their latest change. */
    public InodeIndex index() {
        return index;
    }

    /** Names and paths of inodes. */
    public LinkPaths linkPaths() {
        return linkPaths;
    }

    /** Fills a new volume with the files of another. */
    public Restoration restoration() {
        return new Restoration(fs, xattrs, symlinks, quota);
    }

    /** Begins background work; the root must be readable. */
    public void start() {
        orphanScan.start();
    }

    /**
     * Ends background work and all uses of inodes, and waits for it. Nobody uses the file system any more; nothing is
     * deleted afterwards.
     */
    public void stop() {
        // A search for space scans too, and ends with the scans.
        orphanScan.stop();
        freedSpace.stop();
        fs.inodes().endAllUses();
        deletion.stop();
    }

    // ---- inodes

    /**
     * The inode of a number, pinned: the caller unpins it through {@link InodeTable#unpin}.
     *
     * @param linkedOnly one without links does not count
     * @throws FsException ENOENT if there is none
     */
    public Inode get(long ino, boolean linkedOnly) throws FsException {
        return lookup.get(ino, linkedOnly);
    }

    /**
     * Numbers at or after {@code start} in its group of 1024 that something is stored of, ascending, at most
     * {@code limit}.
     */
    public long[] numbersInUse(long start, int limit) throws FsException {
        return lookup.numbersInUse(start, limit);
    }

    /** The number of a name; ENOENT. */
    public long find(long dir, byte[] name) throws FsException {
        long ino = findOrZero(dir, name);
        if (ino == 0) {
            throw new FsException(Errno.ENOENT);
        }
        return ino;
    }

    /**
     * As {@link #find}, 0 if there is no such name: whoever makes a name asks for it first, and an exception costs more
     * than the search.
     */
    public long findOrZero(long dir, byte[] name) throws FsException {
        return lookup.find(dir, Directories.Name.of(name));
    }

    /** Attributes of an inode with links, with its lookup count raised; ENOENT. */
    public Attributes lookup(long ino) throws FsException {
        return lookup.lookup(ino);
    }

    /** Returns when a change of an inode that was under way on this mount is over. */
    public void awaitChange(long ino) throws FsException {
        lookup.awaitChange(ino);
    }

    /** Attributes of an inode, with or without links; ENOENT. */
    public Attributes getattr(long ino) throws FsException {
        return lookup.getattr(ino);
    }

    /** The parent of a directory; of the root and of a removed one itself. */
    public long parent(long dir) throws FsException {
        return ancestors.parent(dir);
    }

    /**
     * EACCES unless {@code who} may do all of {@code want}: 4 read, 2 write, 1 execute; ENOENT. Returns the attributes
     * judged.
     */
    public Attributes checkAccess(Credentials who, long ino, int want) throws FsException {
        return lookup.read(ino, (inode, item, group) -> {
            access.checkAccess(who, inode, item, group, want);
            return inode.attributes();
        });
    }

    /** EINVAL if it is no symlink. */
    public byte[] readlink(long ino) throws FsException {
        return lookup.read(ino, (inode, item, group) -> {
            if (!Modes.isSymlink(item.mode())) {
                throw new FsException(Errno.EINVAL);
            }
            attributes.accessed(inode);
            return symlinks.read(ino, item, group);
        });
    }

    /** Changes attributes; permission is the caller's affair, retention is not. */
    public Attributes setattr(long ino, AttributeChanges changes) throws FsException {
        Inode inode = fs.inodes().pin(ino);
        try {
            return attributes.setattr(inode, changes);
        } finally {
            fs.inodes().unpin(inode);
        }
    }

    /** Says from now on which reads are remembered. */
    public void setAccessTimes(AccessTimes times) {
        attributes.setAccessTimes(times);
    }

    /** Remembers a read of a pinned inode. */
    public void accessed(Inode inode) {
        attributes.accessed(inode);
    }

    /** Whether reads of a pinned inode are remembered although its contents have not changed since the last one. */
    public boolean remembersRepeated(Inode inode) {
        return attributes.remembersRepeated(inode);
    }

    // ---- names

    /**
     * A new inode of any type but a symlink, pinned: the caller unpins it. {@code mode} with type bits; umask is
     * {@code who}'s.
     */
    public Inode create(Credentials who, long dir, byte[] name, int mode, int rdev) throws FsException {
        return create(who, dir, Creation.Request.of(name, mode, rdev));
    }

    /** As {@link #create}. */
    public Inode symlink(Credentials who, long dir, byte[] name, byte[] target) throws FsException {
        return create(who, dir, Creation.Request.symlink(name, target));
    }

    /** A regular file without a name, as {@link #create}; it is deleted when its last use ends unless it was linked. */
    public Inode tmpfile(Credentials who, long dir, int mode, boolean linkable) throws FsException {
        return create(who, dir, Creation.Request.tmpfile(mode, linkable));
    }

    private Inode create(Credentials who, long dirIno, Creation.Request request) throws FsException {
        Inode dir = fs.inodes().pin(dirIno);
        try {
            return freedSpace.with(() -> creation.create(who, dir, request));
        } finally {
            fs.inodes().unpin(dir);
        }
    }

    /** Another name for an inode; {@code unlinkedAllowed}: somebody else made sure that it may have no link yet. */
    public void link(long ino, long dirIno, byte[] name, boolean unlinkedAllowed) throws FsException {
        Inode inode = fs.inodes().pin(ino);
        Inode dir = fs.inodes().pin(dirIno);
        try {
            freedSpace.with(() -> {
                links.link(inode, dir, name, unlinkedAllowed);
                return ino;
            });
        } finally {
            fs.inodes().unpin(dir);
            fs.inodes().unpin(inode);
        }
    }

    /** unlink, or rmdir if {@code directory}. */
    public void remove(long dirIno, byte[] name, boolean directory) throws FsException {
        Inode dir = fs.inodes().pin(dirIno);
        try {
            removal.remove(dir, name, directory);
        } finally {
            fs.inodes().unpin(dir);
        }
    }

    /** {@code flags}: 0 or 1 (no replace), else EINVAL. @return the directory that was moved, 0 if it was none */
    public long rename(long dirIno, byte[] name, long newDirIno, byte[] newName, int flags) throws FsException {
        Inode dir = fs.inodes().pin(dirIno);
        Inode newDir = fs.inodes().pin(newDirIno);
        try {
            return freedSpace.with(() -> rename.rename(dir, name, newDir, newName, flags));
        } finally {
            fs.inodes().unpin(newDir);
            fs.inodes().unpin(dir);
        }
    }

    /** Begins to read a directory, which the caller keeps pinned until it closes the reader. */
    public DirectoryReader reader(Inode dir) {
        return new DirectoryReader(dir, fs.host().clock());
    }

    /**
     * Lists a directory from an offset on, see {@link org.scoutfs.fs.DirectoryVisitor}; offset 0 is the start, and
     * begins a new pass.
     */
    public void list(DirectoryReader reader, long offset, boolean withAttributes, DirectoryVisitor visitor)
            throws FsException {
        readdir.list(reader, offset, withAttributes, visitor);
    }

    // ---- the whole

    public StatfsResult statfs() throws FsException {
        fs.counters().get("statfs").increment();
        StatfsResult space = space();
        if (freedSpace.isMetadataFull()) {
            return space.withoutMetadata();
        }
        return freedSpace.isDataFull() ? space.withoutData() : space;
    }

    /**
     * What is committed, and what this mount has freed and taken since: programs delete until there is room, and would
     * go on for seconds. If it commits while the leader is asked, the answer may have that already.
     */
    private StatfsResult space() throws FsException {
        Transactions transactions = fs.transactions();
        long open = transactions.transSeq();
        StatfsResult committed = fs.cluster().statfs();
        try (Hold hold = fs.options().readOnly() ? null : transactions.tryHold(false)) {
            return hold != null && transactions.transSeq() == open
                    ? committed.withData(transactions.logTree().dataAllocator().gainedBlocks())
                    : committed;
        }
    }

    /** Makes all changes of this mount stable and waits; for one file. */
    public void sync() throws FsException {
        fs.transactions().sync();
    }

    /** As {@link #sync}, and reports what the data device has lost of a file. */
    public void sync(long ino) throws FsException {
        sync();
        contents.tellLosses(ino);
    }

    /** The observer is given each inode whose {@link #losses} grow. It must not wait. */
    public void setLossObserver(LongConsumer observer) {
        contents.setLossObserver(observer);
    }

    /** How often the data device may have lost contents of a file for good. */
    public long losses(long ino) {
        return contents.losses(ino);
    }

    /** Makes the contents of one file stable and waits; times may be older after a crash. */
    public void syncContents(long ino) throws FsException {
        Inode inode = fs.inodes().pin(ino);
        try {
            contents.sync(inode);
        } finally {
            fs.inodes().unpin(inode);
        }
    }

    /**
     * Whoever is about to learn these attributes may archive contents under their version, which no other contents may
     * have, also after a crash.
     */
    public void showVersion(Attributes shown) throws FsException {
        Inode inode = fs.inodes().pin(shown.ino());
        try {
            CommittedContents committed = inode.committedContents();
            committed.shown(shown.dataVersion());
            if (committed.isBehind(shown.dataVersion())
                    && shown.metaSeq() == fs.transactions().transSeq()) {
                fs.transactions().sync();
            }
        } finally {
            fs.inodes().unpin(inode);
        }
    }

    /**
     * As {@link #sync}, for the whole file system: it is counted apart, and reports what the data device has lost of
     * any file.
     */
    public void syncFs() throws FsException {
        fs.transactions().syncFs();
        contents.tellLosses();
    }

    /** The item of the root, read at mount: fails if the volume cannot be used. */
    public InodeItem readRoot() throws FsException {
        return lookup.read(ROOT, (inode, item, group) -> item);
    }
}
