package org.scoutfs.archive.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;

/**
 * Removes the objects that killed agents were writing. Only the agent with the lock of the store writes objects, so for
 * the next one that gets it all others are dead. But some network file systems keep locks to each host. So this is
 * taken for certain only of agents of the same start of the same kernel; what others wrote, also earlier releases, has
 * to be unchanged for an hour by the clock of the store. A writer whose file is removed all the same copies again.
 */
public final class Leftovers {
    public static final long OTHERS_SECONDS = 3600;

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final int BOOT_DIGITS = 8;

    private Leftovers() {}

    /** What temporary objects of this start of this kernel begin with; empty if that is not known. */
    public static String prefix() {
        try {
            return Files.readString(BOOT_ID).substring(0, BOOT_DIGITS) + "-";
        } catch (IOException | StringIndexOutOfBoundsException e) {
            return "";
        }
    }

    /**
     * Called with the lock of the store.
     *
     * @param temporaries all but those of this process
     * @param probe a name for a file that tells the time
     * @return bytes that were freed
     */
    public static long remove(Iterable<Path> temporaries, Path probe) throws IOException {
        String here = prefix();
        FileTime now = null;
        long freed = 0;
        for (Path path : temporaries) {
            try {
                boolean dead = !here.isEmpty() && path.getFileName().toString().startsWith(here);
                if (!dead) {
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
