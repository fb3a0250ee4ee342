package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.RestoringCommand;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.RebuiltStores;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.past.VolumeFromStore;
import org.scoutfs.archive.past.VolumeFromStore.Result;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.device.Access;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import picocli.CommandLine.Model.CommandSpec;

/** Restores a volume onto its devices and hands the stores over, and tells the user how far it has got. */
final class RestoreSteps {
    private final RestoreDevices devices;
    private final boolean drill;
    private final boolean stage;
    private final AgentLog log;
    private final PrintWriter err;

    private volatile Step step = Step.READING;
    private volatile long stateSeconds;

    /**
     * The fsid of the lost volume, taken from the store with the newest state. Another store may have missed an earlier
     * restore.
     */
    private long lostFsid;

    /** How far the restore of a volume has got, with the advice to print if the command ends at that step. */
    private enum Step {
        READING("the volume is not restored: repeat the command"),
        FILLING("the volume is incomplete and cannot be mounted: repeat the command with --force"),
        HANDING_OVER("the volume is complete: mount it, and give it the stores with 'scoutfs archive store accept'"),
        DONE("the volume is complete");

        private final String advice;

        Step(String advice) {
            this.advice = advice;
        }
    }

    RestoreSteps(RestoreDevices devices, boolean drill, boolean stage, CommandSpec command) {
        this.devices = devices;
        this.drill = drill;
        this.stage = stage;
        this.log = ArchiveTarget.log(command);
        this.err = command.commandLine().getErr();
    }

    /** Returns whether the devices have an incomplete volume. */
    boolean isFilling() {
        return step == Step.FILLING;
    }

    /** Returns what the user has to do if the command ends now. */
    String advice() {
        return step.advice
                + (step == Step.FILLING
                        ? "; with --at @" + stateSeconds
                                + " it goes on where this one has stopped, also if the stores get newer states"
                        : "");
    }

    void remark(String text) {
        log.clearProgress();
        err.println("restore: " + text);
        err.flush();
    }

    /**
     * A volume that was restored.
     *
     * @param unstaged whether --stage has left files offline
     */
    private record Made(
            long fsid,
            CatalogState state,
            SuperBlock former,
            boolean secure,
            Result result,
            boolean unstaged,
            List<String> ruleRemarks) {}

    /**
     * Restores the volume, and returns the exit code.
     *
     * @param only whether stores were left out
     */
    int run(Host host, StoreSet opened, @Nullable Long at, boolean only) throws FsException, InterruptedException {
        lostFsid = RebuiltStores.newestFirst(opened.all()).getFirst().fsid();
        Catalogs catalogs = Catalogs.of(opened, this::remark);
        StoreTakeover takeover = drill ? null : new StoreTakeover(host, opened.all());
        if (!drill) {
            catalogs.requireNewest();
        }
        Made made = catalogs.use(at, (catalog, state) -> {
            SuperBlock former = catalog.lookup(state).superBlock();
            devices.requireSafeSlots(former);
            log.plain("restoring the volume with fsid %016x as it was at %s"
                    .formatted(former.fsid(), LocalTimes.text(state.unixSeconds())));
            stateSeconds = state.unixSeconds();
            remarkOnGivenUp(opened, catalog, state);
            JobProgress progress = new JobProgress(log, host.clock());
            RestorePlan plan = RestorePlan.ofVolume(
                    opened, catalog, state, (done, all) -> progress.at("step 1 of 3, inodes checked", done, all));
            Made resumed = devices.mayResume() ? resume(host, plan, former, progress) : null;
            if (resumed != null) {
                return resumed;
            }
            devices.format(former, drill, isFilling());
            step = Step.FILLING;
            try (Mount mount = devices.mount(host)) {
                return Objects.requireNonNull(fill(host, mount, plan, former, progress, false));
            }
        });
        devices.finish(made.former);
        step = takeover == null ? Step.DONE : Step.HANDING_OVER;
        // This is printed for an open volume too, because the lost volume may have been made secure after the restored
        // state.
        log.plain(
                made.secure
                        ? "the new volume is secure, with a new secret"
                        : "the new volume is open: like the former one at that time, it does not authenticate hosts;"
                                + " 'scoutfs secure on' changes that");
        log.plain(summary(made.result));
        boolean whole = made.result.empty() + made.result.damaged() + made.result.absent() == 0;
        if (whole && made.result.earlier() + made.result.leftOut() == 0) {
            log.plain("every file of this state was archived, so the restore has left none empty");
        }
        ArchiveSettings settings = opened.settings();
        log.plain("the new volume has "
                + (settings.changedSeconds() == 0
                        ? "the default settings, since no store has any"
                        : "the settings of " + LocalTimes.text(settings.changedSeconds()))
                + ": keep-past is " + TimeSpan.inWords(settings.value(Setting.KEEP_PAST))
                + (only || !opened.missing().isEmpty()
                        ? ". A store that was not read may have newer ones, so check 'scoutfs archive settings' before"
                                + " you start an agent, which prunes"
                        : ""));
        if (takeover != null) {
            takeover.give(made.state, made.fsid, this::remark);
            if (!opened.missing().isEmpty()) {
                remark("the missing stores may have newer files; when they are back, 'scoutfs archive store accept'"
                        + " gives them to the new volume, and says how to get these files");
            }
        }
        step = Step.DONE;
        made.ruleRemarks.forEach(this::remark);
        log.plain("mount it, and run 'scoutfs archive run' there: contents come when they are read");
        return made.unstaged || !whole ? RestoringCommand.KEPT : 0;
    }

    /**
     * Goes on with the volume that an earlier restore has left unfinished. Returns null if that has to be formatted
     * again.
     */
    private @Nullable Made resume(Host host, RestorePlan plan, SuperBlock former, JobProgress progress)
            throws FsException, IOException {
        remark("an earlier restore has left this volume unfinished; after step 2 it is known whether its files stay");
        Mount mount;
        try {
            mount = devices.mount(host);
        } catch (FsException e) {
            remark("the unfinished volume cannot be opened, so the restore begins again: " + Reason.of(e));
            return null;
        }
        try (mount) {
            step = Step.FILLING;
            Made made = fill(host, mount, plan, former, progress, true);
            remark(
                    made == null
                            ? "the unfinished volume is of another state or of other stores, or has no files yet, so"
                                    + " the restore begins again"
                            : "went on with the volume that an earlier restore has left unfinished");
            return made;
        }
    }

    /**
     * Fills the new volume according to the plan.
     *
     * @return null if it cannot be resumed
     * @throws IOException only if the catalog cannot be read
     */
    private @Nullable Made fill(
            Host host, Mount mount, RestorePlan plan, SuperBlock former, JobProgress shown, boolean resumes)
            throws FsException, IOException {
        Path meta = devices.meta();
        Volume volume = new EmbeddedVolume(host, mount, () -> FileDevice.open(meta, Access.READ_ONLY, Sharing.SHARED));
        VolumeRestore.Progress progress = (done, all) ->
                shown.at(all == 0 ? "step 2 of 3, inodes sorted" : "step 3 of 3, inodes restored", done, plan.inodes());
        Consumer<RestorePlan.Listed> listed = file -> log.plain(line(file));
        Result result = resumes
                ? VolumeFromStore.resume(plan, mount.vfs(), volume, progress, listed)
                : VolumeFromStore.fill(plan, mount.vfs(), volume, progress, listed);
        if (result == null) {
            return null;
        }
        if (!drill) {
            Ownership.markSuccessor(volume, lostFsid);
        }
        ArchiveSettings settings = plan.stores().settings();
        ArchiveSettings.change(volume, host.clock(), present -> present.stores().isEmpty() ? settings : present);
        ArchiveContext context = new ArchiveContext(volume, plan.stores(), log);
        boolean unstaged = stage && !stageAll(context);
        context.journal().write();
        List<String> ruleRemarks =
                RestoredRules.remarks(StoredRules.read(volume), plan.stores().all(), settings);
        boolean secure = SecureSwitch.isOn(mount.metaDevice());
        return new Made(mount.fsid(), plan.state(), former, secure, result, unstaged, ruleRemarks);
    }

    private void remarkOnGivenUp(StoreSet opened, Catalog catalog, CatalogState state) throws IOException {
        for (ArchiveStore store : opened.all()) {
            if (KeepPast.hasGivenUp(opened.settings(), store.id(), state, catalog)) {
                remark("prune has given up the past in " + store.location()
                        + " since this state; if the state has files that were removed by then, 'scoutfs"
                        + " archive verify --all' names them");
            }
        }
    }

    private static String line(RestorePlan.Listed file) {
        String what = switch (file.outcome()) {
            case UNFILLED -> "empty";
            case DAMAGED -> "unreadable";
            case ABSENT -> "offline";
            default -> "restored";
        };
        return what + " '" + file.path() + "': " + file.outcome().text();
    }

    /**
     * Stages all files of the new volume.
     *
     * @return whether all files are online; the volume is complete even if they are not
     */
    private boolean stageAll(ArchiveContext context) throws FsException {

        try (BulkStage all = new BulkStage(context, false)) {
            all.addAll();
            long lost = all.finish();
            log.plain("staged %,d files, %s; the stores lack %,d"
                    .formatted(
                            log.get(AgentCount.FILES_STAGED),
                            ByteSizes.humanSpaced(log.get(AgentCount.BYTES_STAGED)),
                            lost));
            return lost == 0;
        } catch (IOException e) {
            remark("not all files were staged; run 'scoutfs archive stage --all' for the rest: " + Reason.of(e));
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FsException(Errno.EINTR, "the volume was not restored", e);
        }
    }

    private static String summary(Result result) {
        return "restored %,d inodes with %,d names; %,d files are empty, since the store had none of their contents yet"
                        .formatted(result.inodes(), result.names(), result.empty())
                + optionalCount(result.earlier(), "have earlier contents or interim copies")
                + optionalCount(result.damaged(), "have only damaged copies")
                + optionalCount(result.absent(), "wait for a missing store")
                + optionalCount(result.leftOut(), "damaged records were left out");
    }

    private static String optionalCount(long count, String what) {
        return count == 0 ? "" : "; %,d %s".formatted(count, what);
    }
}
