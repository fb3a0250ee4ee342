package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.prune.Prune;
import org.scoutfs.archive.prune.PruneOptions;
import org.scoutfs.archive.release.NamedReleases;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.sim.KnownTree.Contents;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.stage.BulkStage;
import org.scoutfs.archive.status.ArchiveBacklog;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.tape.agent.TapeWork;
import org.scoutfs.archive.verify.Verifier;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Errno;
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

    /** A command fails only if a request to a store has. */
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

    private ProcessLife start(String name, ProcessLife.Role role, Main main) {
        ProcessLife process = world.any(life.machines).process(role);
        return process.start(name, () -> {
            try {
                main.run(process);
            } catch (IOException | FsException e) {
                boolean releasedMeanwhile = e instanceof FsException fs && fs.errno() == Errno.EAGAIN;
                boolean damage = e instanceof DamagedObjectException && world.damaged;
                boolean otherHistory = name.equals("prune")
                        && e.getMessage().contains("is not pruned, since the volume went back")
                        && (world.restored || world.events.containsKey(Event.SNAPSHOT_ROLLBACK));
                boolean noAgent = name.equals("stage")
                        && process.hasMetIdleDrives
                        && e.getMessage().startsWith("files on tape are requested, and come when an agent");
                boolean excused = releasedMeanwhile || damage || otherHistory || noAgent;
                if (!process.isKilled() && !process.hasMetFault && !excused) {
                    world.found(new AssertionError(name + " fails without a fault", e));
                }
                throw e;
            }
        });
    }

    private boolean mayFindDamage(ProcessLife process) {
        return process.hasMetFault || world.damaged;
    }

    ProcessLife stage() {
        return start("stage", ProcessLife.Role.STAGE, world.stores, (process, context) -> {
            try (BulkStage all = new BulkStage(context, false)) {
                all.addAll();
                long failed = all.finish();
                world.require(
                        failed == 0 || mayFindDamage(process) || process.said().contains("something else releases it"),
                        "stage fails: %s",
                        process.said());
                world.count(Event.STAGE_COMMAND);
            }
        });
    }

    ProcessLife release(boolean dryRun) {
        return start(
                "release",
                dryRun ? ProcessLife.Role.QUERY : ProcessLife.Role.RELEASE,
                world.stores,
                (process, context) -> {
                    Releaser releaser = new Releaser(context, _ -> false, dryRun);
                    NamedReleases releases = new NamedReleases(releaser, process.log);
                    boolean alone = world.oneIn(2);
                    for (Node file : world.history.at(world.history.done()).files()) {
                        releases.add("inode " + file.ino, file.ino, alone);
                    }
                    boolean _ = releases.finish();
                    if (process.log.get(AgentCount.RELEASES_REFUSED) > 0) {
                        world.require(mayFindDamage(process), "release refuses: %s", process.said());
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
            Verifier verifier =
                    new Verifier(context, context.stores().store(store.direct().id()), repair);
            verifier.verifyAll();
            verifier.finish();
            if (verifier.damaged() > 0) {
                // a restored file may be in only one of the stores
                world.require(
                        mayFindDamage(process) || world.restored && world.stores.size() > 1,
                        "verify finds damage: %s",
                        process.said());
                world.count(Event.DAMAGE_FOUND);
            }
            if (process.said().contains("; made anew")) {
                world.count(Event.COPY_REPAIRED);
            }
            damaged.accept(verifier.damaged());
        });
    }

    ProcessLife prune(SimulatedStore store, PruneOptions options, Consumer<Prune.Result> result) {
        ProcessLife.Role role = options.dryRun() ? ProcessLife.Role.QUERY : ProcessLife.Role.PRUNE;
        return start("prune", role, List.of(store), (process, context) -> {
            world.note(store + " " + options);
            Prune.Result done = new Prune(
                            context.volume(), context.stores().all().getFirst(), process.host(), process.log, options)
                    .run();
            if (!options.dryRun() && done.objects() > 0) {
                world.count(Event.PRUNE_REMOVED);
            }
            if (!store.list(MovedObjects.PREFIX).isEmpty()) {
                world.count(Event.PACK_REWRITTEN);
            }
            StoredTree.checkAll(world, store);
            result.accept(done);
        });
    }

    /** {@code run --once}, or {@code run --dry-run}. */
    ProcessLife runOnce(boolean dryRun) {
        AgentOptions options = life.agents.options(false, !dryRun, dryRun);
        return start("once", dryRun ? ProcessLife.Role.QUERY : ProcessLife.Role.AGENT, process -> {
            int durable = world.history.uncertain().first();
            Agent agent = new Agent(
                    process.agentStores(),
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
                        requireArchived(process, store, durable, "run --once has succeeded");
                    }
                }
                world.count(dryRun ? Event.DRY_RUN : Event.AGENT_RUN_ONCE);
            } catch (IOException e) {
                boolean needsPerson = world.tape != null && world.tape.needsPerson(e, start);
                if (!e.getMessage().startsWith("another agent archives") && !needsPerson) {
                    throw e;
                }
            }
        });
    }

    /** @param empty gets whether status says that everything is archived */
    ProcessLife status(SimulatedStore store, Consumer<Boolean> empty) {
        return start("status", ProcessLife.Role.QUERY, List.of(store), (process, context) -> {
            int durable = world.history.uncertain().first();
            ArchiveStore open = context.stores().all().getFirst();
            ArchiveProgress _ = ArchiveProgress.of(open, context.clock());
            ArchiveBacklog backlog = ArchiveBacklog.of(context.volume(), open);
            boolean nothing = backlog.files() == 0 && !backlog.more();
            world.count(nothing ? Event.BACKLOG_EMPTY : Event.BACKLOG_NOT_EMPTY);
            if (nothing) {
                requireArchived(process, store, durable, "status says that everything is archived");
            }
            empty.accept(nothing);
        });
    }

    /** {@link SettledWishes} checks that a file is left out only as its rule says. */
    private static boolean isLeftOut(ProcessLife process, Node file, SimulatedStore store) throws FsException {
        FileFacts facts = VolumeLife.facts(process.machine, file.ino);
        return facts != null && Exclusion.isMarked(facts, store.direct().id());
    }

    /** Of all contents that were durable at a moment and have not changed. Later states have to have them. */
    private void requireArchived(ProcessLife process, SimulatedStore store, int moment, String claim)
            throws FsException {
        TreeHistory history = world.history;
        List<Contents> archived = new ArrayList<>();
        for (Node file : history.at(moment).files()) {
            boolean covered = life.isArchived(process.machine, file, store);
            Node now = history.now().nodes.get(file.id);
            if (now != null && now.contents == file.contents && (covered || !isLeftOut(process, file, store))) {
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
