package org.scoutfs.common.system;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Walks a tree with its levels on the heap: any user can nest directories more deeply than a thread's stack allows.
 * Commands use it for every tree that the mount does not walk for them. One thread.
 */
public final class DepthFirstWalk implements AutoCloseable {
    private final Deque<Level> levels = new ArrayDeque<>();

    /** A directory that the walk is in. */
    public interface Level {
        /** Handles the next entry, and may {@link #enter} it. Returns false if there was none left. */
        boolean step();

        /** Is called once: after everything below the directory, or when the walk is closed. */
        void leave();
    }

    /** Makes a directory the one whose entries come next. */
    public void enter(Level directory) {
        levels.push(directory);
    }

    /** Handles one entry, or leaves one directory. Returns false if the walk was at its end already. */
    public boolean step() {
        if (levels.isEmpty()) {
            return false;
        }
        if (!levels.element().step()) {
            levels.pop().leave();
        }
        return true;
    }

    /** Returns when all entered directories have been left. */
    public void run() {
        while (!levels.isEmpty()) {
            step();
        }
    }

    /** Leaves the directories that a failure has left open. */
    @Override
    public void close() {
        while (!levels.isEmpty()) {
            levels.pop().leave();
        }
    }
}
