package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.sim.KnownTree.Contents;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.archive.space.NamedReleases;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.tape.TapeWork;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.LostVersions;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.upkeep.Purge;
import org.scoutfs.archive.upkeep.Retirement;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;

/** The commands of an administrator, each as a process that runs beside all else and checks its own result. */
final class Commands {
    private final World world;
    private final VolumeLife life;

    /** What a command does with a volume and its stores. */
    @FunctionalInterface
    private interface Command {
        void run(ProcessLife process, ArchiveContext context) throws Exception;
    }

    /** What a command does that opens its stores itself. */
    @FunctionalInterface
    private interface Main {
        void run(ProcessLife process) throws Exception;
    }

    Commands(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
    }

    /** Starts a command that has its stores after {@code --store}. */
    private ProcessLife start(String name, ProcessLife.Role role, List<SimulatedStore> stores, Command command) {
        return start(name, role, process -> {
            Volume volume = process.volume();
            ArchiveSettings settings = ArchiveSettings.read(volume);
            try (StoreSet set =
                    process.openNamed(stores, settings).toSet(settings).requireAll()) {
                command.run(process, new ArchiveContext(volume, set, process.log));
            }
        });
    }

    /** A command fails only with a message that names a fault or damage which it has met. */
    private ProcessLife start(String name, ProcessLife.Role role, Main main) {
        long start = world.nanos.getAsLong();
        ProcessLife process = world.any(life.machines).process(role);
        return process.start(name, () -> {
            try {
                main.run(process);
            } catch (IOException | FsException e) {
                String message = ProcessLife.messages(e);
                boolean releasedMeanwhile = name.equals("stage")
                        && message.startsWith("files go offline again")
                        && world.wishes.wasAnyReleasedAgainSince(start);
                boolean damage = e instanceof DamagedObjectException
                        && (world.isDamageIn(message)
                                || DamageReport.namesMissing(message, world.statesOfLostPlaces()));
                boolean otherHistory = name.equals("prune")
                        && e.getMessage().contains("is not pruned, since the volume went back")
                        && (world.restored || world.events.containsKey(Event.SNAPSHOT_ROLLBACK));
                boolean noAgent = name.equals("stage")
                        && process.hasMetIdleDrives
                        && e.getMessage().startsWith("files on tape are requested, and come when an agent");
                boolean busy = message.startsWith("another prune works") && process.hasMetLock;
                boolean raised = message.startsWith("keep-past was raised") && world.keepRaisedNanos >= start;
                boolean excused = raised || busy || releasedMeanwhile || damage || otherHistory || noAgent;
                if (!process.isKilled() && !process.isFaultIn(message) && !excused) {
                    world.found(new AssertionError(name + " fails without a fault: " + message, e));
                }
                throw e;
            }
        });
    }

    /**
     * Each file that a command names as failed has a damaged copy, or its line names damage or a fault.
     *
     * @param words follow the name of the file
     * @param failed how many files the command has counted
     */
    private void requireReasons(ProcessLife process, String words, long failed, long startNanos) {
        Matcher line = Pattern.compile("\\(inode (\\d+)\\)" + words + "(.*)").matcher(process.said());
        long named = 0;
        for (; line.find(); named++) {
            long ino = Long.parseLong(line.group(1));
            String why = line.group(2);
            world.require(
                    world.hasDamagedCopyOf(ino)
                            || world.isDamageIn(why)
                            || process.isFaultIn(why)
                            || why.contains("must be left to writers") && life.user.floodedNanos >= startNanos
                            || why.contains("something else releases it")
                                    && world.wishes.wasReleasedSince(ino, startNanos),
                    "%s fails for a sound file: %s",
                    process.role,
                    line.group());
        }
        world.require(
                named >= failed || process.isKilled(),
                "%s names %d of %d failed files: %s",
                process.role,
                named,
                failed,
                process.said());
    }

    ProcessLife stage() {
        long start = world.nanos.getAsLong();
        return start("stage", ProcessLife.Role.STAGE, world.stores, (process, context) -> {
            try (BulkStage all = new BulkStage(context, false)) {
                all.addAll();
                requireReasons(process, ": ", all.finish(), start);
                world.count(Event.STAGE_COMMAND);
            }
        });
    }

    ProcessLife release(boolean dryRun) {
        return release(world.history.at(world.history.done()).files(), dryRun);
    }

    ProcessLife release(List<Node> files, boolean dryRun) {
        long start = world.nanos.getAsLong();
        return start(
                "release",
                dryRun ? ProcessLife.Role.QUERY : ProcessLife.Role.RELEASE,
                world.stores,
                (process, context) -> {
                    Releaser releaser = new Releaser(context, _ -> false, dryRun);
                    NamedReleases releases = new NamedReleases(releaser, process.log);
                    boolean alone = world.oneIn(2);
                    for (Node file : files) {
                        releases.add("inode " + file.ino, file.ino, alone);
                    }
                    boolean _ = releases.finish();
                    long refused = process.log.get(AgentCount.RELEASES_REFUSED);
                    if (refused > 0) {
                        requireReasons(process, " is not released: ", refused, start);
                        world.count(Event.RELEASE_REFUSED);
                    }
                    world.count(dryRun ? Event.DRY_RUN : Event.RELEASE_COMMAND);
                });
    }

    /** Has to keep a file whose bytes are not those of a copy. */
    ProcessLife releaseDiffering(Node file) {
        return start("release", ProcessLife.Role.RELEASE, world.stores, (process, context) -> {
            NamedReleases releases = new NamedReleases(new Releaser(context, _ -> false, false), process.log);
            releases.add("inode " + file.ino, file.ino, false);
            boolean _ = releases.finish();
            world.require(
                    process.log.get(AgentCount.FILES_RELEASED) == 0,
                    "%s is released, although its copy has other bytes",
                    file);
        });
    }

    /** @param damaged gets how many copies and states are */
    ProcessLife verify(SimulatedStore store, boolean repair, Consumer<Long> damaged) {
        return start("verify", ProcessLife.Role.VERIFY, world.stores, (process, context) -> {
            DamageReport report = new DamageReport(world, process, store);
            Findings verifier = TestUpkeep.verify(
                    context, context.stores().store(store.direct().id()), new Verification.Options(repair, true, null));
            report.requireCauses(verifier.damaged());
            if (verifier.damaged() > 0) {
                world.count(Event.DAMAGE_FOUND);
            }
            if (process.said().contains("; made anew")) {
                world.count(Event.COPY_REPAIRED);
            }
            damaged.accept(verifier.damaged());
        });
    }

    ProcessLife prune(
            List<SimulatedStore> stores, Pruning pruning, Consumer<Map<SimulatedStore, Prune.Result>> results) {
        ProcessLife.Role role = pruning.dryRun() ? ProcessLife.Role.QUERY : ProcessLife.Role.PRUNE;
        return start("prune", role, world.stores, (process, context) -> {
            world.note(stores + " " + pruning);
            KeptPast past = pruning.keepSeconds() == Pruning.LONG_SECONDS ? new KeptPast(world) : null;
            Map<SimulatedStore, Prune.Result> done = new LinkedHashMap<>();
            keep(process, pruning.discards() ? Pruning.LONG_SECONDS : pruning.keepSeconds());
            if (pruning.discards() && !pruning.dryRun()) {
                stores.forEach(store -> store.beginDiscard(process));
            }
            try {
                Map<ArchiveStore, Prune.Result> all = new Prune(context, pruning.options())
                        .run(stores.stream()
                                .map(store ->
                                        context.stores().store(store.direct().id()))
                                .toList());
                stores.forEach(store -> done.put(
                        store, all.get(context.stores().store(store.direct().id()))));
            } finally {
                stores.forEach(store -> store.endDiscard(process));
                keep(process, Pruning.LONG_SECONDS);
            }
            for (SimulatedStore store : pruning.dryRun() ? List.<SimulatedStore>of() : stores) {
                count(done.get(store), pruning);
            }
            for (SimulatedStore store : stores) {
                StoredTree.checkAll(world, store);
            }
            if (past != null) {
                past.requireVersions();
            }
            results.accept(done);
        });
    }

    private void count(Prune.Result result, Pruning pruning) {
        if (result.objects() > 0) {
            world.count(pruning.now() || pruning.discards() ? Event.PRUNE_REMOVED : Event.CONDEMNED_REMOVED);
        }
        if (result.moved() > 0) {
            world.count(Event.PACK_REWRITTEN);
        }
        if (result.states() > 0 && pruning.keepSeconds() == Pruning.LONG_SECONDS) {
            world.count(Event.STATE_THINNED);
        }
    }

    /** A purge refuses if states are lost or damaged, or a store is retiring or has a former catalog. */
    ProcessLife purge(String path, Consumer<Purge.Receipt> done) {
        return start("purge", ProcessLife.Role.PRUNE, world.stores, (_, context) -> {
            try {
                done.accept(new Purge(context, new Purge.Target(path, -1)).run(() -> {}));
            } catch (FsException e) {
                boolean isDamaged =
                        world.hasDamagedState() || !world.statesOfLostPlaces().isEmpty();
                if (!e.getMessage()
                        .matches(isDamaged ? "(?s).*(state|segment).*" : ".*(is retiring|earlier release)")) {
                    throw e;
                }
                world.note("refused: " + e.getMessage());
            }
        });
    }

    /** Sets {@code keep-past} as an administrator would have before a command. */
    private void keep(ProcessLife process, long seconds) throws FsException {
        process.requireAlive();
        ArchiveSettings.change(
                process.machine.volume(),
                process.clock,
                Pruning.keep(seconds, process.clock.wallTime().seconds()));
        world.keepRaisedNanos = world.nanos.getAsLong();
    }

    /** {@code store retire}. It may leave copies behind only if they are damaged, or it has met a fault. */
    ProcessLife retire(SimulatedStore store, SimulatedStore heir) {
        return start("retire", ProcessLife.Role.RETIRE, world.stores, (process, context) -> {
            StoreSet stores = context.stores();
            keep(process, Pruning.LONG_SECONDS);
            DamageReport report = new DamageReport(world, process, heir);
            Retirement.Result result = new Retirement(
                            context,
                            stores.store(store.direct().id()),
                            stores.store(heir.direct().id()))
                    .run();
            report.requireCauses(result.failed());
            store.isRetirementRefused = result.failed() > 0;
        });
    }

    /**
     * Changes the settings in the volume and in the stores that answer, as {@code store add}, {@code set} and
     * {@code lose} do.
     */
    ProcessLife changeSettings(ArchiveSettings.Change change) {
        return start("settings", ProcessLife.Role.RETIRE, process -> {
            ArchiveSettings changed = ArchiveSettings.change(process.volume(), process.clock, change);
            try (StoreSet stores = process.openNamed(world.stores, changed).toSet(changed)) {
                stores.writeSettings(process.volume(), process.log);
            }
        });
    }

    /** The end of {@code store lose}, which gives up the states that only the lost store had. */
    ProcessLife settleLoss(SimulatedStore lost) {
        return start("lose", ProcessLife.Role.RETIRE, world.stores, (_, context) -> {
            List<CatalogState> gone = world.statesOfLostPlaces();
            world.note(LostVersions.settle(lost.direct().id(), context));
            world.givenUpStates.addAll(gone);
        });
    }

    /** Has a new stamp written, as a repair does. */
    ProcessLife prove(SimulatedStore store) {
        return start(
                "prove",
                ProcessLife.Role.VERIFY,
                List.of(store),
                (_, context) ->
                        context.stamps(context.stores().all().getFirst()).prove());
    }

    /** {@code store accept}. */
    ProcessLife accept(SimulatedStore store) {
        return start(
                "accept",
                ProcessLife.Role.RETIRE,
                List.of(store),
                (_, context) ->
                        context.stamps(context.stores().all().getFirst()).accept());
    }

    /** {@code run --once}, or {@code run --dry-run}. */
    ProcessLife runOnce(boolean dryRun) {
        AgentOptions options = life.agents.options(false, !dryRun, dryRun);
        return start("once", dryRun ? ProcessLife.Role.QUERY : ProcessLife.Role.AGENT, process -> {
            int durable = world.history.uncertain().first();
            Agent agent = new Agent(
                    process::open,
                    options,
                    process.host(),
                    process.log,
                    _ -> process.volume(),
                    TapeWork.of(process.tape()));
            process.onKill(agent::stop);
            long start = world.nanos.getAsLong();
            try {
                if (agent.run() && !dryRun) {
                    for (SimulatedStore store : world.stores) {
                        requireArchived(process, store, durable, start, "run --once has succeeded");
                    }
                }
                world.count(dryRun ? Event.DRY_RUN : Event.AGENT_RUN_ONCE);
            } catch (IOException e) {
                boolean needsPerson = world.tape != null && world.tape.needsPerson(e, start);
                // It has missed a store that was down, whose lock and drives another agent has got.
                boolean drivesTaken = !process.faultyStores.isEmpty()
                        && e.getMessage().matches("(?s).*(' is in use|may have taken over).*");
                if (!e.getMessage().startsWith("another agent archives") && !drivesTaken && !needsPerson) {
                    throw e;
                }
            }
        });
    }

    /** @param empty gets whether status says that everything is archived */
    ProcessLife status(SimulatedStore store, Consumer<Boolean> empty) {
        return start("status", ProcessLife.Role.QUERY, List.of(store), (process, context) -> {
            int durable = world.history.uncertain().first();
            long start = world.nanos.getAsLong();
            ArchiveStore open = context.stores().all().getFirst();
            open.check(Need.READ);
            requireViewsNamed(store, Roster.read(context.volume()).problems(open.id(), store.toString()), start);
            ArchiveProgress _ = ArchiveProgress.of(open, context.clock());
            ArchiveBacklog backlog = ArchiveBacklog.of(context.volume(), open);
            boolean nothing = backlog.files() == 0 && !backlog.more();
            world.count(nothing ? Event.BACKLOG_EMPTY : Event.BACKLOG_NOT_EMPTY);
            if (nothing) {
                requireArchived(process, store, durable, start, "status says that everything is archived");
            }
            empty.accept(nothing);
        });
    }

    /**
     * Status names each host whose agent has had a wrong view of a store for long, or a host that sees the other copy.
     * A read-only view is not wrong for an agent that only stages.
     */
    private void requireViewsNamed(SimulatedStore store, List<String> problems, long startNanos) {
        for (Machine machine : life.machines) {
            StoreSight sight = machine.sights.get(store);
            ProcessLife agent = life.agents.on(machine);
            if (sight != null
                    && agent != null
                    && Agents.hasBegun(agent)
                    && (sight.kind() != StoreSight.Kind.READ_ONLY
                            || !agent.said().contains("this agent only stages"))
                    && startNanos - sight.knowableNanos(agent) >= HostViews.NOTICE_NANOS) {
                world.require(
                        problems.stream()
                                .anyMatch(problem -> problem.contains(machine.toString())
                                        || sight.kind().isClone() && problem.contains("one side sees a clone")),
                        "%s sees %s as %s, but status only says %s",
                        machine,
                        store,
                        sight.kind(),
                        problems);
                world.count(Event.VIEW_REPORTED);
            }
        }
    }

    /** Whether a rule has kept a file out of a store while a command ran. The marks of the product do not count. */
    private boolean isLeftOut(Node file, SimulatedStore store, long startNanos) {
        return world.wishes.since(file.ino, startNanos).stream()
                .anyMatch(rule -> !rule.stores().contains(store));
    }

    /** Of all contents that were durable at a moment and have not changed. Later states have to have them. */
    private void requireArchived(ProcessLife process, SimulatedStore store, int moment, long startNanos, String claim)
            throws FsException {
        TreeHistory history = world.history;
        List<Contents> archived = new ArrayList<>();
        for (Node file : history.at(moment).files()) {
            boolean covered = life.isArchived(process.machine, file, store);
            Node now = history.now().nodes.get(file.id);
            if (now != null && now.contents == file.contents && (covered || !isLeftOut(file, store, startNanos))) {
                world.require(covered || process.isKilled(), "%s, but %s lacks %s", claim, store, file);
                archived.add(file.contents);
            }
        }
        for (Machine machine : life.machines) {
            machine.node.vfs().syncfs();
        }
        process.requireAlive();
        archived.forEach(contents -> store.promisedContents.putIfAbsent(contents, history.last()));
    }
}
