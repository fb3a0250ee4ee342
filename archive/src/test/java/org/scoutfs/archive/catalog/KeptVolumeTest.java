package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.catalog.CatalogView;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.catalog.RandomChanges;
import org.scoutfs.device.Access;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MkfsImage;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;

/** The catalog of a real volume that changes, as of each moment. */
@Tag("slow")
class KeptVolumeTest {
    private static final int PORT = 27917;
    private static final long BYTES = 64L << 30;
    private static final long SEED = 50;

    private final CatalogFixture clock = new CatalogFixture();

    @Test
    void everyStateHasWhatTheMountShowed() throws Exception {
        MemoryDevice meta = MemoryDevice.create("meta", BYTES);
        MemoryDevice data = MemoryDevice.create("data", BYTES);
        for (MkfsImage.Write write : MkfsImage.of(new MkfsParameters(
                        BYTES,
                        BYTES,
                        PORT,
                        new UUID(1, PORT),
                        Timespec.ZERO,
                        2,
                        List.of(new MkfsParameters.QuorumSlot(0, InetAddr.parse("127.0.0.1", PORT))),
                        0))
                .writes()) {
            (write.device() == MkfsImage.Device.META ? meta : data).write(write.offsetBytes(), write.bytes());
        }
        Catalog catalog = clock.catalog(new MemoryStorage(() -> clock.seconds), SEED);
        RandomChanges changes = new RandomChanges(new Random(SEED), 300);
        Map<CatalogState, Map<String, String>> shown = new TreeMap<>();
        try (Host host = Host.system();
                Mount mount = Mount.open(
                        host,
                        meta.open(Access.READ_WRITE),
                        data.open(Access.READ_WRITE),
                        MountOptions.parse("quorum_slot_nr=0"));
                CommittedCatalog committed = new CommittedCatalog(host, meta);
                CatalogKeeper keeper = TestCatalogs.keeper(catalog, committed::read, clock)) {
            for (int round = 0; round < 40; round++) {
                for (int i = 0; i < 200; i++) {
                    changes.change(mount.vfs());
                }
                mount.vfs().syncfs();
                clock.seconds += 60;
                CatalogState state = TestCatalogs.update(keeper);
                assertThat(state).isNotNull();
                shown.put(state, CatalogView.treeOf(mount.vfs()));
                keeper.merge();
            }
        }
        for (Map.Entry<CatalogState, Map<String, String>> state : shown.entrySet()) {
            CatalogView view = new CatalogView();
            catalog.source(state.getKey()).forEach(view);
            assertThat(view.tree()).isEqualTo(state.getValue());
        }
    }
}
