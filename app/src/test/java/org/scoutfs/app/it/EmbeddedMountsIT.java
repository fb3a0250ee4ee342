package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Many mounts of one volume in this JVM create at once, each in a directory of its own. What {@link ManyMountsIT}
 * cannot show on few processors, where each daemon first has to compile itself: that the mounts do not get into each
 * other's way. {@code -Dscoutfs.mounts=15 -Dscoutfs.mounts.seconds=10 -Dscoutfs.mounts.least=1} for the long run.
 */
@Tag("alone")
@Tag("slow")
class EmbeddedMountsIT {
    private static final int PORT = 23990;
    private static final int FEW = 3;
    private static final int MOUNTS = Integer.getInteger("scoutfs.mounts", 5);
    private static final long MILLIS = 1000L * Integer.getInteger("scoutfs.mounts.seconds", 0) + 300;
    private static final double LEAST = Double.parseDouble(System.getProperty("scoutfs.mounts.least", "0"));
    private static final String CACHES = "meta_cache=64M,item_cache=64M,data_cache=16M";

    private static final SimpleCredentials ROOT = SimpleCredentials.root();

    @TempDir
    private static Path dir;

    @Test
    void manyCreateAsFastAsFew() throws Exception {
        Programs.require("truncate");
        TestVolume volume = TestVolume.create(dir, PORT);
        List<Mount> mounts = new ArrayList<>();
        try (Host host = Host.system()) {
            try {
                for (int i = 0; i < MOUNTS; i++) {
                    String options = i == 0 ? "quorum_slot_nr=0," + CACHES : CACHES;
                    mounts.add(Mount.open(host, volume.meta(), volume.data(), MountOptions.parse(options)));
                }
                create(mounts, "warm");
                double few = create(mounts.subList(0, FEW), "few");
                double many = create(mounts, "many");
                System.out.printf(
                        "embedded: %d mounts created %.0f files a second, %d mounts %.0f: %.2f%n",
                        FEW, few, MOUNTS, many, many / few);
                assertThat(many / few).isGreaterThanOrEqualTo(LEAST);
            } finally {
                for (Mount mount : mounts.reversed()) {
                    mount.close();
                }
            }
        }
        volume.check();
    }

    /** @return files a second, of all mounts together */
    private static double create(List<Mount> mounts, String phase) throws Exception {
        CyclicBarrier start = new CyclicBarrier(mounts.size());
        try (ExecutorService threads = Executors.newFixedThreadPool(mounts.size())) {
            List<Future<Long>> running = new ArrayList<>();
            for (int i = 0; i < mounts.size(); i++) {
                Vfs vfs = mounts.get(i).vfs();
                long directory =
                        vfs.mkdir(ROOT, Vfs.ROOT_INO, bytes(phase + i), 0755).ino();
                running.add(threads.submit(() -> {
                    start.await();
                    return createFor(vfs, directory);
                }));
            }
            long created = 0;
            for (Future<Long> one : running) {
                created += one.get();
            }
            return created * 1000.0 / MILLIS;
        }
    }

    private static long createFor(Vfs vfs, long directory) throws FsException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MILLIS);
        long count = 0;
        while (System.nanoTime() < end) {
            Vfs.Created created = vfs.create(
                    ROOT, directory, bytes("f" + count), 0644, Modes.O_CREAT | Modes.O_EXCL | Modes.O_WRONLY);
            vfs.release(created.file());
            vfs.forget(created.attributes().ino(), 1);
            count++;
        }
        return count;
    }

    private static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
