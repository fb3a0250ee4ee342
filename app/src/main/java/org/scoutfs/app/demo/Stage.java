package org.scoutfs.app.demo;

import java.io.IOException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;

/** Where the demo mounts its volume. One thread uses it; any thread may unmount it. */
interface Stage {
    /** Mounts the volume; returns when it answers. */
    void mount() throws IOException, FsException;

    /** The mounted volume as the archive agent sees it. The caller closes it. */
    Volume volume() throws FsException;

    /** Makes a file in the root. */
    void write(String name, byte[] contents) throws IOException, FsException;

    /** Reads a file in the root. Any thread; an interrupt ends a wait for offline contents. */
    byte[] read(String name) throws IOException, FsException;

    /** Removes a file of the root. */
    void remove(String name) throws IOException, FsException;

    /** Lets the volume use so much of its data device. */
    void resizeData(long bytes) throws FsException;

    /** Returns when everything so far is durable. */
    void sync() throws IOException, FsException;

    /** Unmounts; returns when the mount has left the cluster. */
    void unmount() throws IOException, FsException;
}
