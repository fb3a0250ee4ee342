package org.scoutfs.fs;

import org.scoutfs.format.SpaceDemand;

/**
 * What a program does with one open file that is partly offline, or that it writes while space is short. Agents release
 * what the program has read, and keep what it still needs. The program's threads write it, and the mount's watch of
 * space reads it.
 */
public final class FileUse {
    private final long ino;
    private volatile long position;
    private volatile boolean active;
    private volatile boolean closed;

    public FileUse(long ino) {
        this.ino = ino;
    }

    /** A file that was written stays a written one. */
    public void reads(long offset) {
        if (position != SpaceDemand.Use.WRITTEN) {
            position = offset;
        }
        active = true;
    }

    public void writes() {
        position = SpaceDemand.Use.WRITTEN;
        active = true;
    }

    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns whether the program has read or written since the last call. */
    public boolean takeActivity() {
        boolean was = active;
        active = false;
        return was;
    }

    public SpaceDemand.Use now() {
        return new SpaceDemand.Use(ino, position);
    }
}
