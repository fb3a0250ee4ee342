package org.scoutfs.archive.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.BulkStage;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.common.ByteSizes;
import org.scoutfs.common.FreePorts;
import org.scoutfs.device.Access;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;

/**
 * Makes a volume of a catalog. While it is made, the volume has one quorum slot on this machine, so that no other host
 * can mount it, and none has to be there; it gets its own slots in the end.
 */
public final class VolumeFromStore {
    private final CatalogSource catalog;

    public VolumeFromStore(CatalogSource catalog) {
        this.catalog = catalog;
    }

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
     * What came of it.
     *
     * @param fsid of the new volume
     */
    public record Filled(long fsid, VolumeRestore.Result result) {}

    /**
     * Makes stores those of a volume that was made of a state of the first one.
     *
     * @param fsid of that volume
     */
    public static void giveStores(List<ArchiveStore> stores, CatalogState state, long fsid, HostClock clock)
            throws IOException {
        for (ArchiveStore store : stores) {
            Catalog catalog = new Catalog(store.storage(), clock);
            CatalogState same = store == stores.getFirst() ? state : catalog.at(state.unixSeconds());
            CatalogState begin = same == null ? catalog.latest() : same;
            if (begin != null) {
                catalog.renew(begin);
            }
            store.giveTo(fsid);
        }
    }

    /**
     * Puts all files into a new volume with a {@link #temporarySlot}.
     *
     * @param stage whether their contents come back before this returns
     */
    public Filled fill(Host host, Path meta, Path data, List<ArchiveStore> stores, boolean stage, AgentLog log)
            throws FsException, IOException, InterruptedException {
        return fill(
                host,
                meta,
                data,
                new StoredVersions(stores),
                (done, all) -> log.progress(
                        all == 0
                                ? "%,d inodes counted".formatted(done)
                                : "%,d of %,d inodes restored".formatted(done, all)),
                made -> {
                    if (stage) {
                        long lost;
                        try (BulkStage all = new BulkStage(made, new Sources(made, stores, false), host, log)) {
                            all.addAll();
                            lost = all.finish();
                        }
                        log.plain("brought back %,d files, %s; the stores lack %,d"
                                .formatted(
                                        log.get(AgentCount.FILES_STAGED),
                                        ByteSizes.humanSpaced(log.get(AgentCount.BYTES_STAGED)),
                                        lost));
                    }
                });
    }

    /** What is done with the new volume before it is unmounted. */
    @FunctionalInterface
    interface Afterwards {
        void with(Volume volume) throws FsException, IOException, InterruptedException;
    }

    /** Puts all files into a new volume with a {@link #temporarySlot}. */
    Filled fill(
            Host host,
            Path meta,
            Path data,
            VolumeRestore.Contents contents,
            VolumeRestore.Progress progress,
            Afterwards afterwards)
            throws FsException, IOException, InterruptedException {
        try (Mount mount = Mount.open(host, meta, data, MountOptions.parse("quorum_slot_nr=0,exclusive"))) {
            VolumeRestore.Result result =
                    new VolumeRestore(mount.vfs().fileSystem(), catalog, contents, progress).run();
            afterwards.with(
                    new EmbeddedVolume(host, mount, () -> FileDevice.open(meta, Access.READ_ONLY, Sharing.SHARED)));
            return new Filled(mount.fsid(), result);
        }
    }
}
