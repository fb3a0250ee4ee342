package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.TreeWalk.Taken;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.PinLimits;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.CallerThread;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Runs one {@link UserRequest}: finds its files, checks the caller's rights, and has {@link UserMarks} change them.
 * Changes are durable on return.
 *
 * <p>Every order needs a regular file that the caller owns or may read; of other files it learns nothing. A release
 * also needs ownership or write permission. Requests and pins of other users are only for the administrator to remove.
 */
final class UserOrders implements TreeWalk.Visitor {
    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final byte[] NO_NAME = {};

    /** What an order can add to the facts of a file. */
    private static final int NEW_MARKS_BYTES = 512;

    private final BulkOrder order;
    private final Vfs vfs;
    private final Credentials who;
    private final long uid;
    private final CallerNames names;
    private final UserRequest request;
    private final WalkReply reply;

    private LongSupplier placeBytes = () -> 0;
    private long nowSeconds;
    private @Nullable PinAccount pins;

    /** The first line of {@link FileFacts#ARCHIVE_SETTINGS}; empty if the volume has none. */
    private String unusableStores = "";

    /** The directory of the last path of a list; null if it could not be entered. */
    private @Nullable String entered;

    /** Set by a failure that all further files would have too. */
    private boolean stopped;

    private UserOrders(
            BulkOrder order, Vfs vfs, Credentials who, CallerNames names, UserRequest request, MemorySegment out) {
        this.order = order;
        this.vfs = vfs;
        this.who = who;
        this.uid = Integer.toUnsignedLong(who.uid());
        this.names = names;
        this.request = request;
        this.reply = new WalkReply(out.asSlice(UserAnswer.HEADER), () -> placeBytes.getAsLong());
    }

    /** @return bytes of the answer */
    static int run(
            BulkOrder order,
            Vfs vfs,
            Credentials who,
            CallerNames names,
            long open,
            MemorySegment in,
            MemorySegment out)
            throws FsException {
        UserOrders batch = new UserOrders(order, vfs, who, names, UserRequest.decode(in), out);
        batch.unusableStores = unusableStores(vfs);
        int used = order.changes() ? batch.change(open) : batch.visit(open);
        PinAccount pins = batch.pins;
        UserAnswer.writeHeader(
                out, pins == null ? 0 : pins.pinnedBytes(), pins == null ? new PinLimits(0, 0) : pins.limits());
        return UserAnswer.HEADER + used;
    }

    private static String unusableStores(Vfs vfs) throws FsException {
        try {
            byte[] settings =
                    vfs.getxattr(SimpleCredentials.root(), Vfs.ROOT_INO, NameText.encode(FileFacts.ARCHIVE_SETTINGS));
            return NameText.decode(settings).lines().findFirst().orElse("");
        } catch (FsException e) {
            if (e.errno() == Errno.ENODATA) {
                return "";
            }
            throw e;
        }
    }

    private int change(long open) throws FsException {
        ArchiveFiles.Requests mount = vfs.archiveFiles().requests();
        nowSeconds = mount.nowSeconds();
        if (order != BulkOrder.PIN) {
            return visitAndCommit(open);
        }
        CallerThread.lock(mount.pinMutex(), "another batch of pins");
        try {
            PinAccount account = new PinAccount(vfs, uid, isAdministrator(), nowSeconds);
            pins = account;
            int used = visitAndCommit(open);
            account.confirm();
            return used;
        } finally {
            mount.pinMutex().unlock();
        }
    }

    private int visitAndCommit(long open) throws FsException {
        int used = visit(open);
        vfs.fsync(Vfs.ROOT_INO);
        vfs.archiveQueries().refreshIndexes();
        return used;
    }

    private int visit(long open) throws FsException {
        if (request.place().byteSize() == 0) {
            try (DirectoryStack way = new DirectoryStack(vfs, who, open)) {
                for (String path : request.paths()) {
                    Batch.stopIfKilled();
                    if (named(way, path) == Taken.NO) {
                        break;
                    }
                }
            }
            return reply.finish(new WalkPlace(List.of()));
        }
        try (TreeWalk walk = new TreeWalk(vfs, who, names, open, WalkPlace.read(request.place()), _ -> this)) {
            placeBytes = walk::placeBytes;
            walk.run();
            return reply.finish(walk.place());
        }
    }

    private Taken named(DirectoryStack way, String path) {
        try {
            if (path.isEmpty()) {
                return regular(vfs.getattr(way.root()));
            }
            int name = path.lastIndexOf('/') + 1;
            enter(way, path.substring(0, name));
            Attributes found = lookUp(way.dir(), path.substring(name));
            try {
                return regular(found);
            } finally {
                vfs.forget(found.ino(), 1);
            }
        } catch (FsException e) {
            return failed(NO_NAME, e);
        }
    }

    /** Goes to a directory, unless the path before has led there. Its path is empty or ends with a slash. */
    private void enter(DirectoryStack way, String directory) throws FsException {
        if (directory.equals(entered)) {
            return;
        }
        entered = null;
        way.close();
        for (int at = 0; at < directory.length(); at = directory.indexOf('/', at) + 1) {
            way.push(lookUp(way.dir(), directory.substring(at, directory.indexOf('/', at))));
        }
        entered = directory;
    }

    private Attributes lookUp(long dir, String step) throws FsException {
        byte[] name = NameText.encode(step);
        names.check(dir, name);
        return vfs.lookup(who, dir, name);
    }

    private Taken regular(Attributes found) throws FsException {
        if (Modes.isRegular(found.mode())) {
            return file(0, NO_NAME, found);
        }
        throw new FsException(
                Modes.isDirectory(found.mode())
                        ? Errno.EISDIR
                        : Modes.isSymlink(found.mode()) ? Errno.ELOOP : Errno.ENXIO);
    }

    @Override
    public Taken file(long dir, byte[] name, Attributes found) {
        if (!Modes.isRegular(found.mode())) {
            return Taken.YES;
        }
        if (stopped) {
            return Taken.NO;
        }
        try {
            if (found.uid() != who.uid()) {
                vfs.access(who, found.ino(), order == BulkOrder.REQUEST_RELEASE ? READ | WRITE : READ);
            }
            FileFacts facts = FileFacts.of(vfs, found, false);
            BulkEntry entry = entry(name, facts, false);
            if (!reply.hasRoom(entry.bytes() + NEW_MARKS_BYTES)) {
                return reply.isEmpty() ? failed(name, new FsException(Errno.E2BIG)) : Taken.NO;
            }
            if (!order.changes()) {
                return reply.add(entry);
            }
            UserMarks marks = new UserMarks(vfs, uid, facts);
            apply(marks);
            return reply.add(marks.isChanged() ? entry(name, marks.facts(), true) : entry);
        } catch (FsException e) {
            return failed(name, e);
        }
    }

    private BulkEntry entry(byte[] name, FileFacts facts, boolean changed) {
        MemorySegment data = MemorySegment.ofArray(shown(facts).encode());
        return new BulkEntry(BulkEntry.Kind.FILE, changed, 0, name, FileStat.NONE, List.of(), data);
    }

    private FileFacts shown(FileFacts facts) {
        if (order == BulkOrder.PIN || request.argument() != UserRequest.ONLY_REQUESTS) {
            return unusableStores.isEmpty() ? facts : facts.with(FileFacts.ARCHIVE_SETTINGS, unusableStores);
        }
        Map<String, String> requests = new HashMap<>();
        facts.attributes().forEach((name, value) -> {
            if (name.equals(FailureMark.NAME)
                    || IndexMark.Kind.STAGE.parse(name) != null
                    || IndexMark.Kind.RELEASE.parse(name) != null) {
                requests.put(name, value);
            }
        });
        return new FileFacts(facts.stat(), facts.version(), facts.metaSeq(), facts.ctime(), requests, List.of());
    }

    private void apply(UserMarks marks) throws FsException {
        switch (order) {
            case REQUEST_STAGE -> marks.stage();
            case REQUEST_RELEASE -> marks.release(nowSeconds);
            case CANCEL -> marks.cancel(cancelled(), isAdministrator());
            case PIN -> Objects.requireNonNull(pins).pin(marks, request.argument());
            case UNPIN -> marks.unpin(isAdministrator());
            default -> throw new IllegalStateException(order + " is no order of users");
        }
    }

    private IndexMark.Kind cancelled() throws FsException {
        for (IndexMark.Kind kind : List.of(IndexMark.Kind.STAGE, IndexMark.Kind.RELEASE)) {
            if (kind.major() == request.argument()) {
                return kind;
            }
        }
        throw new FsException(Errno.EINVAL);
    }

    /** Root of a container is not. */
    private boolean isAdministrator() {
        return who.capable(Capability.SYS_ADMIN);
    }

    @Override
    public Taken enter(byte[] name, Attributes found) {
        return stopped ? Taken.NO : reply.add(BulkEntry.enter(name));
    }

    @Override
    public Taken leave(long dir, byte[] name, boolean flawed) {
        return reply.add(BulkEntry.leave());
    }

    @Override
    public Taken failed(byte[] name, FsException why) {
        if (stopped) {
            return Taken.NO;
        }
        stopped = switch (why.errno()) {
            case EDQUOT, ERANGE, ENOSPC, EROFS, EINTR -> true;
            default -> false;
        };
        return reply.add(BulkEntry.failed(name, why.errno()));
    }
}
