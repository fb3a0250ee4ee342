package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.TapeObject;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;

/** Once faults are over, each file gets what its rule, its pins and its requests say. Then the rules are removed. */
final class SettledWishes {
    private final World world;
    private final VolumeLife life;
    private final Machine machine;
    private final Calm calm;

    SettledWishes(World world, VolumeLife life, Calm calm) {
        this.world = world;
        this.life = life;
        this.machine = life.machines.getFirst();
        this.calm = calm;
    }

    void run() throws Exception {
        for (Node file : world.history.now().files()) {
            calm.poll(file + " has what its rule and its users ask for", VolumeLife.PROGRESS_NANOS, () -> {
                String lack = life.cluster.call(() -> lack(file));
                world.say(file + " lacks " + lack);
                return lack == null;
            });
        }
        life.cluster.run(() -> {
            world.wishes.unpinAll(machine);
            world.wishes.setRules(machine, KnownRules.NONE);
        });
    }

    /** After a write error, the cartridge's files must stay online until it is verified or repacked. */
    private boolean isOnSuspectCartridge(FileFacts facts) throws IOException {
        for (SimulatedStore store : world.stores) {
            ArchiveRecord copy = ArchiveRecord.of(facts, store.direct());
            if (copy != null && store instanceof TapeStore tape) {
                CartridgeRecord cartridge =
                        tape.record(TapeObject.origin(copy.location()).barcode());
                if (cartridge != null && cartridge.is(CartridgeRecord.State.SUSPECT)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Null if nothing. */
    private @Nullable String lack(Node file) throws FsException, IOException {
        FileFacts facts = VolumeLife.facts(machine, file.ino);
        List<KnownRules.Verdict> verdicts = world.wishes.rules().of(file.ino, world.history.now(), world.stores);
        if (!facts.marks(IndexMark.Kind.STAGE).isEmpty()) {
            return "an answer to its stage request";
        }
        for (SimulatedStore store : world.stores) {
            if (calm.isBad(file, store)) {
                return null;
            }
            if (life.isArchived(machine, file, store)) {
                continue;
            }
            if (verdicts.stream().anyMatch(verdict -> verdict.stores().contains(store))) {
                return "a copy in " + store;
            }
            world.count(Event.LEFT_OUT_BY_RULE);
        }
        if (!facts.marks(IndexMark.Kind.RELEASE).isEmpty()) {
            return "an answer to its release request";
        }
        if (world.wishes.isPinned(file.ino)) {
            world.count(Event.PIN_HELD);
            return facts.stat().offlineBlocks() > 0 ? "its contents, although it is pinned" : null;
        }
        ReleasePolicy policy = life.agents.policy;
        boolean due = policy.byAge()
                && policy.afterSeconds() < Agents.MONTH_SECONDS
                && !world.damaged
                && !isOnSuspectCartridge(facts)
                && !world.has(Feature.CLOCK_JUMPS)
                && facts.marks(IndexMark.Kind.PIN).isEmpty()
                && verdicts.stream()
                        .allMatch(verdict ->
                                verdict.releases() && verdict.stub().freedBlocks(VolumeFile.State.of(facts)) > 0);
        return due ? "its release" : null;
    }
}
