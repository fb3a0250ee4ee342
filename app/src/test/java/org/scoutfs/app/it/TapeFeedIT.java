package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.Libraries;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.tape.TapeWork;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.host.Host;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/**
 * How fast an agent in this process feeds a drive that costs nothing, from a real mount. It only reports the figures of
 * docs/dev/tape-store.md; {@code -Dscoutfs.files=COUNTxBYTES,...} says what is written, each by a run of its own.
 */
@Tag("slow")
class TapeFeedIT {
    private static final int PORT = 23975;

    @TempDir
    private Path dir;

    @Test
    void feedsADriveFromAMount() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT);
                Host host = Host.system()) {
            volume.mount("");
            SimulatedLibrary library = new SimulatedLibrary(host, Timing.NONE, 1, 1);
            int round = 0;
            for (String files :
                    System.getProperty("scoutfs.files", "100x65536,2x10000000").split(",", -1)) {
                String[] numbers = files.split("x", -1);
                int count = Integer.parseInt(numbers[0]);
                write(volume.mountPoint().resolve("round" + round), count, Long.parseLong(numbers[1]));
                if (round++ == 0) {
                    init(volume, library, host);
                }
                archive(volume, library, host, files, count);
            }
        }
    }

    private static void write(Path root, int count, long bytes) throws Exception {
        byte[] pattern = new byte[1 << 20];
        new Random(1).nextBytes(pattern);
        for (int i = 0; i < count; i++) {
            Path folder = root.resolve("run-" + i / 1000);
            if (i % 1000 == 0) {
                Files.createDirectories(folder);
            }
            try (OutputStream out = Files.newOutputStream(folder.resolve("output-" + i + ".nc"))) {
                for (long left = bytes; left > 0; left -= pattern.length) {
                    out.write(pattern, 0, (int) Math.min(left, pattern.length));
                }
            }
        }
        Programs.succeed(600, List.of("sync", "-f", root.toString()));
    }

    private static TapeAccess access(SimulatedLibrary library) {
        ScsiBus bus = library.bus();
        return new TapeAccess(() -> "host", () -> bus);
    }

    private void init(TestVolume volume, SimulatedLibrary library, Host host) throws Exception {
        library.put(SimulatedLibrary.FIRST_SLOT, new SimulatedCartridge("A").withoutContents());
        TapeAccess access = access(library);
        try (Volume mounted = new MountedVolume(volume.mountPoint().toString())) {
            new NewStore(7, mounted.fsid(), false)
                    .create(
                            new DirectoryStorage(dir.resolve("store"), 1),
                            new TapeSettings("host", Library.find(access.bus().get(), null)));
        }
        try (ArchiveStore store = ArchiveStore.open(dir.resolve("store"), 1);
                Libraries libraries = new Libraries(List.of(store), access, host, _ -> {});
                Mount mount = libraries.of(store).mount("A", () -> false)) {
            Label label = Label.create(host, TapeStores.data(store).store(), "A", Label.DEFAULT_BLOCK_BYTES);
            Cartridge.label(mount.drive(), label);
            TapeStores.data(store).cartridges().put(CartridgeRecord.of(label));
        }
    }

    private void archive(TestVolume volume, SimulatedLibrary library, Host host, String files, int count)
            throws Exception {
        StringWriter lines = new StringWriter();
        AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
        AgentOptions options =
                new AgentOptions(volume.mountPoint().toString(), false, true, false, 4, 8, 5000, 100, 60_000, true);
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long start = system.getProcessCpuTime();
        long startNanos = System.nanoTime();
        try (ArchiveStore store = ArchiveStore.open(dir.resolve("store"), 2)) {
            assertThat(new Agent(
                                    TestContexts.places(List.of(store)),
                                    options,
                                    host,
                                    log,
                                    TestContexts.withSettings(MountedVolume::new, host, List.of(store), same -> same),
                                    TapeWork.of(access(library)))
                            .run())
                    .as("%s", lines)
                    .isTrue();
        }
        double megabytes = log.get(AgentCount.BYTES_ARCHIVED) / 1e6;
        System.out.printf(
                "%s: %.0f MB for each processor second of the agent, %.0f MB/s%n",
                files,
                megabytes / ((system.getProcessCpuTime() - start) / 1e9),
                megabytes / ((System.nanoTime() - startNanos) / 1e9));
        assertThat(log.get(AgentCount.FILES_ARCHIVED)).isEqualTo(count);
    }
}
