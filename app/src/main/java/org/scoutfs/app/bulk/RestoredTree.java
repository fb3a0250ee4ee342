package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.FuseAccess;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.EarlierFile.Version;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.common.system.DepthFirstWalk;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.PageMemory;

/**
 * Restores earlier files among those of today, by system calls on descriptors. One thread.
 *
 * <p>Without force nothing that exists is changed. A file gets its name when it is complete, and a directory its owner
 * and permissions as soon as it is made: so the next run takes nothing that an interrupted one has left for newer work.
 * A directory never replaces anything and is never replaced.
 */
final class RestoredTree implements AutoCloseable {
    /** Tells their inodes from those of file systems. */
    private static final long DEVICE = -1;

    private static final int BUFFER_BYTES = 1 << 20;
    private static final int OWNER_ALL = 0700;
    private static final int MISSING = -1;
    private static final Pattern NO_NAME = Pattern.compile("\\.{0,2}|[^/\\x00]*+[/\\x00].*", Pattern.DOTALL);

    /**
     * An open directory. In a dry run, its descriptor is {@link #MISSING} if it would be made.
     *
     * @param path from the top: empty, or with a slash at its end
     * @param ino in its file system
     * @param restored the attributes that it gets when it is filled; null if it keeps its own
     */
    private record Directory(
            int fd,
            String path,
            boolean handsOnAcl,
            long ino,
            @Nullable FileStat restored) {
        String pathOf(byte[] name) {
            return path + NameText.decode(name);
        }
    }

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment buffer = PageMemory.allocate(arena, BUFFER_BYTES);
    private final Calls calls;
    private final LocalAttributes attributes;
    private final HardLinks links = new HardLinks();
    private final Destination to;
    private final String into;
    private final RestoreMode mode;
    private final PresentContents present;
    private final LaterNames later;
    private final BatchReport made;
    private final Report report;
    private final BiConsumer<NameNote, String> notes;
    private final ColdFiles cold;
    private final RetainedFiles retained;
    private final SmallRestores small;
    private final int top;

    /** The replaced files that still have other names, by their inode numbers. */
    private final Map<Long, CutLink> cutLinks = new LinkedHashMap<>();

    /** For each file of today that has several names, the archived inode that it has been taken for. */
    private final Map<Long, Long> takenFor = new HashMap<>();

    private record CutLink(String path, int names) {}

    RestoredTree(
            Destination to,
            RestoreMode mode,
            BatchReport made,
            Report report,
            BiConsumer<NameNote, String> notes,
            ColdFiles cold)
            throws FsException {
        this.to = to;
        this.into = to.into();
        this.mode = mode;
        this.calls = mode.dryRun() ? new Calls() : Calls.forChanges();
        this.attributes = new LocalAttributes(calls);
        this.present = new PresentContents(calls, buffer);
        this.made = made;
        this.report = report;
        this.notes = notes;
        this.cold = cold;
        this.small = new SmallRestores(calls, made);
        this.top = openDirectory(calls, into);
        this.later = new LaterNames(calls, top, into, mode, report, notes);
        this.retained = new RetainedFiles(calls, top, path -> notes.accept(NameNote.RETENTION, into + "/" + path));
    }

    /** Opens a directory that the user has named. */
    static int openDirectory(Calls calls, String path) throws FsException {
        try {
            return calls.openDirectory(Calls.HERE, NameText.encode(path + "/"));
        } catch (FsException e) {
            String reason = e.errno().text();
            throw new FsException(e.errno(), "cannot open the directory '" + path + "': " + reason, e);
        }
    }

    void restore() throws FsException {
        try {
            later.requireNewDirectory(to);
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot check the directory of --move-later: " + Reason.of(e), e);
        }
        Directory dir = new Directory(
                top, "", attributes.handsOnAcl(top), calls.stat(top).stat().ino(), null);
        try (DepthFirstWalk walk = new DepthFirstWalk()) {
            if (to.name().length == 0) {
                walk.enter(new Filling(walk, dir, to.way().getFirst(), true, null));
            } else {
                restore(walk, dir, to.name(), to.way().getFirst(), null);
            }
            walk.run();
            cold.await();
        } finally {
            cutLinks.values().forEach(link -> notes.accept(NameNote.CUT_LINK, link.path));
            retained.finish();
        }
    }

    private String shown(Directory dir, byte[] name) {
        return into + "/" + dir.pathOf(name);
    }

    /** @param batch the order for {@link SmallRestores}; null if the file is not offered to it */
    private void restore(DepthFirstWalk walk, Directory dir, byte[] name, EarlierFile file, @Nullable BulkOrder batch) {
        String object = attempt(shown(dir, name), () -> restoreOne(walk, dir, name, file, batch));
        if (object != null) {
            cold.add(object, () -> attempt(shown(dir, name), () -> restoreLater(dir, name, file)));
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws FsException, IOException;
    }

    /** Reports a failure. @return the cold object that the step has to wait for, if any */
    private @Nullable String attempt(String path, Step step) {
        try {
            step.run();
        } catch (ColdObjectException e) {
            return e.name();
        } catch (FsException | IOException e) {
            failed(path, e);
        }
        return null;
    }

    private void failed(String path, Exception e) {
        Errno errno = e instanceof FsException known ? known.errno() : Errno.EIO;
        if (errno == Errno.ENOSPC || errno == Errno.EROFS || errno == Errno.ENXIO) {
            report.hopeless(path, errno);
        } else {
            report.failed(path, errno, Reason.of(e).equals(errno.text()) ? "" : Reason.of(e));
        }
    }

    /** Restores a file, or enters a directory into the walk. */
    private void restoreOne(
            DepthFirstWalk walk, Directory dir, byte[] name, EarlierFile file, @Nullable BulkOrder batch)
            throws FsException, IOException {
        if (NO_NAME.matcher(NameText.decode(name)).matches()) {
            throw new FsException(Errno.EINVAL, "the catalog has a name that no file can have");
        }
        Version version = file.version();
        Item item = item(name, version);
        Runnable alone = () -> {
            if (!report.isStopped()) {
                restore(walk, dir, name, file, null);
            }
        };
        if (batch != null && small.take(dir.fd, batch, item, version, alone)) {
            return;
        }
        small.flush();
        Directory in = makeWay(dir, item);
        if (item.stat().isDirectory()) {
            directory(walk, in, item, file);
        } else {
            file(in, item, version, (version.inode().item().flags() & InodeItem.FLAG_RETENTION) != 0);
        }
    }

    private static Item item(byte[] name, Version version) {
        InodeItem was = version.inode().item();
        FileStat stat = new FileStat(
                was.mode(),
                was.uid(),
                was.gid(),
                was.rdev(),
                was.atime(),
                was.mtime(),
                was.nlink(),
                was.size(),
                version.ino(),
                0,
                0,
                was.proj());
        List<Xattr> xattrs = version.inode().xattrs().stream()
                .map(xattr -> new Xattr(xattr.name(), xattr.value()))
                .toList();
        Item item = Item.bare(name, stat, DEVICE).withXattrs(KeptXattrs.of(xattrs));
        byte[] target = version.inode().target();
        return target == null ? item : item.withData(MemorySegment.ofArray(target));
    }

    /**
     * Moves a directory aside that has taken the name of a file, or the reverse, if later names are moved. Returns the
     * parent as it is then.
     */
    private Directory makeWay(Directory dir, Item item) throws FsException {
        FileStat there = mode.aside() == null ? null : statIfThere(dir, item.name());
        if (there == null || there.isDirectory() == item.stat().isDirectory()) {
            return dir;
        }
        later.add(dir.fd, dir.path, item.name());
        return mode.dryRun() ? new Directory(MISSING, dir.path, false, 0, null) : dir;
    }

    private @Nullable FileStat statIfThere(Directory dir, byte[] name) {
        try {
            return dir.fd == MISSING ? null : calls.stat(dir.fd, name).stat();
        } catch (FsException e) {
            // Any other error than a missing name recurs when the name is restored.
            return null;
        }
    }

    /** In a directory that may have been closed, and have got its time and permissions. */
    private void restoreLater(Directory was, byte[] name, EarlierFile file) throws FsException, IOException {
        int fd = calls.pinBelow(top, NameText.encode(was.path + "."));
        try {
            if (calls.stat(fd).stat().ino() != was.ino) {
                throw new IOException("its directory was replaced meanwhile; repeat the command");
            }
            try (DepthFirstWalk walk = new DepthFirstWalk()) {
                if (was.restored != null) {
                    allowFilling(fd);
                }
                restoreOne(walk, new Directory(fd, was.path, was.handsOnAcl, was.ino, was.restored), name, file, null);
                walk.run();
            } finally {
                if (was.restored != null) {
                    attributes.apply(fd, was.restored, List.of());
                }
            }
        } finally {
            Calls.close(fd);
        }
    }

    /** A directory whose names are being restored. It owns the descriptor, unless it is the top. */
    private final class Filling implements DepthFirstWalk.Level {
        private final DepthFirstWalk walk;
        private final Directory dir;
        private final @Nullable FileStat stat;
        private final EarlierFile.Names names;
        private final @Nullable BulkOrder batch;
        private boolean listed = true;

        /** @param stat the directory's attributes in the state; null for the top */
        Filling(DepthFirstWalk walk, Directory dir, EarlierFile file, boolean existed, @Nullable FileStat stat) {
            this.walk = walk;
            this.dir = dir;
            this.stat = stat;
            boolean isBatched = (existed ? mode.exact() : !mode.dryRun()) && small.reaches(dir.fd);
            this.batch = !isBatched ? null : existed ? BulkOrder.VERIFY : BulkOrder.WRITE;
            int onTheWay = to.way().indexOf(file);
            if (onTheWay >= 0 && onTheWay < to.way().size() - 1) {
                this.names = new ArrayDeque<>(List.of(to.way().get(onTheWay + 1)))::poll;
                return;
            }
            if (existed && mode.listsLater()) {
                attempt(into + "/" + dir.path, () -> later.find(dir.fd, dir.path, file));
            }
            this.names = mode.dryRun()
                    ? file.names()
                    : file.names((child, size) -> {
                        FileStat there = existed ? statIfThere(dir, child) : null;
                        return there == null || mode.force() && there.size() != size;
                    });
        }

        @Override
        public boolean step() {
            try {
                EarlierFile next = report.isStopped() ? null : names.next();
                if (next != null) {
                    restore(walk, dir, next.name(), next, batch);
                }
                return next != null;
            } catch (FsException | IOException e) {
                failed(path(), e);
                listed = false;
                return false;
            }
        }

        private String path() {
            return dir.path.isEmpty() ? into : into + "/" + dir.path.substring(0, dir.path.length() - 1);
        }

        @Override
        public void leave() {
            small.flush();
            names.close();
            if (stat == null) {
                return;
            }
            try {
                if (dir.restored != null) {
                    attributes.apply(dir.fd, stat, List.of());
                }
                if (listed) {
                    made.add(stat, false);
                }
            } catch (FsException e) {
                failed(path(), e);
            } finally {
                Calls.close(dir.fd);
            }
        }
    }

    private void directory(DepthFirstWalk walk, Directory parent, Item item, EarlierFile file) throws FsException {
        if (mode.dryRun() && statIfThere(parent, item.name()) == null) {
            notes.accept(NameNote.MISSING, shown(parent, item.name()));
            Directory missing = new Directory(MISSING, parent.pathOf(item.name()) + "/", false, 0, null);
            walk.enter(new Filling(walk, missing, file, false, item.stat()));
            return;
        }
        boolean created = !mode.dryRun() && calls.mkdirIfFree(parent.fd, item.name(), OWNER_ALL);
        boolean resets = created || mode.force() && !mode.dryRun();
        int fd = calls.pin(parent.fd, item.name());
        try {
            FileStat there = calls.stat(fd).stat();
            if (!there.isDirectory()) {
                if (mode.force()) {
                    throw new FsException(Errno.ENOTDIR);
                }
                notes.accept(NameNote.TYPE, shown(parent, item.name()));
                return;
            }
            NameNote difference = resets ? null : attributeDifference(fd, there, item);
            if (resets) {
                prepare(
                        fd,
                        parent,
                        item,
                        mode.markSeconds() != 0 && file.equals(to.way().getLast()));
            } else if (difference != null) {
                notes.accept(mode.force() ? NameNote.RESET : difference, shown(parent, item.name()));
            }
            // It may be a mount point.
            calls.syncAtEnd(fd, shown(parent, item.name()));
            Directory dir = new Directory(
                    fd,
                    parent.pathOf(item.name()) + "/",
                    attributes.handsOnAcl(fd),
                    there.ino(),
                    resets ? item.stat() : null);
            walk.enter(new Filling(walk, dir, file, !created, item.stat()));
            fd = MISSING;
        } finally {
            Calls.close(fd);
        }
    }

    /** Gives a directory its attributes, but lets its owner fill it. A failure does not keep its files back. */
    private void prepare(int fd, Directory parent, Item item, boolean marks) {
        try {
            if (mode.exact()) {
                attributes.removeOtherXattrs(fd, item.xattrs());
            } else {
                attributes.removeOtherAcls(fd, item.xattrs());
            }
            List<Xattr> xattrs = new ArrayList<>(item.xattrs());
            if (marks) {
                xattrs.add(UnfinishedMark.of(mode.markSeconds()));
            }
            attributes.apply(fd, item.stat(), xattrs);
            allowFilling(fd);
        } catch (FsException e) {
            report.failed(shown(parent, item.name()), e);
        }
    }

    private void allowFilling(int directory) throws FsException {
        int bits = calls.stat(directory).stat().mode() & Modes.PERMISSIONS;
        if ((bits & OWNER_ALL) != OWNER_ALL && !FuseAccess.isRoot()) {
            calls.chmod(directory, bits | OWNER_ALL);
        }
    }

    private void file(Directory dir, Item item, Version version, boolean retention) throws FsException, IOException {
        HardLinks.Copy copy = links.find(item);
        int fd = pinIfThere(dir.fd, item.name());
        boolean exists = fd != MISSING;
        NameNote difference;
        try {
            difference = exists ? difference(fd, item, version) : NameNote.MISSING;
            if (exists
                    && mode.force()
                    && mode.exact()
                    && difference != NameNote.CONTENTS
                    && !hasRightLinks(fd, copy, version.ino())) {
                difference = NameNote.LINKS;
            }
            if (difference != null && exists && !mode.force()) {
                notes.accept(difference, shown(dir, item.name()));
                return;
            }
            if (difference != null && !retention && mayReset(fd, item, version, difference)) {
                reset(dir, fd, item);
            } else if (difference != null) {
                replace(dir, exists ? calls.stat(fd).stat() : null, item, copy, version, retention);
            }
        } finally {
            Calls.close(fd);
        }
        made.add(item.stat(), difference == null);
        if (copy == null) {
            links.remember(item, () -> NameText.encode(dir.pathOf(item.name())), 0);
        }
    }

    /** Whether a file is the one that an earlier name of the same inode has got, and not that of another inode. */
    private boolean hasRightLinks(int fd, HardLinks.@Nullable Copy copy, long ino) throws FsException {
        FileStat there = calls.stat(fd).stat();
        if (copy == null) {
            return there.nlink() < 2 || takenFor.computeIfAbsent(there.ino(), _ -> ino) == ino;
        }
        FileStat first = statIfThere(new Directory(top, "", false, 0, null), copy.path());
        return first != null && first.ino() == there.ino();
    }

    /**
     * Whether a file with the right contents may get its attributes back in place. A file that another user has put
     * there is replaced, because that user may still have it open.
     */
    private boolean mayReset(int fd, Item item, Version version, NameNote difference) throws FsException, IOException {
        if (!List.of(NameNote.ATTRIBUTES, NameNote.XATTRS, NameNote.TIME).contains(difference)
                || version.outcome() != Outcome.EXACT
                || version.records().isEmpty()) {
            return false;
        }
        FileStat there = calls.stat(fd).stat();
        return there.nlink() <= item.stat().nlink()
                && (there.uid() == item.stat().uid() || there.ino() == version.ino())
                && (FuseAccess.isRoot() || there.uid() == MountCalls.geteuid())
                && (item.stat().mode() & (Modes.S_ISUID | Modes.S_ISGID)) == 0;
    }

    private void reset(Directory dir, int fd, Item item) throws FsException {
        if (mode.dryRun()) {
            notes.accept(NameNote.RESET, shown(dir, item.name()));
        } else {
            attributes.removeOtherXattrs(fd, item.xattrs());
            attributes.apply(fd, item.stat(), item.xattrs());
        }
    }

    /** @param there the file that has the name now, if any */
    private void replace(
            Directory dir,
            @Nullable FileStat there,
            Item item,
            HardLinks.@Nullable Copy copy,
            Version version,
            boolean retention)
            throws FsException, IOException {
        String path = shown(dir, item.name());
        Outcome outcome = version.outcome();
        NameNote outdated = NameNote.of(outcome);
        if (outdated != null && there != null) {
            throw new IOException("not replaced: " + outdated.text());
        }
        if (!mode.dryRun()) {
            long madeIno = put(dir, item, version, copy, there != null);
            if (retention) {
                retained.add(
                        dir.pathOf(item.name()),
                        madeIno,
                        copy == null ? item.stat().nlink() - 1 : copy.missing() - 1);
            }
        } else if (outdated == null && outcome != Outcome.EXACT) {
            throw new IOException(outcome.text());
        }
        if (outdated != null || mode.dryRun() || there != null && mode.exact()) {
            notes.accept(outdated != null ? outdated : there == null ? NameNote.MISSING : NameNote.REPLACED, path);
        }
        if (there != null && mode.exact()) {
            cutLinks.compute(there.ino(), (_, known) -> {
                int left = (known == null ? there.nlink() : Math.min(known.names, there.nlink())) - 1;
                return left > 0 ? new CutLink(path, left) : null;
            });
        }
    }

    private int pinIfThere(int dir, byte[] path) throws FsException {
        try {
            return dir == MISSING ? MISSING : calls.pin(dir, path);
        } catch (FsException e) {
            if (e.errno() != Errno.ENOENT) {
                throw e;
            }
            return MISSING;
        }
    }

    /** Null if an open file is as the item. */
    private @Nullable NameNote difference(int fd, Item item, Version version) throws FsException, IOException {
        FileStat there = calls.stat(fd).stat();
        if (there.isDirectory() && mode.force()) {
            throw new FsException(Errno.EISDIR);
        }
        if (there.type() != item.stat().type()) {
            return NameNote.TYPE;
        }
        boolean looksEqual = attributes.isCopy(fd, there, item.stat(), item.data());
        List<ArchiveRecord> records =
                there.size() == item.stat().size() && (looksEqual || mode.force()) ? version.records() : List.of();
        if (records.isEmpty() ? !looksEqual : !present.areEqual(fd, version)) {
            return NameNote.CONTENTS;
        }
        return looksEqual ? attributeDifference(fd, there, item) : NameNote.TIME;
    }

    private @Nullable NameNote attributeDifference(int fd, FileStat there, Item item) throws FsException {
        if (!attributes.match(there, item.stat())) {
            return NameNote.ATTRIBUTES;
        }
        return !mode.exact() || attributes.hasXattrs(fd, item.xattrs()) ? null : NameNote.XATTRS;
    }

    /**
     * @param copy an earlier name of the same file
     * @return its inode number in the directory's file system
     */
    private long put(Directory dir, Item item, Version version, HardLinks.@Nullable Copy copy, boolean replaces)
            throws FsException, IOException {
        try (PendingFile file = new PendingFile(calls, dir.fd)) {
            if (copy == null) {
                fill(file, item, version, replaces);
                try {
                    if (dir.handsOnAcl) {
                        attributes.removeOtherAcls(file.descriptor(), item.xattrs());
                    }
                    attributes.apply(file.descriptor(), item.stat(), item.xattrs());
                } catch (FsException e) {
                    if (!replaces) {
                        // the contents are of use also where owners cannot be set
                        file.add(item.name());
                    }
                    throw e;
                }
            } else {
                file.share(calls.pinBelow(top, copy.path()));
                FileStat first = calls.stat(file.descriptor()).stat();
                if (!attributes.isCopy(file.descriptor(), first, item.stat(), item.data())
                        || !attributes.match(first, item.stat())) {
                    throw new IOException("its other name '" + NameText.decode(copy.path())
                            + "' was changed meanwhile; repeat the command");
                }
            }
            if (replaces) {
                file.replace(item.name());
            } else {
                file.add(item.name());
            }
            return calls.stat(file.descriptor()).stat().ino();
        }
    }

    private void fill(PendingFile file, Item item, Version version, boolean durable) throws FsException, IOException {
        if (!item.stat().isRegular()) {
            file.make(item);
        } else if (item.stat().size() == 0) {
            file.write(null, 0, buffer, false);
        } else {
            try (EarlierFile.Bytes contents = version.contents().open()) {
                file.write(contents, item.stat().size(), buffer, durable);
            }
        }
    }

    @Override
    public void close() throws FsException {
        later.close();
        small.close();
        Calls.close(top);
        arena.close();
        calls.close();
    }
}
