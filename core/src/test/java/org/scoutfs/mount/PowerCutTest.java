package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.check.CheckReport;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.vfs.Vfs;

/**
 * Power fails at any write or flush, of whichever device, while programs write files and make them durable in all ways
 * there are. Everything that was promised is there afterwards, and the volume is whole.
 */
@Tag("slow")
public class PowerCutTest {
    /** More for a soak: {@code -Dscoutfs.rounds=2000}. */
    private static final int CUTS = Integer.getInteger("scoutfs.rounds", 25);

    private static final int FILES = 3;

    private final long seed = Seeds.next("PowerCutTest");

    @Test
    void whatWasPromisedIsThereAfterAnyCut() throws Exception {
        long inPlace = 0;
        for (int cut = 0; cut < CUTS; cut++) {
            try {
                inPlace += cut(seed + cut);
            } catch (AssertionError | Exception e) {
                throw new AssertionError("cut " + cut + " with seed " + (seed + cut), e);
            }
        }
        assertThat(inPlace).as("syncs without a commit").isPositive();
    }

    /**
     * One life of a volume until power fails, and what it finds then.
     *
     * @return how many syncs needed no commit
     */
    public static long cut(long seed) throws Exception {
        PoweredVolume volume = new PoweredVolume(seed);
        List<PromisedFile> files = new ArrayList<>();
        for (int i = 0; i < FILES; i++) {
            files.add(new PromisedFile("file" + i));
        }
        long inPlace = useUntilPowerFails(volume, files, new Random(seed));
        CheckReport report = volume.check();
        assertThat(report.problems()).isEmpty();
        assertThat(report.leakedMetaBlocks()).isZero();
        volume.mounted(mount -> {
            for (PromisedFile file : files) {
                file.check(mount.vfs());
            }
        });
        return inPlace;
    }

    /** Returns how many syncs needed no commit. */
    private static long useUntilPowerFails(PoweredVolume volume, List<PromisedFile> files, Random random)
            throws Exception {
        long[] inPlace = new long[1];
        volume.mounted(mount -> {
            volume.failAfter(1 + random.nextInt(500));
            List<Thread> users = new ArrayList<>();
            for (PromisedFile file : files) {
                Random own = new Random(random.nextLong());
                users.add(volume.host().threads().virtual("user", () -> use(volume, mount, file, own)));
            }
            for (Thread user : users) {
                user.join();
            }
            inPlace[0] = mount.counters().get("data_sync_in_place").get();
        });
        return inPlace[0];
    }

    private static void use(PoweredVolume volume, Mount mount, PromisedFile file, Random random) {
        try {
            Vfs vfs = mount.vfs();
            while (true) {
                long block = random.nextInt(random.nextInt(8) == 0 ? 40 : 4);
                switch (random.nextInt(16)) {
                    case 0 -> file.fsync(vfs);
                    case 1 -> file.truncate(vfs, block);
                    case 2 -> file.write(vfs, block, Modes.O_SYNC);
                    case 3, 4 -> file.write(vfs, block, Modes.O_DSYNC);
                    case 5 -> file.learnVersion(vfs);
                    case 6 -> file.write(vfs, block, Modes.O_DIRECT);
                    case 7, 8, 9, 10, 11 -> file.fdatasync(vfs);
                    default -> file.write(vfs, block, 0);
                }
            }
        } catch (FsException e) {
            assertThat(volume.isWithoutPower()).as("%s", e).isTrue();
        }
    }
}
