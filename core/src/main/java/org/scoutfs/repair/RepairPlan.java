package org.scoutfs.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.check.CheckLimits;
import org.scoutfs.check.CheckProgress;
import org.scoutfs.check.CheckReport;
import org.scoutfs.check.Damage;
import org.scoutfs.check.UnownedData;
import org.scoutfs.check.VolumeCheck;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * What can be repaired in a volume that nobody has mounted, carried out in memory and checked. {@link #apply} makes the
 * volume so.
 */
public final class RepairPlan {
    /** Each finds what was hidden behind the one before; two are usual. */
    private static final int ROUNDS = 8;

    private final BlockDevice meta;
    private final OverlayDevice repaired;
    private final List<String> renewed;
    private final Repairs repairs;
    private final CheckReport left;
    private final String obstacle;
    private final boolean more;
    private final String markFailure;

    private RepairPlan(
            BlockDevice meta,
            OverlayDevice repaired,
            List<String> renewed,
            Repairs repairs,
            CheckReport left,
            String obstacle,
            boolean more,
            String markFailure) {
        this.meta = meta;
        this.repaired = repaired;
        this.renewed = renewed;
        this.repairs = repairs;
        this.left = left;
        this.obstacle = obstacle;
        this.more = more;
        this.markFailure = markFailure;
    }

    /**
     * Makes a plan and changes nothing.
     *
     * @param data null for a copy of metadata alone
     * @param limits also for the changes, which stay in memory
     * @throws IOException as {@link VolumeCheck#run(Host, BlockDevice, BlockDevice)}
     */
    public static RepairPlan make(
            Host host, BlockDevice meta, @Nullable BlockDevice data, CheckLimits limits, CheckProgress progress)
            throws IOException {
        OverlayDevice repaired = new OverlayDevice(meta);
        BooleanSupplier hasMemory = () -> repaired.changedBytes() < limits.memoryBytes();
        Repairer repairer = new Repairer(host, repaired, hasMemory);
        RepairMarker marker = new RepairMarker(host, repaired);
        String obstacle = "";
        CheckReport report = check(host, repaired, data, limits, progress);
        List<String> renewed = List.of();
        boolean needsMark = report.renewable().stream().anyMatch(RepairMarker::isNeededFor);
        if (!report.renewable().isEmpty()) {
            SpaceRenewal renewal = new SpaceRenewal(
                    host,
                    repaired,
                    hasMemory,
                    () -> check(host, repaired, data, limits, progress),
                    visitor -> UnownedData.forEach(host, repaired, limits, progress, visitor));
            String why = renew(renewal, report);
            if (!why.isEmpty()) {
                return new RepairPlan(meta, new OverlayDevice(meta), List.of(), new Repairs(), report, why, false, "");
            }
            renewed = renewal.done();
            report = check(host, repaired, data, limits, progress);
        }
        long problems = report.problemCount();
        boolean more = !report.mendable().isEmpty();
        for (int round = 0; more && round < ROUNDS && hasMemory.getAsBoolean(); round++) {
            boolean changed = false;
            boolean hidden = !report.hasSoundStructures();
            try {
                for (Iterator<List<Damage>> groups = report.mendable().iterator(); !changed && groups.hasNext(); ) {
                    changed = repairer.repair(groups.next());
                }
                obstacle = repairer.obstacle();
            } catch (FsException e) {
                obstacle = String.valueOf(e.getMessage());
                changed = true;
            }
            needsMark |= repairer.changedFiles();
            if (changed) {
                // Here the mark costs no check of its own.
                if (needsMark && !RepairMarker.mustWait(report)) {
                    marker.set();
                }
                report = check(host, repaired, data, limits, progress);
                repairer.done().check(report.mendable());
            }
            // What has a block that was free too is looked at only now.
            problems = hidden ? Math.max(problems, report.problemCount()) : problems;
            more = changed && obstacle.isEmpty() && hasWork(repairer, report);
        }
        if (report.problemCount() > problems) {
            throw new IOException("mending would leave %d problems, and there are %d: the volume stays as it is"
                    .formatted(report.problemCount(), problems));
        }
        if (needsMark && marker.set()) {
            report = check(host, repaired, data, limits, progress);
        }
        return new RepairPlan(meta, repaired, renewed, repairer.done(), report, obstacle, more, marker.failure());
    }

    /** Returns why nothing is done; empty if all was. */
    private static String renew(SpaceRenewal renewal, CheckReport report) throws IOException {
        try {
            return renewal.run(report);
        } catch (FsException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static boolean hasWork(Repairer repairer, CheckReport report) {
        return report.mendable().stream()
                .anyMatch(group -> !repairer.done().remaining(group).isEmpty());
    }

    private static CheckReport check(
            Host host, BlockDevice meta, @Nullable BlockDevice data, CheckLimits limits, CheckProgress progress)
            throws IOException {
        return data == null
                ? VolumeCheck.runWithoutData(host, meta, limits, progress)
                : VolumeCheck.run(host, meta, data, limits, progress);
    }

    /** A sentence for each thing that is repaired. */
    public List<String> repairs() {
        List<String> all = new ArrayList<>(renewed);
        all.addAll(repairs.sentences());
        return List.copyOf(all);
    }

    /** A sentence for each thing that was tried and is not repaired all the same, with what the check says of it. */
    public List<String> ineffective() {
        return repairs.ineffective();
    }

    /** What a check finds afterwards. */
    public CheckReport left() {
        return left;
    }

    /** Why not all was repaired that could be; empty if nothing stood in the way. */
    public String obstacle() {
        return obstacle;
    }

    /** Why the {@link org.scoutfs.format.RepairMark} is not set although files change; else empty. */
    public String markFailure() {
        return markFailure;
    }

    /** Whether another plan, made after this one was applied, would repair more. */
    public boolean hasMore() {
        return more;
    }

    /**
     * Makes the volume what the plan says; stable on return.
     *
     * @param undoFile keeps what changes. It must not exist, and be on another volume. Stable before the first change
     * @throws IOException if the file cannot be written: then nothing has changed; or the device: then
     *     {@link UndoFile#undo} takes back what has
     */
    public void apply(Path undoFile) throws IOException {
        UndoFile.create(undoFile, meta, repaired.changed()).redo(meta);
    }
}
