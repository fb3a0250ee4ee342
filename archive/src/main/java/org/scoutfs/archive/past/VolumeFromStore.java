package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.common.system.FreePorts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.vfs.LocalVfs;

/**
 * Creates a volume from a {@link RestorePlan}. It writes nothing to the stores; {@link Handover} does that. During the
 * restore, the volume has a single quorum slot on this machine, so that no other host can mount it or is needed. It
 * gets its real slots at the end.
 */
public final class VolumeFromStore {
    private VolumeFromStore() {}

    /**
     * The counts of what was restored.
     *
     * @param names all names in directories
     * @param earlier names that got earlier or interim contents
     * @param empty names whose files are left empty
     * @param damaged names whose contents are known to be damaged
     * @param absent names whose contents are in a missing store
     * @param leftOut entries without an inode, and inodes without an entry. An intact catalog has none
     */
    public record Result(long inodes, long names, long earlier, long empty, long damaged, long absent, long leftOut) {}

    /** Returns a quorum slot on the loopback address, so that only this machine can lead the volume. */
    public static String temporarySlot() throws FsException {
        return "0,127.0.0.1," + FreePorts.find(1).getFirst();
    }

    /** Returns the quorum slots in the form that command options use, {@code NR,ADDR,PORT}. */
    public static List<String> slots(QuorumConfig config) {
        return IntStream.range(0, QuorumConfig.SLOTS)
                .filter(config::isPresent)
                .mapToObj(nr -> nr + "," + config.slot(nr).dotted() + ","
                        + config.slot(nr).port())
                .toList();
    }

    /**
     * Creates all files, offline, in a new volume, and lets that volume stage from the stores. The result is durable on
     * return.
     *
     * @param plan from {@link RestorePlan#ofVolume}
     * @param volume the same mount as {@code vfs}
     * @param listed receives each name that did not get the contents that it had in the state
     * @throws IOException if the catalog cannot be read
     */
    public static Result fill(
            RestorePlan plan,
            LocalVfs vfs,
            Volume volume,
            VolumeRestore.Progress progress,
            Consumer<RestorePlan.Listed> listed)
            throws FsException, IOException {
        return finish(restore(plan, vfs, progress).run(), plan, volume, listed);
    }

    /**
     * Goes on like {@link #fill} with a volume whose restore was cut off. Returns null unless that restore had the same
     * plan.
     */
    public static @Nullable Result resume(
            RestorePlan plan,
            LocalVfs vfs,
            Volume volume,
            VolumeRestore.Progress progress,
            Consumer<RestorePlan.Listed> listed)
            throws FsException, IOException {
        VolumeRestore.Result made = restore(plan, vfs, progress).resume();
        return made == null ? null : finish(made, plan, volume, listed);
    }

    private static VolumeRestore restore(RestorePlan plan, LocalVfs vfs, VolumeRestore.Progress progress) {
        return new VolumeRestore(vfs.fileSystem(), plan::forEach, VolumeFromStore::planned, progress);
    }

    private static Result finish(
            VolumeRestore.Result made, RestorePlan plan, Volume volume, Consumer<RestorePlan.Listed> listed)
            throws FsException, IOException {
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
