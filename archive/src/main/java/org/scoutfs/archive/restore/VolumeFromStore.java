package org.scoutfs.archive.restore;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.cli.system.FreePorts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.vfs.LocalVfs;

/**
 * Makes a volume of a {@link RestorePlan}, and writes nothing to the stores: {@link Handover} does. While it is made,
 * the volume has one quorum slot on this machine, so that no other host can mount it, and none has to be there; it gets
 * its own slots in the end.
 */
public final class VolumeFromStore {
    private VolumeFromStore() {}

    /**
     * What was restored.
     *
     * @param names in directories
     * @param earlier names that have got earlier or interim contents
     * @param empty names that are left empty
     * @param damaged names whose contents are known to be damaged
     * @param absent names whose contents are in a store that is missing
     * @param leftOut entries without an inode, and inodes without an entry. A sound catalog has none
     */
    public record Result(long inodes, long names, long earlier, long empty, long damaged, long absent, long leftOut) {}

    /** One that only this machine can lead. */
    public static String temporarySlot() throws FsException {
        return "0,127.0.0.1," + FreePorts.find(1).getFirst();
    }

    /** Slots as options of commands have them, {@code NR,ADDR,PORT}. */
    public static List<String> slots(QuorumConfig config) {
        return IntStream.range(0, QuorumConfig.SLOTS)
                .filter(config::isPresent)
                .mapToObj(nr -> nr + "," + config.slot(nr).dotted() + ","
                        + config.slot(nr).port())
                .toList();
    }

    /**
     * Puts all files into a new volume, offline, and lets it stage from the stores. Durable on return.
     *
     * @param plan {@link RestorePlan#ofVolume}
     * @param volume the same mount as the {@code vfs}
     * @param listed receives each name that has not got the contents that it had in the state
     * @throws IOException if the catalog cannot be read
     */
    public static Result fill(
            RestorePlan plan,
            LocalVfs vfs,
            Volume volume,
            VolumeRestore.Progress progress,
            Consumer<RestorePlan.Listed> listed)
            throws FsException, IOException {
        VolumeRestore.Result made =
                new VolumeRestore(vfs.fileSystem(), plan::forEach, VolumeFromStore::planned, progress).run();
        for (ArchiveStore store : plan.stores().all()) {
            Ownership.allowReading(volume, store);
        }
        volume.sync();
        Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
        plan.list(file -> {
            counts.merge(file.outcome(), 1L, Long::sum);
            listed.accept(file);
        });
        return new Result(
                made.inodes(),
                made.entries(),
                counts.entrySet().stream()
                        .filter(count -> count.getKey().isFilled())
                        .mapToLong(Map.Entry::getValue)
                        .sum(),
                counts.getOrDefault(Outcome.UNFILLED, 0L),
                counts.getOrDefault(Outcome.DAMAGED, 0L),
                counts.getOrDefault(Outcome.ABSENT, 0L),
                made.leftOut());
    }

    private static VolumeRestore.Contents.@Nullable Version planned(long ino, CatalogInode inode) {
        InodeItem item = inode.item();
        return item.size() == 0
                ? null
                : new VolumeRestore.Contents.Version(item.size(), item.dataVersion(), item.mtime());
    }
}
