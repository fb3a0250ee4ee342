package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Trend;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * The upkeep that an agent does by itself: it verifies and repairs each store once a day, and prunes once a week. The
 * stores say when that was last done, so any agent can take over, and a command counts too. Not thread-safe.
 */
public final class Schedule {
    private static final long VERIFY_SECONDS = TimeUnit.DAYS.toSeconds(1);
    private static final long RETRY_SECONDS = TimeUnit.HOURS.toSeconds(1);
    private static final long PRUNE_SECONDS = TimeUnit.DAYS.toSeconds(7);

    private final ArchiveContext context;

    /** When each job last began, as far as this agent knows. A store is asked only when its day is over. */
    private final Map<ArchiveStore, Long> verified = new HashMap<>();

    private long pruned;

    public Schedule(ArchiveContext context) {
        this.context = context;
    }

    /** Does what is due. It sends no request while nothing may be. */
    public void step() throws FsException, IOException, InterruptedException {
        Volume volume = context.volume();
        long now = context.nowSeconds();

        ArchiveSettings settings = ArchiveSettings.read(volume);
        List<ArchiveStore> stores = new ArrayList<>(context.stores().targets(volume));
        if (stores.stream().noneMatch(store -> isDue(verified.getOrDefault(store, 0L), VERIFY_SECONDS, now))) {
            return;
        }
        boolean allAnswer = !stores.retainAll(context.stores().answering());
        Map<ArchiveStore, Verification.Options> due = new LinkedHashMap<>();
        boolean prunes = false;
        for (ArchiveStore store : stores) {
            if (!isDue(verified.getOrDefault(store, 0L), VERIFY_SECONDS, now)) {
                continue;
            }
            VerifyState state = VerifyState.read(store.storage());
            verified.put(store, state == null ? 0 : state.activeSeconds());
            if (isDue(verified.getOrDefault(store, 0L), VERIFY_SECONDS, now)
                    && History.whyBroken(volume, store) == null) {
                due.put(store, new Verification.Options(true, false, Verification.Budget.of(settings, store)));
                verified.put(store, now);
            }
            long last = PruneState.read(store.storage()).doneSeconds();
            prunes |= isDue(Math.max(state == null ? now : state.firstSeconds(), last), PRUNE_SECONDS, now);
        }
        if (!due.isEmpty()) {
            verify(due);
        }
        if (!due.isEmpty()) {
            report(stores, now);
        }
        // A prune that has failed is tried again each day.
        if (prunes && allAnswer && KeepPast.letsAgentsPrune(settings) && isDue(pruned, VERIFY_SECONDS, now)) {
            pruned = now;
            Prune.ofAgent(context)
                    .run(stores)
                    .forEach((store, result) ->
                            context.log().info("pruned " + store.location() + ": " + result.summary(false)));
        }
    }

    /** A report reads the whole catalog, which a bucket may bill. So without a directory it is made once a week. */
    private void report(List<ArchiveStore> stores, long now) throws FsException, IOException {
        try {
            Trend.Point last = Trend.read(stores.getFirst().storage()).last();
            boolean isFree = stores.stream().anyMatch(store -> !store.storage().isRemote());
            if (last == null
                    || isDue(last.seconds(), (isFree ? VERIFY_SECONDS : PRUNE_SECONDS) - VERIFY_SECONDS / 2, now)) {
                Census census = new Census(context, "", (_, _, _) -> {});
                census.save(census.count());
            }
        } catch (IOException e) {
            Verification.requireRunning(context);
            context.log().problem("cannot make the report, will try again tomorrow: " + Reason.of(e));
        }
    }

    /** A time in the future was that of a wrong clock. */
    private static boolean isDue(long last, long every, long now) {
        return Math.abs(now - last) >= every;
    }

    private void verify(Map<ArchiveStore, Verification.Options> stores)
            throws FsException, IOException, InterruptedException {
        for (ArchiveStore store : stores.keySet()) {
            ProtectionCheck.repeat(context.volume(), store, context.nowSeconds(), context.log());
        }
        new Verification(context).run(stores, null, new Verification.Results() {
            @Override
            public void verified(ArchiveStore store, Findings findings, boolean isRoundComplete) {
                context.log().info(store.location() + ": " + findings.summary());
            }

            @Override
            public void failed(ArchiveStore store, IOException why) throws IOException {
                Verification.requireRunning(context);
                verified.put(store, context.nowSeconds() - VERIFY_SECONDS + RETRY_SECONDS);
                context.log().problem("cannot verify " + store.location() + ", will try again: " + Reason.of(why));
            }
        });
    }
}
