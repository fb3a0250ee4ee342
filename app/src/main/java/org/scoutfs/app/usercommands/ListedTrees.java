package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/**
 * Detects the paths in a list that lie below a directory which the list has named before. It remembers only the
 * prefixes of the last path, which is enough for the output order of find and of sort. Not thread-safe.
 */
final class ListedTrees {
    /** The earlier paths that are prefixes of the last one, longest first. */
    private final Deque<String> tops = new ArrayDeque<>();

    /** Adds the next path of the list. Returns false if the walk of an earlier path already reaches it. */
    boolean add(String path) {
        while (!tops.isEmpty() && !path.startsWith(tops.element())) {
            tops.pop();
        }
        for (String top : tops) {
            String directory = top.endsWith("/") ? top : top + "/";
            if (path.startsWith(directory) && isReached(directory, path)) {
                return false;
            }
        }
        if (!path.equals(tops.peek())) {
            tops.push(path);
        }
        return true;
    }

    /**
     * Returns whether the walk of a directory reaches a path. A walk follows no symbolic link, stays on one file
     * system, and enters only directories that it can list.
     */
    private static boolean isReached(String directory, String path) {
        try {
            String way = directory + ".";
            Path at = NameText.path(way);
            Object device = Files.getAttribute(at, "unix:dev");
            for (String name : path.substring(directory.length()).split("/", -1)) {
                if (name.isEmpty() || name.equals("..") || !Files.isReadable(at)) {
                    return false;
                }
                way += "/" + name;
                at = NameText.path(way);
                Map<String, Object> found = Files.readAttributes(at, "unix:dev,mode", LinkOption.NOFOLLOW_LINKS);
                int mode = (Integer) Objects.requireNonNull(found.get("mode"));
                if (!device.equals(found.get("dev")) || !(Modes.isRegular(mode) || Modes.isDirectory(mode))) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            // The path is kept, so that the command reports what is wrong with it.
            return false;
        }
    }
}
