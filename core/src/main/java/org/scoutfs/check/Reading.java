package org.scoutfs.check;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.scoutfs.block.BlockCache;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;

/**
 * Reads everything below the super blocks: once to check it, and again if somebody has to hear the same statements once
 * more.
 */
final class Reading {
    private final Host host;
    private final BlockCache cache;
    private final SuperBlock superBlock;
    private final int threads;
    private final CheckProgress progress;

    Reading(Host host, BlockCache cache, SuperBlock superBlock, int threads, CheckProgress progress) {
        this.host = host;
        this.cache = cache;
        this.superBlock = superBlock;
        this.threads = threads;
        this.progress = progress;
    }

    SuperBlock superBlock() {
        return superBlock;
    }

    /**
     * Looks at all blocks and items.
     *
     * @return metadata blocks that nobody owns
     */
    BitSet first(CheckReport report, Tally tally, DataSpace data) {
        MetaSpace space = new MetaSpace(report, superBlock.totalMetaBlocks());
        MetaCheck structures = structures(report, space, tally, data);
        List<Tally> tallies = new ArrayList<>();
        List<DataSpace> spaces = new ArrayList<>();
        Forest forest = structures.forest();
        new ForestPass(forest, true, report, progress).run(host, threads, () -> {
            Tally ownTally = new Tally(tally.size());
            DataSpace ownSpace = new DataSpace(superBlock.totalDataBlocks());
            synchronized (tallies) {
                tallies.add(ownTally);
                spaces.add(ownSpace);
            }
            Ancestors ancestors = new Ancestors(new InodeLookup(forest));
            return part -> new FsCheck(superBlock, part, ownTally, ownSpace, ancestors);
        });
        tallies.forEach(tally::add);
        spaces.forEach(data::add);
        report.structuresAreRead();
        long deltas =
                structures.logs().stream().mapToLong(LogTrees::inodeCountDelta).sum();
        if (superBlock.inodeCount() + deltas != report.inodes()) {
            report.problem(
                    "inode_count %d and deltas %d, there are %d inodes",
                    superBlock.inodeCount(), deltas, report.inodes());
            report.repairable(new Damage.InodeCount(report.inodes() - deltas));
        }
        return space.lost();
    }

    /** Lets others hear all statements. What is wrong with single blocks and items was reported the first time. */
    Forest again(CrossReferences references, DataClaims data) {
        CheckReport known = new CheckReport();
        MetaSpace space = new MetaSpace(known, superBlock.totalMetaBlocks());
        Forest forest = structures(known, space, references, data).forest();
        new ForestPass(forest, false, known, progress).run(host, threads, () -> {
            Ancestors ancestors = new Ancestors(new InodeLookup(forest));
            return part -> new FsCheck(superBlock, part, references, data, ancestors);
        });
        return forest;
    }

    private MetaCheck structures(CheckReport report, MetaSpace space, CrossReferences references, DataClaims data) {
        SrchFilesCheck srch = new SrchFilesCheck(cache, report, space, references);
        MetaCheck check = new MetaCheck(cache, superBlock, report, space, data, srch);
        check.run();
        return check;
    }
}
