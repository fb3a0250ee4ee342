package org.scoutfs.fs.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.fs.Inode;
import org.scoutfs.fs.Modification;

/**
 * Keeps the {@link OfflineVersion} of files true. An archive agent finds contents by the version of the file, and some
 * changes raise that version without waiting for offline blocks. Without the attribute the agent could not tell such a
 * file from one that was released before it was archived.
 *
 * <p>The caller has locked and expected the inode, and has a hold: attribute and change are in one transaction.
 */
final class OfflineVersions {
    private static final byte[] NAME = OfflineVersion.NAME.getBytes(US_ASCII);

    private OfflineVersions() {}

    /**
     * Before a change that raises the version by one and may leave blocks offline. Writes the inode, so the caller
     * copies it afterwards.
     */
    static void beforeChange(DataContext data, Modification m, Inode inode) throws FsException {
        if (inode.item().offlineBlocks() == 0) {
            return;
        }
        byte[] stored = data.xattrs().getWithin(m, inode, NAME);
        OfflineVersion before = stored == null ? null : OfflineVersion.parse(new String(stored, US_ASCII));
        String text = OfflineVersion.next(inode.ino(), inode.item(), before).text();
        InodeItem changed = inode.copyForChange();
        data.xattrs().setWithin(m, inode, changed, NAME, text.getBytes(US_ASCII));
        m.updateInPlace(inode, changed, false);
    }

    /** Before blocks of the present version become offline. */
    static void beforeRelease(DataContext data, Modification m, Inode inode, InodeItem changed) throws FsException {
        if (changed.nextXattrId() != 0) {
            data.xattrs().setWithin(m, inode, changed, NAME, null);
        }
    }
}
