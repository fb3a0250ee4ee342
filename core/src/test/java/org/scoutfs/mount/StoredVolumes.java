package org.scoutfs.mount;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.testing.Needs;

/**
 * Volumes that must read back whole for ever, with what was in them: the resources under {@code volumes}. Each format
 * and store change adds what the last program before it wrote. A test that misses one fails.
 */
public final class StoredVolumes {
    private StoredVolumes() {}

    /** Unpacks an archive with its holes. */
    public static void unpack(String archive, Path into) throws IOException, InterruptedException {
        Needs.programs("tar", "xz");
        Path copy = copy(archive, into);
        Process tar = new ProcessBuilder("tar", "xSJf", copy.toString(), "-C", into.toString())
                .inheritIO()
                .start();
        if (tar.waitFor() != 0) {
            throw new IOException("cannot unpack " + archive + " (tar and xz are needed)");
        }
        Files.delete(copy);
    }

    /** A file of the collection, copied into a directory. */
    public static Path copy(String name, Path into) throws IOException {
        Path copy = into.resolve(name);
        try (InputStream stored = open(name)) {
            Files.copy(stored, copy);
        }
        return copy;
    }

    static InputStream open(String name) throws IOException {
        InputStream stored = StoredVolumes.class.getResourceAsStream("/volumes/" + name);
        if (stored == null) {
            throw new FileNotFoundException("test resource volumes/" + name + " is missing");
        }
        return stored;
    }
}
