package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.host.HostClock;

/**
 * Gathers small files into packs, in the order in which they are added. That is the order of their changes, and so
 * mostly the order in which they are read again. Not thread-safe.
 */
final class Packer implements AutoCloseable {
    /** A small file as it was read. */
    record Small(long ino, VolumeFile.State state, PackWriter.Encoded object) {}

    private final ArchiveStore store;
    private final HostClock clock;
    private final long delayNanos;
    private final Map<Long, Result.Written> files = new LinkedHashMap<>();
    private @Nullable PackWriter pack;
    private long sinceNanos;

    /**
     * Creates a packer.
     *
     * @param delayNanos how long the first file of a pack may wait for other files
     */
    Packer(ArchiveStore store, HostClock clock, long delayNanos) {
        this.store = store;
        this.clock = clock;
        this.delayNanos = delayNanos;
    }

    /** Whether the pack has to be finished now. */
    boolean isDue() {
        PackWriter open = pack;
        return open != null && (open.isFull() || clock.nanoTime() - sinceNanos >= delayNanos);
    }

    void add(Small file) throws IOException {
        PackWriter open = pack;
        if (open == null) {
            open = store.newPack(clock.wallTime().seconds());
            pack = open;
            sinceNanos = clock.nanoTime();
        }
        Copier.Copied copy =
                new Copier.Copied(open.add(file.object()), file.object().sha256());
        files.put(file.ino(), new Result.Written(file.ino(), file.state(), copy));
    }

    boolean isFull() {
        PackWriter open = pack;
        return open != null && open.isFull();
    }

    /**
     * Completes the open pack and makes it durable.
     *
     * @return the files in that pack
     */
    List<Result.Written> finish() throws IOException {
        PackWriter open = pack;
        if (open == null) {
            return List.of();
        }
        open.finish();
        List<Result.Written> complete = List.copyOf(files.values());
        close();
        return complete;
    }

    /** Discards the open pack, with the files that were added to it. */
    @Override
    public void close() throws IOException {
        PackWriter open = pack;
        pack = null;
        files.clear();
        if (open != null) {
            open.close();
        }
    }
}
