package org.scoutfs.archive.sim;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/**
 * What a seed may have, each with its share of all seeds. A seed with few of them is short, and its finding is plain.
 */
enum Feature {
    TWO_HOSTS(35),
    TWO_STORES(40),
    /** The first store is a real directory of version 1 or 3. */
    DIRECTORY(8),
    /** Files beyond what a pack takes, and huge sparse ones. */
    LARGE_FILES(20),
    /** Files with several parts of 4 MiB. */
    MANY_PARTS(3),
    /** One file grows all the time, and one is saved by rename. */
    BUSY_FILES(15),
    COLD(25),
    VERSIONED(15),
    STORE_FAULTS(40),
    DAMAGE(30),
    KILLS(50),
    POWER_FAILURES(30),
    SNAPSHOTS(25),
    CLOCK_JUMPS(25),
    PRUNE(50),
    RESTORES(35),
    /** Ends with hours in which nothing changes. */
    IDLE_HOURS(5),
    /** Rules that change, with stubs; pins, and requests of several users. */
    WISHES(35),
    /** A tape library, with {@link TapeFeature features} of its own. */
    TAPE(15),
    /** Two or three hosts with slow transfers, and bursts of files for them to share. */
    MOVERS(20),
    /** A small data device, which programs fill. */
    FULL_DISK(20),
    ADDED_STORE(20),
    RETIRED_STORE(25),
    LOST_STORE(15),
    /** A process stands still for days, and then goes on. */
    FREEZES(25),
    /** A control object vanishes or goes back, and returns later. */
    WRONG_CONTROL(30),
    /** Files are released on the server's checksum. */
    CHECKSUMS(15),

    /** Two or three hosts, each with its own view of the stores for a while. */
    VIEWS(25),
    /** Ends with the purge of a removed path. */
    PURGE(15);

    private final int percent;

    Feature(int percent) {
        this.percent = percent;
    }

    static Set<Feature> draw(Random random) {
        Set<Feature> features = EnumSet.allOf(Feature.class);
        int sum = 0;
        for (Feature feature : values()) {
            // Purge takes no number of its own, so that the seeds which tests name keep their other events.
            int number = feature == PURGE ? sum % 100 : random.nextInt(100);
            sum += number;
            if (number >= feature.percent) {
                features.remove(feature);
            }
        }

        return features;
    }
}
