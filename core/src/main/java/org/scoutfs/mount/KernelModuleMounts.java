package org.scoutfs.mount;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.scoutfs.libc.ProcessFiles;

/**
 * The mounts of the kernel module on this machine, as sysfs shows them: {@code fs/scoutfs} has a directory
 * {@code f.FFFFFF.r.RRRRRR} for each, named by the top 24 bits of the ids of its volume and of itself
 * (spec/interfaces/differences.md#what-passes-through-fuse).
 */
final class KernelModuleMounts {
    private final List<Path> places;

    /** {@code scoutfs-sysfs-shadow} covers {@code /sys/fs} for the programs that it runs, not for the first process. */
    KernelModuleMounts() {
        this(List.of(Path.of("/sys"), ProcessFiles.path(1, "root/sys")));
    }

    /** @param places where sysfs may be mounted */
    KernelModuleMounts(List<Path> places) {
        this.places = places;
    }

    /** Whether it is certain that no mount of this id is among them. */
    boolean lacks(long rid) {
        for (Path sysfs : places) {
            try {
                Path all = sysfs.resolve("fs");
                if (device(all).equals(device(sysfs.resolve("kernel")))) {
                    return lacks(all.resolve("scoutfs"), rid);
                }
            } catch (IOException e) {
                // not mounted, or not for us to see
            }
        }
        return false;
    }

    private static boolean lacks(Path mounts, long rid) throws IOException {
        if (Files.notExists(mounts)) {
            return true;
        }
        String names = String.format(Locale.ROOT, "f.*.r.%06x", rid >>> 40);
        try (DirectoryStream<Path> found = Files.newDirectoryStream(mounts, names)) {
            return !found.iterator().hasNext();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static Object device(Path directory) throws IOException {
        return Files.getAttribute(directory, "unix:dev");
    }
}
