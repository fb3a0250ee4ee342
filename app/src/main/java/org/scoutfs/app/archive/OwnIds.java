package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.archive.past.ListedFile;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.ProcessFiles;

/**
 * Chooses the owner, group and mode for a file that this process restores through the agent.
 *
 * @param mapped whether the process runs in a user namespace, where the volume's ids mean other users or none
 */
record OwnIds(int uid, int gid, boolean mapped) {
    static OwnIds ofProcess() {
        try {
            Path self = ProcessFiles.path(ProcessFiles.SELF, "");
            Path map = self.resolve("uid_map");
            return new OwnIds(
                    ProcessFiles.uid(ProcessFiles.SELF),
                    (Integer) Files.getAttribute(self, "unix:gid"),
                    Files.exists(map) && !Files.readString(map).matches("\\s*0\\s+0\\s+4294967295\\s*"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read /proc/self", e);
        }
    }

    /** Returns an inode with these ids. A group of {@link ListedFile#ANY_ID} stays that of the new file. */
    CatalogInode applyTo(CatalogInode inode) {
        InodeItem item = inode.item().copy();
        item.setUid(item.uid() == ListedFile.ANY_ID ? uid : item.uid());
        item.setGid(mapped || item.gid() == ListedFile.ANY_ID && uid == 0 ? gid : item.gid());
        item.setMode(mapped ? item.mode() & ~Modes.S_ISGID : item.mode());
        return inode.withItem(item);
    }
}
