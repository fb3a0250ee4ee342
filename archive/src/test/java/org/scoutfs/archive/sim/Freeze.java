package org.scoutfs.archive.sim;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One process stands still before any of its calls. Its locks in buckets expire, others take over its work, days pass,
 * and all stores are pruned. Then it goes on.
 */
final class Freeze {
    private static final int MAX_CALLS = 60;
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The time in which a giver takes its batches back and does them itself. */
    private static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(80);

    private final World world;
    private final VolumeLife life;
    private Event kind = Event.AGENT_FROZEN;

    Freeze(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
    }

    void run() throws Exception {
        life.settle();
        ProcessLife victim = choose();
        if (victim == null) {
            return;
        }
        if (kind != Event.COMMAND_FROZEN && world.oneIn(2)) {
            victim.freezeAfterUpload();
        } else {
            victim.freezeAt(1 + world.random.nextInt(kind == Event.COMMAND_FROZEN ? 2 * MAX_CALLS : MAX_CALLS));
        }
        life.advanceUntil(WAIT_NANOS, () -> victim.isFrozen() || victim.isEnded());
        if (!victim.isFrozen()) {
            victim.thaw();
            return;
        }
        world.count(kind);
        life.advance(WAIT_NANOS / 5);
        victim.expiries++;
        world.stores.stream()
                .filter(store -> store.objects.isRemote())
                .forEach(store -> store.locks.values().removeIf(victim::equals));
        if (world.tape != null) {
            world.tape.interruptions++;
        }

        life.advance(kind == Event.MOVER_FROZEN ? TAKEOVER_NANOS : WAIT_NANOS);
        life.skipDays(2);
        long day = TimeUnit.DAYS.toSeconds(1);
        Pruning pruning = new Pruning(day, world.oneIn(2) ? day : Pruning.LONG_SECONDS, false, world.oneIn(2), false);
        life.finish(life.commands.prune(world.stores, pruning, _ -> {}));
        if (!pruning.now()) {
            life.skipDays(3);
            life.finish(life.commands.prune(world.stores, pruning, _ -> {}));
        }
        victim.thaw();
        life.advance(WAIT_NANOS / 2);
    }

    private @Nullable ProcessLife choose() {
        if (world.has(Feature.MOVERS)) {
            life.programs.burst = Turmoil.BURST_FILES;
            life.advanceUntil(2 * WAIT_NANOS, () -> world.batches.latest("copy") != null);
            SeenBatches.Open batch = world.batches.latest("copy");
            for (Machine machine : life.machines) {
                if (batch != null && batch.isAt(machine)) {
                    kind = Event.MOVER_FROZEN;
                    return life.agents.on(machine);
                }
            }
        }
        if (world.oneIn(2)) {
            return life.agents.on(world.any(life.machines));
        }
        kind = Event.COMMAND_FROZEN;
        SimulatedStore store = world.any(world.stores);
        return switch (world.random.nextInt(3)) {
            case 0 -> life.commands.release(false);
            case 1 -> life.commands.verify(store, true, _ -> {});
            default -> life.commands.prune(world.stores, Pruning.atOnce(0, 0), _ -> {});
        };
    }
}
