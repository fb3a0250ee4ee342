package org.scoutfs.archive.past;

import java.util.List;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.catalog.CatalogInode;

/**
 * A file or directory that an earlier state has, and the volume no longer.
 *
 * @param names lead to it from the path that was asked for; there are none for that path itself
 * @param state is the last one that has it under this path
 * @param inode has no more than stat(2) shows
 * @param stored says what the archive had of its contents in that state
 */
public record DeletedFile(
        List<byte[]> names, CatalogState state, long ino, CatalogInode inode, PathHistory.Stored stored) {}
