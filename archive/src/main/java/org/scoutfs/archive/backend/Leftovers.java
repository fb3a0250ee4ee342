package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Removes the temporary files that killed processes were writing. Agents and commands write at the same time, so the
 * name of each file begins with the {@link ProcessIdentity} of its writer: {@code pBOOT=NAMESPACE_PID_START_}.
 *
 * <ul>
 *   <li>The file of a process on this host is removed as soon as that process has ended, and never before.
 *   <li>Any other file is removed when it has not changed for an hour, by the clock of the store. Its writer is on
 *       another host, or in another process namespace. If that writer is still running, its write fails.
 * </ul>
 */
public final class Leftovers {
    public static final long OTHERS_SECONDS = 3600;

    private static final String PREFIX = prefix(ProcessIdentity.ofThis());

    private Leftovers() {}

    /** Returns the prefix for the names of this process's temporary files; empty if there is no /proc. */
    public static String prefix() {
        return PREFIX;
    }

    private static String prefix(@Nullable ProcessIdentity writer) {
        return writer == null ? "" : "p" + writer.text().replace('/', '=').replace(' ', '_') + "_";
    }

    /** Returns the process that writes a temporary file, or null if the file's name does not identify it. */
    private static @Nullable ProcessIdentity writer(Path temporary) {
        String name = temporary.getFileName().toString();
        int end = name.lastIndexOf('_');
        return end < 1
                ? null
                : ProcessIdentity.parse(name.substring(1, end).replace('=', '/').replace('_', ' '));
    }

    /**
     * Removes those of the given temporary files whose writers are dead.
     *
     * @param probe an unused path, at which a file is briefly created to read the store's clock
     * @return the number of bytes freed
     */
    static long remove(Iterable<Path> temporaries, Path probe) throws IOException {
        FileTime now = null;
        long freed = 0;
        for (Path path : temporaries) {
            try {
                ProcessIdentity writer = writer(path);
                boolean dead;
                if (writer != null && writer.isOfThisHost()) {
                    dead = writer.hasEnded();
                } else {
                    now = now == null ? time(probe) : now;
                    dead = now.to(TimeUnit.SECONDS)
                                    - Files.getLastModifiedTime(path).to(TimeUnit.SECONDS)
                            >= OTHERS_SECONDS;
                }
                if (dead) {
                    long size = Files.size(path);
                    Files.delete(path);
                    freed += size;
                }
            } catch (NoSuchFileException e) {
                // Its writer has finished or removed the file meanwhile.
            }
        }
        return freed;
    }

    private static FileTime time(Path probe) throws IOException {
        PrivateFiles.open(probe, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)
                .close();
        try {
            return Files.getLastModifiedTime(probe);
        } finally {
            Files.delete(probe);
        }
    }
}
