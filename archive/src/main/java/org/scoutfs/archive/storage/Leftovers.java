package org.scoutfs.archive.storage;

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
 *   <li>The file of a process of this host goes as soon as that process has ended, and never before.
 *   <li>Any other file goes when it is unchanged for an hour, by the clock of the store. Its writer is on another host,
 *       in another namespace of processes, or of an earlier release. If it lives all the same, its write fails.
 * </ul>
 *
 * <p>Agents of earlier releases at once remove the files whose names begin with the id of this boot. The letter before
 * it makes them wait for the hour.
 */
public final class Leftovers {
    public static final long OTHERS_SECONDS = 3600;

    private static final String PREFIX = prefix(ProcessIdentity.ofThis());

    private Leftovers() {}

    /** Returns what the names of the temporary files of this process begin with; empty where there is no /proc. */
    public static String prefix() {
        return PREFIX;
    }

    private static String prefix(@Nullable ProcessIdentity writer) {
        return writer == null ? "" : "p" + writer.text().replace('/', '=').replace(' ', '_') + "_";
    }

    /** Returns null if the name does not tell. */
    private static @Nullable ProcessIdentity writer(Path temporary) {
        String name = temporary.getFileName().toString();
        int end = name.lastIndexOf('_');
        return end < 1
                ? null
                : ProcessIdentity.parse(name.substring(1, end).replace('=', '/').replace('_', ' '));
    }

    /**
     * @param probe a name for a file that tells the time
     * @return bytes that were freed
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
                // a writer has finished it or given it up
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
