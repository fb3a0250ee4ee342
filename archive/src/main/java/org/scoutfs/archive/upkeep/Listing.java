package org.scoutfs.archive.upkeep;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.error.FsException;

/** A snapshot of the objects in folders of a storage, sorted by name. Not thread-safe. */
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

    /**
     * Adds the objects of a folder. Skips names with spaces, control or non-ASCII characters, which the archive never
     * uses.
     */
    public void add(ObjectStorage storage, String folder) throws IOException {
        storage.forEach(folder, object -> {
            if (object.name().chars().allMatch(c -> c > ' ' && c <= '~')) {
                lines.add(object.name() + " " + object.bytes() + " " + object.modifiedSeconds() + " " + object.cold());
            }
            return true;
        });
    }

    public void forEach(Visitor visitor) throws FsException, IOException {
        lines.sort();
        SortedLines.Cursor cursor = lines.cursor();
        for (String line = cursor.next(); line != null; line = cursor.next()) {
            visitor.visit(parse(line));
        }
    }

    /** Returns an object by its name, in any order; null if the listing lacks it. */
    public ObjectStorage.@Nullable Info find(String name) throws IOException {
        return lines.startingWith(name + " ").stream()
                .map(Listing::parse)
                .findFirst()
                .orElse(null);
    }

    private static ObjectStorage.Info parse(String line) {
        String[] words = line.split(" ", -1);
        return new ObjectStorage.Info(
                words[0], Long.parseLong(words[1]), Long.parseLong(words[2]), Boolean.parseBoolean(words[3]), "");
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
