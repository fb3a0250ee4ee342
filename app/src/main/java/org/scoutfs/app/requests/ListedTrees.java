package org.scoutfs.app.requests;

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
 * Knows which paths of a list are part of a directory that the list has named before. It remembers only the paths with
 * which the last one begins, which is enough for the order of find and of sort. One thread.
 */
final class ListedTrees {
    /** The longest comes first. */
    private final Deque<String> tops = new ArrayDeque<>();

    /** Returns false if the walk of an earlier path reaches this one. */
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

    /** A walk follows no symbolic link, stays on one file system, and enters only what it can list. */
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
            // The command reports what is wrong with it.
            return false;
        }
    }
}
