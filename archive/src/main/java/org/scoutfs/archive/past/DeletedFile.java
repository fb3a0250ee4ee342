package org.scoutfs.archive.past;

import java.util.List;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.catalog.CatalogInode;

/**
 * A file or directory that is in an earlier state of the catalog, but no longer in the volume.
 *
 * @param names the path to the file from the requested path; empty for the requested path itself
 * @param state the last state that has the file under this path
 * @param inode only the attributes that stat(2) shows
 * @param stored what the archive had of the file's contents in that state
 */
public record DeletedFile(
        List<byte[]> names, CatalogState state, long ino, CatalogInode inode, PathHistory.Stored stored) {}
