package org.scoutfs.archive.copy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.backend.Transfer;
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
    record Small(long ino, VolumeFile.State state, PackWriter.Encoded object) {
        static Small of(long ino, VolumeFile.State state, byte[] contents) {
            return new Small(
                    ino, state, PackWriter.encode(Copier.version(ino, state), MemorySegment.ofArray(contents)));
        }
    }

    private final ArchiveStore store;
    private final HostClock clock;
    private final long delayNanos;
    private final Runnable wake;
    private final Map<Long, Result.Written> files = new LinkedHashMap<>();
    private @Nullable PackWriter pack;
    private long sinceNanos;
    private long gatheredBytes;

    /** The full pack that is being completed in the background. */
    private @Nullable Transfer<List<Result.Written>> previous;

    /** Whether the upload of {@link #previous} has ended. Its thread sets this. */
    private volatile boolean previousEnded;

    /**
     * Creates a packer.
     *
     * @param delayNanos how long the first file of a pack may wait for other files
     * @param wake is called when a pack {@linkplain #hasEnded has ended} in the background
     */
    Packer(ArchiveStore store, HostClock clock, long delayNanos, Runnable wake) {
        this.wake = wake;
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
        gatheredBytes += file.object().bytes().length;
    }

    /** Returns the bytes that were added since all packs were last complete. */
    long gatheredBytes() {
        return gatheredBytes;
    }

    boolean isFull() {
        PackWriter open = pack;
        return open != null && open.isFull();
    }

    /**
     * Completes the open pack in the background if the link allows it, so that the next one can be filled meanwhile.
     *
     * @return the files of the packs that are durable now
     */
    List<Result.Written> startNext() throws IOException {
        List<Result.Written> complete = awaitPrevious();
        StoreLink link = store.links().up();
        StoreLink.Slot slot = link.tryTake(0);
        if (slot == null) {
            return concat(complete, finish());
        }
        PackWriter full = Objects.requireNonNull(pack);
        List<Result.Written> inFull = List.copyOf(files.values());
        pack = null;
        files.clear();
        previous = link.start(slot, _ -> {
            try (full) {
                full.finish();
            } finally {
                previousEnded = true;
                wake.run();
            }
            return inFull;
        });
        return complete;
    }

    /** Whether {@link #poll} has files to return, or a failure to throw. Thread-safe. */
    boolean hasEnded() {
        return previousEnded;
    }

    /** Returns the files of a pack that has become durable in the background. It does not wait. */
    List<Result.Written> poll() throws IOException {
        return hasEnded() ? awaitPrevious() : List.of();
    }

    private List<Result.Written> awaitPrevious() throws IOException {
        try (Transfer<List<Result.Written>> finishing = previous) {
            previous = null;
            return finishing == null ? List.of() : finishing.await();
        } finally {
            previousEnded = false;
        }
    }

    /**
     * Completes all packs and makes them durable.
     *
     * @return the files in them
     */
    List<Result.Written> finish() throws IOException {
        PackWriter open = pack;
        if (open != null) {
            open.finish();
        }
        List<Result.Written> complete = concat(awaitPrevious(), files.values());
        close();
        return complete;
    }

    private static List<Result.Written> concat(Collection<Result.Written> first, Collection<Result.Written> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Discards the open pack, and forgets all files that were not returned yet. */
    @Override
    public void close() throws IOException {
        PackWriter open = pack;
        pack = null;
        gatheredBytes = 0;
        files.clear();
        try (open) {
            // Wait, so that no upload of this archiver goes on after the store's lock is given up.
            discardPrevious();
        }
    }

    private void discardPrevious() {
        try {
            List<Result.Written> _ = awaitPrevious();
        } catch (IOException e) {
            // Its files get no records either way.
        }
    }
}
