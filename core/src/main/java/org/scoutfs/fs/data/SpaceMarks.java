package org.scoutfs.fs.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.ExtendedAttributes;
import org.scoutfs.fs.FsContext;
import org.scoutfs.fs.Inode;

/** Reads and sets the marks of the root directory for the mount itself. The caller holds no lock. */
record SpaceMarks(FsContext fs, ExtendedAttributes xattrs, Credentials administrator) {
    private static final long ROOT = 1;

    /** Returns null if no agent offers to make room. */
    @Nullable
    SpaceOffer offer() throws FsException {
        Inode root = fs.inodes().pin(ROOT);
        try {
            byte[] text = xattrs.get(administrator, root, SpaceOffer.NAME.getBytes(UTF_8));
            return SpaceOffer.parse(new String(text, UTF_8));
        } catch (FsException e) {
            if (e.errno() == Errno.ENODATA) {
                return null;
            }
            throw e;
        } finally {
            fs.inodes().unpin(root);
        }
    }

    /** @param text null removes the mark */
    void set(String name, @Nullable String text) throws FsException {
        Inode root = fs.inodes().pin(ROOT);
        try {
            xattrs.set(administrator, root, name.getBytes(UTF_8), text == null ? null : text.getBytes(UTF_8), 0, false);
        } finally {
            fs.inodes().unpin(root);
        }
    }
}
