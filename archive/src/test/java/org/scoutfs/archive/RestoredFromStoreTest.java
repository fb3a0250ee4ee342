package org.scoutfs.archive;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.Seeds;
import org.slf4j.LoggerFactory;

/**
 * Agents are killed before any of their calls, and all machines lose power at any write, while files change. Then the
 * volume is lost, and made anew from a store alone: its tree is one that existed, not older than the last update of the
 * catalog, and each file has contents that it had. That volume lives on, and may be lost as well.
 */
@Tag("slow")
class RestoredFromStoreTest {
    /** More for a soak: {@code -Dscoutfs.rounds=200}. */
    private static final int ROUNDS = Integer.getInteger("scoutfs.rounds", 5);

    private final long seed = Seeds.next("RestoredFromStoreTest");
    private int kills;
    private int cuts;
    private int restored;
    private long files;

    @TempDir
    private Path dir;

    /** Failures are provoked on purpose; what is said about them would drown the report. */
    @BeforeAll
    static void quiet() {
        if (!Boolean.getBoolean("scoutfs.log") && LoggerFactory.getLogger("org.scoutfs") instanceof Logger engine) {
            engine.setLevel(Level.OFF);
        }
    }

    @AfterAll
    static void loud() {
        if (LoggerFactory.getLogger("org.scoutfs") instanceof Logger engine) {
            engine.setLevel(null);
        }
    }

    @Test
    void aTreeThatExistedComesBack() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            try {
                run(seed + round, Files.createDirectory(dir.resolve("round" + round)));
            } catch (AssertionError | Exception e) {
                throw new AssertionError("round " + round + " with seed " + (seed + round), e);
            }
        }
        System.out.printf(
                "RestoredFromStoreTest: %d rounds, %d agents killed, %d losses of power, %d volumes restored with %d"
                        + " files%n",
                ROUNDS, kills, cuts, restored, files);
    }

    private void run(long own, Path folder) throws Exception {
        // Random begins alike for seeds that follow each other
        Random random = new Random(new SplittableRandom(own).nextLong());
        TreeHistory history = new TreeHistory();
        RandomUser user = new RandomUser(random, history);
        List<StoreForTest> stores = stores(random, folder);
        long nanos = 0;
        int losses = 1 + random.nextInt(2);
        for (int lost = 0; lost <= losses; lost++) {
            try (VolumeLife life = new VolumeLife(own + lost, random, nanos, history, user)) {
                if (lost > 0) {
                    if (random.nextInt(3) > 0) {
                        // the others are lost, too
                        stores = List.of(stores.get(random.nextInt(stores.size())));
                    }
                    int found = life.restore(stores);
                    if (found == 0) {
                        return;
                    }
                    restored++;
                    files += found;
                }
                if (lost < losses) {
                    life.run(stores);
                    kills += life.kills();
                    cuts += life.cuts();
                }
                nanos = life.nanos();
            }
        }
    }

    private static List<StoreForTest> stores(Random random, Path folder) throws IOException {
        List<StoreForTest> stores = new ArrayList<>();
        int which = random.nextInt(4);
        if (which != 0) {
            stores.add(new StoreForTest(folder.resolve("packed"), true, 1));
        }
        if (which <= 1) {
            stores.add(new StoreForTest(folder.resolve("plain"), false, 2));
        }
        return stores;
    }
}
