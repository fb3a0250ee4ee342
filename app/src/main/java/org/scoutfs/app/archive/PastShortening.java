package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.Past;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * What a new keep-past gives up.
 *
 * @param reasons a sentence for each reason why it needs a confirmation; empty if it needs none
 * @param newestSeconds the Unix time of the newest settings that a store has
 */
record PastShortening(List<String> reasons, long newestSeconds) {
    static final PastShortening NONE = new PastShortening(List.of(), 0);

    /** Asks all stores of the volume what the next prune would delete with this keep-past. */
    static PastShortening of(Volume volume, StoreSet stores, long seconds) throws FsException {
        ArchiveSettings present = stores.settings();
        List<String> reasons = new ArrayList<>();
        long decided = KeepPast.decided(present);
        long newest = 0;
        for (ArchiveStore store : stores.all()) {
            if (!Ownership.isOwner(volume, store) && !Ownership.awaitsAdoption(volume, store)) {
                continue;
            }
            try {
                ArchiveSettings stored = ArchiveSettings.read(store);
                newest = Math.max(newest, stored.changedSeconds());
                decided = Math.max(decided, KeepPast.decided(stored));
                long now = stores.clock().wallTime().seconds();
                String lost = new Past(volume, List.of(store), stores.host(), now).expiring(now - seconds);
                if (!lost.isEmpty()) {
                    reasons.add("by the next prunes, the store " + stores.shown(store.id()) + " loses " + lost);
                }
            } catch (IOException e) {
                reasons.add(unknown(stores, store.id(), e));
            }
        }
        stores.missing().forEach(store -> reasons.add(unknown(stores, store.id(), store.why())));
        if (seconds < decided || KeepPast.needsConfirmation(present.with(Setting.KEEP_PAST, seconds))) {
            reasons.addFirst("prune would keep the past for " + TimeSpan.inWords(seconds) + " instead of "
                    + TimeSpan.inWords(Math.max(decided, present.value(Setting.KEEP_PAST)))
                    + (reasons.isEmpty() ? "; no state is old enough to go yet" : ""));
        }
        return new PastShortening(reasons, newest);
    }

    private static String unknown(StoreSet stores, long id, IOException why) {
        return "it is unknown what the store " + stores.shown(id) + " loses at the next prune: " + Reason.of(why);
    }
}
