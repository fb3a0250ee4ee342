package org.scoutfs.archive.sim;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/** As {@link Feature}, for what only a seed with tape may have. */
enum TapeFeature {
    /** One drive, whose cartridges the operator changes. */
    NO_ROBOT(20),
    /** Resets, power failures, write errors and lost answers. */
    DEVICE_FAULTS(60),
    /** Kills before a SCSI command or a write to the warm place. */
    KILLS_AT_STEPS(60),
    STUCK(25),
    SHELF(30),
    /** Cartridges with other data, also under a barcode of a store. */
    FOREIGN(30),
    LOSSES(15),

    /** Verify, repack and export. */
    JOBS(50),
    /** The record of a cartridge is replaced by an earlier one. */
    OLD_RECORDS(20),

    /** The warm places are lost with the volume, also at the end. Only with a robot. */
    REBUILDS(40),
    /** The library cleans drives, they report harmless changes, and the key server fails for a time. */
    SITE_ANSWERS(40),
    /** One of several drives reads and writes nothing, to the end of the seed. */
    DIRTY_DRIVE(25),
    /** The first cartridge of a store loads in no drive, to the end of the seed. Only with a robot. */
    BAD_CARTRIDGE(20),
    /** All that the warm place knows of the cartridges comes back from a backup. Only with a robot. */
    OLD_WARM_PLACES(25);

    private final int percent;

    TapeFeature(int percent) {
        this.percent = percent;
    }

    static Set<TapeFeature> draw(Random random) {
        Set<TapeFeature> features = EnumSet.allOf(TapeFeature.class);
        features.removeIf(feature -> random.nextInt(100) >= feature.percent);
        return features;
    }

    /** Only files of several parts have pieces, and only a second store saves a file from a bad cartridge. */
    static void adapt(Set<Feature> features, Random random) {
        features.removeAll(Set.of(Feature.DIRECTORY, Feature.IDLE_HOURS));
        if (random.nextInt(6) == 0) {
            features.add(Feature.MANY_PARTS);
        }
        if (random.nextBoolean()) {
            features.add(Feature.TWO_STORES);
        }
    }
}
