package org.scoutfs.check;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.block.Block;
import org.scoutfs.error.FsException;
import org.scoutfs.format.AllocExtentRoot;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.Magic;
import org.scoutfs.format.Zones;

/** Looks at the log trees of all mounts with their allocators, bloom blocks and srch files. One thread. */
final class LogTreesCheck {
    final List<LogTrees> logs = new ArrayList<>();
    /** Of each of them. */
    final List<LogItems> items = new ArrayList<>();

    private final MetaContext volume;
    private final ForestPlan plan;

    /** @param plan is told of the leaves, which are looked at later */
    LogTreesCheck(MetaContext volume, ForestPlan plan) {
        this.volume = volume;
        this.plan = plan;
    }

    void run() {
        volume.trees()
                .items("logs_root", volume.superBlock().logsRoot(), LogTrees.SIZE, Zones.LOG_TREES, (key, value) -> {
                    LogTrees log = LogTrees.read(value, 0);
                    if (log.rid() != key.first() || log.nr() != key.second()) {
                        volume.report().problem("logs_root: item %s holds rid %x nr %d", key, log.rid(), log.nr());
                    }
                    logs.add(log);
                });
        for (LogTrees log : logs) {
            check(log);
        }
    }

    /** How what belongs to a log tree is named in findings. */
    static String name(LogTrees log) {
        return "log trees %016x.%d ".formatted(log.rid(), log.nr());
    }

    private void check(LogTrees log) {
        String name = name(log);
        for (long seq : new long[] {log.getTransSeq(), log.commitTransSeq(), log.finalizeSeq(), log.maxItemSeq()}) {
            volume.checkSeq(name.strip(), seq);
        }
        if (Long.compareUnsigned(log.getTransSeq(), log.commitTransSeq()) < 0) {
            volume.report()
                    .problem(
                            "%sget_trans_seq %d is less than commit_trans_seq %d",
                            name, log.getTransSeq(), log.commitTransSeq());
        }
        volume.checkFlags(name.strip(), log.flags(), LogTrees.FLAG_FINALIZED);
        volume.checkFlags(name + "data_avail", log.dataAvail().flags(), AllocExtentRoot.FLAG_LOW);
        volume.checkFlags(name + "data_freed", log.dataFreed().flags(), AllocExtentRoot.FLAG_LOW);
        AllocatorCheck allocators = volume.allocators();
        space(log, "meta_avail", freeSpace -> allocators.list(freeSpace, log.metaAvail()));
        space(log, "meta_freed", freeSpace -> allocators.list(freeSpace, log.metaFreed()));
        space(log, "data_avail", freeSpace -> allocators.extents(freeSpace, log.dataAvail(), false));
        space(log, "data_freed", freeSpace -> allocators.extents(freeSpace, log.dataFreed(), false));
        volume.trees().parents(name + "item_root", log.itemRoot(), true, plan);
        boolean hasBloom = bloom(name, log);
        items.add(new LogItems(volume.cache(), volume.superBlock(), name, log, hasBloom));
        volume.srch().file(name + "srch_file", log.srchFile(), true, true);
    }

    private void space(LogTrees log, String field, Consumer<String> check) {
        String name = name(log) + field;
        volume.report().renewable(new Damage.FreeSpace(name, log.rid(), log.nr()), () -> check.accept(name));
    }

    /** Whether there is a bloom block that can be read. */
    private boolean bloom(String name, LogTrees log) {
        BlockReference ref = log.bloomRef();
        if (ref.isZero() || !volume.meta().claim(ref.blkno(), name + "bloom block")) {
            return false;
        }
        try (Block _ = volume.cache().read(ref, Magic.BLOOM)) {
            return true;
        } catch (FsException e) {
            volume.report()
                    .renewable(
                            new Damage.Bloom(log.rid(), log.nr()),
                            () -> volume.report().problem("%sbloom block %d: %s", name, ref.blkno(), e.getMessage()));
            return false;
        }
    }
}
