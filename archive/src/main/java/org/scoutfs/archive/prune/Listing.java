package org.scoutfs.archive.prune;

import java.io.IOException;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.error.FsException;

/** The objects that a folder of a storage had at one time, in the order of their names. One thread. */
public final class Listing implements AutoCloseable {
    private final SortedLines lines;

    /** Receives objects. */
    @FunctionalInterface
    public interface Visitor {
        void visit(ObjectStorage.Info object) throws FsException, IOException;
    }

    public Listing(long memoryBytes) {
        this.lines = new SortedLines(memoryBytes);
    }

    /** Adds a folder, without names that no storage gives. */
    public void add(ObjectStorage storage, String folder) throws IOException {
        storage.forEach(folder, object -> {
            if (object.name().chars().allMatch(c -> c > ' ' && c <= '~')) {
                lines.add(object.name() + " " + object.bytes() + " " + object.modifiedSeconds() + " " + object.cold());
            }
            return true;
        });
    }

    public void forEach(Visitor visitor) throws FsException, IOException {
        SortedLines.Cursor cursor = lines.cursor();
        for (String line = cursor.next(); line != null; line = cursor.next()) {
            String[] words = line.split(" ", -1);
            visitor.visit(new ObjectStorage.Info(
                    words[0], Long.parseLong(words[1]), Long.parseLong(words[2]), Boolean.parseBoolean(words[3]), ""));
        }
    }

    Names names() throws IOException {
        return new Names(lines.cursor());
    }

    /** Names of objects, which are asked for in their order. */
    record Names(SortedLines.Cursor cursor) {
        boolean contains(String name) throws IOException {
            return cursor.seek(name + " ");
        }

        boolean containsFolder(String name) throws IOException {
            return cursor.seek(name + "/");
        }
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
