package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.EarlierFilesCommand;
import org.scoutfs.app.unmounted.MkfsCommand;
import org.scoutfs.app.unmounted.QuorumSlotText;
import org.scoutfs.app.unmounted.SuperBlockCommands;
import org.scoutfs.app.unmounted.UnfinishedDataDevice;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.RebuiltStores;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.past.RestoreStores;
import org.scoutfs.archive.past.VolumeFromStore;
import org.scoutfs.archive.past.VolumeFromStore.Result;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.tape.OwnFetcher;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.command.Parsers;
import org.scoutfs.common.log.LogSetup;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.device.Access;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.mount.NewVolume;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive restore}: restores a whole volume, or one path, from the stores. */
@Command(
        name = "restore",
        exitCodeList = {
            "1:The command failed.",
            "3:Everything was restored except what is listed: files whose contents are not available"
                    + " or, with --path, existing files that differ and were kept."
        },
        description = {
            "Recreate a lost volume from its stores, or restore one file or directory as it was.",
            "Restoring a volume formats META-DEVICE and DATA-DEVICE, which destroys everything on"
                    + " them; devices that are not empty need --force. Restoring with --path replaces existing"
                    + " files only with --force.",
            "When the command ends, the new volume has all files with their names and attributes."
                    + " Their contents are staged from the store when they are read, so run an agent on the new"
                    + " mount."
        },
        footer = {
            "",
            "It is enough to name one store, because it knows the others. Unless you use --drill or"
                    + " --path, the new volume takes over all the stores, so the former volume must not be"
                    + " mounted. 'scoutfs archive adopt' gives them back. The command lists each file that gets"
                    + " earlier contents, or none.",
            "",
            "Examples:",
            "  scoutfs archive restore --store /mnt/cold /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --store /mnt/cold --at '2026-03-01 18:30' /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --at 2d --path /projects/report --into /mnt/volume/projects",
            "  scoutfs archive restore --store /srv/new --from-tape /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --store /mnt/cold --drill meta.img data.img -Q 0,127.0.0.1,42000"
        })
final class RestoreCommand extends CommandWithHelp implements Callable<Integer> {
    /** A restore writes each item once and reads hardly any, so larger caches would only fill up. */
    private static final String SMALL_CACHES = "item_cache=32M,meta_cache=32M";

    @Mixin
    private StoresOrVolume stores = new StoresOrVolume();

    @Option(
            order = HelpLayout.RARE,
            names = "--only",
            description = "Use only the stores that are named. By default, the other stores of the same volume are"
                    + " used too, and files whose contents are in a missing store stay offline until it is"
                    + " back.")
    private boolean only;

    @Parameters(
            arity = "0..2",
            paramLabel = "META-DEVICE DATA-DEVICE",
            description = "Format these two devices, and create the new volume on them.")
    private List<Path> devices = List.of();

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "Restore only this file or directory, given by its path from the root of the volume; /"
                    + " restores everything. Existing files that differ are kept and listed.")
    private @Nullable String path;

    @Option(names = "--into", paramLabel = "DIR", description = "With --path, restore into this directory.")
    private @Nullable String into;

    @Option(names = "--at", paramLabel = "TIME", converter = Moment.class, description = Moment.AT)
    private Moment.@Nullable At at;

    @Option(
            names = {"-Q", "--quorum-slot"},
            paramLabel = "NR,ADDR,PORT",
            description = "Give the new volume this quorum slot, as for mkfs. Default: the slots of the lost volume.")
    private List<String> slots = List.of();

    @Option(
            names = "--from-tape",
            arity = "0..1",
            fallbackValue = NewStoreOptions.ONLY_DEVICE,
            paramLabel = "DEVICE",
            description = "First rebuild each STORE, which must be an empty directory or bucket, from the"
                    + " cartridges in this changer or drive, as 'scoutfs tape rebuild' does. Default: the only"
                    + " device of this host.")
    private @Nullable String fromTape;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description =
                    "Refuse each named store that is not encrypted with this key, as it may be forged. With or without"
                            + " this option, the key of an encrypted store must be in /etc/scoutfs/keys.")
    private @Nullable Path keyFile;

    @Mixin
    private RebuildOptions rebuild = new RebuildOptions();

    @Option(names = "--stage", description = "Also stage the contents of all files before the command ends.")
    private boolean stage;

    @Option(
            names = "--drill",
            description =
                    "Test a restore: the stores stay with their volume, and the new volume only reads from" + " them.")
    private boolean drill;

    @Option(
            names = {"-f", "--force"},
            description = "Overwrite devices that are not empty; their data is lost. A restore that was"
                    + " interrupted on them goes on instead. With --path, replace existing"
                    + " files that differ, each only after its archived contents have been read completely, and"
                    + " reset the attributes of directories.")
    private boolean force;

    @Option(
            names = {"-n", "--dry-run"},
            description = "With --path, change nothing, and list what would be done.")
    private boolean dryRun;

    @Option(
            names = "--move-later",
            paramLabel = "DIR",
            description =
                    "With --path and --force, move the names that the state does not have into this directory of the"
                            + " same file system. Otherwise they stay, and are listed.")
    private @Nullable String aside;

    @Option(
            order = HelpLayout.RARE,
            names = "--json",
            description =
                    "With --path, print JSON lines: one for each existing name that was kept, then the" + " totals.")
    private boolean json;

    @Option(
            order = HelpLayout.RARE,
            names = {"-A", "--allow-small-size"},
            description = "Permit devices of less than 64 GiB.")
    private boolean allowSmall;

    private volatile Step step = Step.READING;
    private volatile long stateSeconds;

    /** The log that may be showing a line of progress. */
    private volatile @Nullable AgentLog progressLog;

    /**
     * The fsid of the lost volume, taken from the store with the newest state. Another store may have missed an earlier
     * restore.
     */
    private long lostFsid;

    /** How far the restore of a volume has got, with the advice to print if the command ends at that step. */
    private enum Step {
        READING("the volume is not restored: repeat the command"),
        FILLING("the volume is incomplete and cannot be mounted: repeat the command with --force"),
        HANDING_OVER("the volume is complete: mount it, and give it the stores with 'scoutfs archive adopt'"),
        DONE("the volume is complete");

        private final String advice;

        Step(String advice) {
            this.advice = advice;
        }
    }

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        if (!slots.isEmpty()) {
            // The slots are parsed only to report errors early.
            List<QuorumSlot> _ = QuorumSlotText.parseAll(commandLine(), slots);
        }
        boolean one = path != null;
        if (fromTape != null && fromTape.isEmpty()) {
            throw mistake("--from-tape takes a device, or nothing");
        }
        fixFromTapeArgument();
        if (one == devices.size() > 0 || one != (into != null) || !one && devices.size() != 2) {
            throw mistake("name two devices for a whole volume, or --path and --into for a part of it");
        }
        if (dryRun && (!one || fromTape != null)) {
            throw mistake(
                    "--dry-run needs --path, and does not go with --from-tape; --drill tests the restore of a volume");
        }
        if (aside != null && (!one || !force)) {
            throw mistake("--move-later needs --path and --force");
        }
        if (json && !one) {
            throw mistake("--json needs --path");
        }
        if (fromTape == null ? !rebuild.isEmpty() : json) {
            throw mistake(
                    fromTape == null
                            ? "--id and --last need --from-tape"
                            : "--json and --from-tape exclude each other");
        }
        LogSetup.onlyProblems();
        if (one) {
            return restore();
        }
        Thread onSignal = new Thread(() -> remark("interrupted; " + advice()), "restore-signal");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            return restore();
        } finally {
            if (tryRemoveHook(onSignal) && step == Step.FILLING) {
                remark(advice());
            }
        }
    }

    private String advice() {
        return step.advice
                + (step == Step.FILLING
                        ? "; with --at @" + stateSeconds
                                + " it goes on where this one has stopped, also if the stores get newer states"
                        : "");
    }

    /**
     * Removes a shutdown hook.
     *
     * @return false if the JVM is already shutting down
     */
    static boolean tryRemoveHook(Thread hook) {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private int restore() throws FsException, IOException, InterruptedException {
        try (Host host = Host.system()) {
            if (fromTape != null) {
                rebuild.rebuild(
                        commandLine(),
                        stores.named(),
                        fromTape.equals(NewStoreOptions.ONLY_DEVICE) ? null : fromTape,
                        false,
                        host);
            }
            if (into != null) {
                stores.assumeVolume(into);
            } else if (stores.isEmpty()) {
                List<String> _ = stores.named().names();
            }
            ArchiveSettings known = stores.settings();
            KnownKey key = keyFile == null ? KnownKey.NONE : KeyFiles.installed(keyFile);
            StoreOpener named = stores.named().openNamed(host, known);
            for (ArchiveStore store : named.opened()) {
                key.requireOf(store);
            }
            List<Long> fsids = named.opened().stream().map(ArchiveStore::fsid).toList();
            StoreSet opened = RestoreStores.open(
                            named, known, only, host.clock().wallTime().seconds(), this::remark)
                    .requireAny(this::remark);
            lostFsid = RebuiltStores.newestFirst(opened.all()).getFirst().fsid();
            if (path == null || into == null) {
                return restoreVolume(host, opened, Catalogs.of(opened, this::remark));
            }
            // If stores were named, only the catalogs of their volumes are used, because another store may hold the
            // states of another volume.
            Catalogs catalogs =
                    Catalogs.of(opened, store -> fsids.isEmpty() || fsids.contains(store.fsid()), this::remark);
            try (OwnFetcher _ = opened.all().stream().anyMatch(TapeStores::isTapeStore)
                    ? new OwnFetcher(opened.all(), TapeAccess.ofHost(), host, this::remark)
                    : null) {
                return restorePath(host, opened, catalogs, path, into);
            }
        }
    }

    /** Corrects the parsing of {@code --from-tape META DATA}, where picocli mistakes META for the tape device. */
    private void fixFromTapeArgument() {
        List<String> words = commandLine().getParseResult().originalArgs();
        if (fromTape != null
                && path == null
                && devices.size() == 1
                && Collections.indexOfSubList(words, List.of("--from-tape", fromTape, NameText.of(devices.getFirst())))
                        >= 0) {
            devices = List.of(NameText.path(fromTape), devices.getFirst());
            fromTape = NewStoreOptions.ONLY_DEVICE;
        }
    }

    private void remark(String text) {
        AgentLog log = progressLog;
        if (log != null) {
            log.clearProgress();
        }
        commandLine().getErr().println("restore: " + text);
        commandLine().getErr().flush();
    }

    private record PathPlan(RestorePlan plan, List<Entry> path) {}

    private int restorePath(Host host, StoreSet opened, Catalogs catalogs, String from, String to) throws FsException {
        catalogs.restrictTo(LogCommand.names(from));
        PathPlan planned = catalogs.use(Moment.seconds(at), (catalog, state) -> {
            List<Entry> found = LogCommand.find(catalog.lookup(state), from);
            return new PathPlan(RestorePlan.ofPath(opened, catalog, state, found), found);
        });
        List<Entry> way = new ArrayList<>(List.of(CatalogLookup.ROOT, CatalogLookup.ROOT));
        way.addAll(planned.path);
        long ino = planned.plan.ino(way.get(way.size() - 2).ino(), way.getLast());
        List<String> words = new ArrayList<>();
        if (force) {
            words.add("--force");
        }
        if (json) {
            words.add("--json");
        }
        if (dryRun) {
            words.add("--dry-run");
        }
        if (aside != null) {
            words.add("--move-later=" + aside);
        }
        words.addAll(List.of("--", to));
        return line(
                        new EarlierFilesCommand(
                                new StateFiles(planned.plan), way.getLast().name(), ino, host.clock()),
                        commandLine().getOut())
                .execute(words.toArray(String[]::new));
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

    private int restoreVolume(Host host, StoreSet opened, Catalogs catalogs) throws FsException, InterruptedException {
        AgentLog log = ArchiveTarget.log(commandLine().getCommandSpec());
        progressLog = log;
        StoreTakeover takeover = drill ? null : new StoreTakeover(host, opened.all());
        if (!drill) {
            catalogs.requireNewest();
        }
        Made made = catalogs.use(Moment.seconds(at), (catalog, state) -> {
            SuperBlock former = catalog.lookup(state).superBlock();
            requireSafeSlots(former);
            log.plain("restoring the volume with fsid %016x as it was at %s"
                    .formatted(former.fsid(), LogRow.time(state.unixSeconds())));
            stateSeconds = state.unixSeconds();
            remarkOnGivenUp(opened, catalog, state);
            JobProgress progress = new JobProgress(log, host.clock());
            RestorePlan plan = RestorePlan.ofVolume(
                    opened, catalog, state, (done, all) -> progress.at("step 1 of 3, inodes checked", done, all));
            Made resumed = force && UnfinishedDataDevice.isUnfinished(devices.getLast())
                    ? resume(host, plan, former, log, progress)
                    : null;
            if (resumed != null) {
                return resumed;
            }
            formatDevices(former);
            try (Mount mount = mount(host)) {
                return Objects.requireNonNull(fill(host, mount, plan, former, log, progress, false));
            }
        });
        run(new SuperBlockCommands.QuorumConfigChange(), quorumArguments(made.former));
        UnfinishedDataDevice.finish(devices.getLast());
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
                        : "the settings of " + LogRow.time(settings.changedSeconds()))
                + ": keep-past is " + TimeSpan.inWords(settings.value(Setting.KEEP_PAST))
                + (only || !opened.missing().isEmpty()
                        ? ". A store that was not read may have newer ones, so check 'scoutfs archive settings' before"
                                + " you start an agent, which prunes"
                        : ""));
        if (takeover != null) {
            takeover.give(made.state, made.fsid, this::remark);
            if (!opened.missing().isEmpty()) {
                remark("the missing stores may have newer files; when they are back, 'scoutfs archive adopt'"
                        + " gives them to the new volume, and says how to get these files");
            }
        }
        step = Step.DONE;
        made.ruleRemarks.forEach(this::remark);
        log.plain("mount it, and run 'scoutfs archive run' there: contents come when they are read");
        return made.unstaged || !whole ? EarlierFilesCommand.KEPT : 0;
    }

    /**
     * Goes on with the volume that an earlier restore has left unfinished. Returns null if that has to be formatted
     * again.
     */
    private @Nullable Made resume(Host host, RestorePlan plan, SuperBlock former, AgentLog log, JobProgress progress)
            throws FsException, IOException {
        remark("an earlier restore has left this volume unfinished; after step 2 it is known whether its files stay");
        Mount mount;
        try {
            mount = mount(host);
        } catch (FsException e) {
            remark("the unfinished volume cannot be opened, so the restore begins again: " + Reason.of(e));
            return null;
        }
        try (mount) {
            step = Step.FILLING;
            Made made = fill(host, mount, plan, former, log, progress, true);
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
            Host host,
            Mount mount,
            RestorePlan plan,
            SuperBlock former,
            AgentLog log,
            JobProgress shown,
            boolean resumes)
            throws FsException, IOException {
        Path meta = devices.getFirst();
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
        boolean unstaged = stage && !stageAll(new ArchiveContext(volume, plan.stores(), log));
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

    private Mount mount(Host host) throws FsException {
        return UnfinishedDataDevice.mount(
                host,
                devices.getFirst(),
                devices.getLast(),
                MountOptions.parse("quorum_slot_nr=0,exclusive," + SMALL_CACHES));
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
        AgentLog log = context.log();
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

    private void formatDevices(SuperBlock former) throws FsException {
        List<String> words = new ArrayList<>(List.of("-Q", VolumeFromStore.temporarySlot()));
        if (force || step == Step.FILLING) {
            words.add("--force");
        }
        // The hosts of an open volume may run the kernel module. No host depends on a drill.
        if (!former.isSecure() && !drill) {
            words.add("--open");
        }
        if (allowSmall) {
            words.add("--allow-small-size");
        }
        words.addAll(List.of("--", NameText.of(devices.getFirst()), NameText.of(devices.getLast())));
        run(MkfsCommand.unfinished(), words);
        step = Step.FILLING;
    }

    /** The slots are set last. Those that would be refused then are refused here, before anything is written. */
    private void requireSafeSlots(SuperBlock former) throws FsException {
        List<String> inherited = VolumeFromStore.slots(former.quorumConfig());
        if (slots.isEmpty() && inherited.size() == 2) {
            throw new FsException(
                    Errno.EINVAL,
                    "the lost volume had the slots " + String.join(" and ", inherited) + ", but " + NewVolume.TWO_SLOTS
                            + "; repeat the command with one slot, such as -Q " + inherited.getFirst()
                            + ", or with three");
        }
    }

    private List<String> quorumArguments(SuperBlock former) {
        List<String> words = new ArrayList<>(List.of("--offline"));
        for (String slot : slots.isEmpty() ? VolumeFromStore.slots(former.quorumConfig()) : slots) {
            words.add("-Q");
            words.add(slot);
        }
        words.addAll(List.of("--", NameText.of(devices.getFirst())));
        return words;
    }

    /** Runs another command as a step of this one. That command prints its own error messages. */
    private void run(Callable<Integer> command, List<String> words) throws FsException {
        if (line(command, new PrintWriter(Writer.nullWriter())).execute(words.toArray(String[]::new)) != 0) {
            throw new FsException(Errno.ECANCELED, "the volume was not restored");
        }
    }

    private CommandLine line(Callable<Integer> command, PrintWriter out) {
        return Parsers.of(command)
                .setOut(out)
                .setErr(commandLine().getErr())
                .setExecutionExceptionHandler(commandLine().getExecutionExceptionHandler())
                .setParameterExceptionHandler(commandLine().getParameterExceptionHandler());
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
