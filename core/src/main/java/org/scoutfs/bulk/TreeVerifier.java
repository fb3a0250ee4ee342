package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/**
 * Looks whether everything is there that a {@link TreeWriter} has made of the same batch: {@link Outcome#SAME} or
 * {@link Outcome#DIFFERENT}. Changes nothing.
 */
final class TreeVerifier extends Batch {
    private static final int PIECE_BYTES = 1 << 18;

    private final KeptAttributes kept;

    TreeVerifier(Vfs vfs, Credentials who, CallerNames names) {
        super(vfs, who, names);
        this.kept = new KeptAttributes(vfs, who);
    }

    @Override
    int enter(DirectoryStack path, BulkEntry entry) throws FsException {
        path.enter(entry.name());
        return Outcome.SAME;
    }

    @Override
    int run(DirectoryStack path, BulkEntry entry) throws FsException {
        if (entry.kind() == BulkEntry.Kind.REMOVE || entry.kind() == BulkEntry.Kind.COMPARE) {
            return Outcome.SAME;
        }
        Attributes found = vfs.lookup(who, path.dir(), entry.name());
        try {
            boolean same = switch (entry.kind()) {
                case FILE -> hasAttributes(found, entry) && holds(found, 0, entry.data());
                case DATA ->
                    Modes.isRegular(found.mode()) && holds(found, entry.stat().size(), entry.data());
                case SYMLINK ->
                    hasAttributes(found, entry)
                            && Arrays.equals(
                                    vfs.readlink(who, found.ino()), entry.data().toArray(ValueLayout.JAVA_BYTE));
                case SPECIAL ->
                    hasAttributes(found, entry) && found.rdev() == entry.stat().rdev();
                case SET -> hasAttributes(found, entry);
                case LINK -> found.nlink() > 1;
                case MATCH -> hasAttributes(found, entry) && matches(found, entry);
                default -> throw new FsException(Errno.EINVAL);
            };
            return same ? Outcome.SAME : Outcome.DIFFERENT;
        } finally {
            vfs.forget(found.ino(), 1);
        }
    }

    private boolean hasAttributes(Attributes found, BulkEntry entry) throws FsException {
        FileStat wanted = entry.stat();
        boolean same = (found.mode() & Modes.S_IFMT) == wanted.type()
                && (!wanted.isRegular() || found.size() == wanted.size())
                && found.mtime().equals(wanted.mtime());
        var ownership = kept.ownership(wanted, found.uid(), found.gid());
        same &= ownership.uid() == found.uid() && ownership.gid() == found.gid();
        same &= wanted.isSymlink() || ownership.mode() == (found.mode() & Modes.PERMISSIONS);
        for (Xattr xattr : entry.xattrs()) {
            same = same && has(found.ino(), xattr);
        }
        return same;
    }

    private boolean matches(Attributes found, BulkEntry entry) throws FsException {
        if (entry.data().byteSize() < Long.BYTES
                || !Modes.isRegular(found.mode())
                || found.size() > BulkOrder.CONTENT_BYTES) {
            throw new FsException(Errno.EINVAL);
        }
        if (found.ino() != entry.stat().ino()
                || found.nlink() != 1
                || vfs.getVersions(found.ino()).dataVersion() != Le.u64(entry.data(), 0)) {
            return false;
        }
        for (byte[] name : vfs.listxattr(who, found.ino())) {
            if (entry.xattrs().stream().noneMatch(xattr -> Arrays.equals(xattr.name(), name))) {
                return false;
            }
        }
        try {
            return found.offlineBlocks() > 0
                    || MessageDigest.isEqual(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(TreeReader.contents(vfs, who, found.ino(), (int) found.size())),
                            entry.data().asSlice(Long.BYTES).toArray(ValueLayout.JAVA_BYTE));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private boolean has(long ino, Xattr xattr) throws FsException {
        try {
            return Arrays.equals(vfs.getxattr(who, ino, xattr.name()), xattr.value());
        } catch (FsException e) {
            if (e.errno() == Errno.ENODATA) {
                return false;
            }
            throw e;
        }
    }

    private boolean holds(Attributes found, long offset, MemorySegment data) throws FsException {
        OpenFile file = vfs.open(who, found.ino(), Modes.O_NOATIME);
        try {
            MemorySegment piece = MemorySegment.ofArray(new byte[(int) Math.min(PIECE_BYTES, data.byteSize())]);
            for (long done = 0; done < data.byteSize(); ) {
                MemorySegment to = piece.asSlice(0, Math.min(PIECE_BYTES, data.byteSize() - done));
                int n = vfs.read(file, offset + done, to);
                if (n == 0 || to.asSlice(0, n).mismatch(data.asSlice(done, n)) >= 0) {
                    return false;
                }
                done += n;
            }
            return true;
        } finally {
            vfs.release(file);
        }
    }
}
