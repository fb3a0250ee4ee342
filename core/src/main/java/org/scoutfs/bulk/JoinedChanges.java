package org.scoutfs.bulk;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.XattrEdit;
import org.scoutfs.vfs.Vfs;

/**
 * Changes the record and the marks of one file together, so that its inode is locked and written once. This
 * optimization saves about a quarter of the daemon's time for them ({@code bench/run transfers small}).
 *
 * <p>It reports no errors. If a method returns false, the caller makes the changes one by one, which also waits for
 * space and finds the change that fails. Some may have been made already, and repeating them has the same result.
 */
record JoinedChanges(Vfs vfs, Credentials who) {
    /** Makes changes of one inode that is in use, and returns whether all were made. */
    boolean apply(List<AttributeChange> changes) {
        return changes.size() > 1 && apply(changes.getFirst().ino(), new ArrayList<>(), changes);
    }

    /** Sets a record with its marks, and returns whether all were set. */
    boolean apply(NewRecord record) throws FsException {
        return record.change().hasItsVersion(vfs)
                && apply(record.ino(), new ArrayList<>(List.of(record.change().edit())), record.marks());
    }

    private boolean apply(long ino, List<XattrEdit> edits, List<AttributeChange> further) {
        further.forEach(change -> edits.add(change.edit()));
        try {
            return edits.size() <= XattrEdit.MAX_EDITS && vfs.changeXattrs(who, ino, edits);
        } catch (FsException e) {
            return false;
        }
    }
}
