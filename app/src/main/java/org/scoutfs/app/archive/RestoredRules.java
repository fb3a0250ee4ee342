package org.scoutfs.app.archive;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.KnownStore;
import org.scoutfs.libc.ShownText;

/** Rules hold for stores by their ids, but their text has the places that the stores had when it was set. */
final class RestoredRules {
    private RestoredRules() {}

    /**
     * A sentence for each store of the rules that is elsewhere now, or is none of these.
     *
     * @param rules as {@link StoredRules#read} returns them
     */
    static List<String> remarks(@Nullable String rules, List<ArchiveStore> stores, ArchiveSettings settings) {
        Map<String, Long> named = rules == null ? Map.of() : StoredRules.stores(rules);
        return named.entrySet().stream()
                .filter(store -> !settings.ids(KnownStore.State::isEnded).contains(store.getValue()))
                .filter(store -> !store.getValue().equals(RulesCommand.id(store.getKey(), stores, settings)))
                .map(store -> "the rules name the store '" + ShownText.of(store.getKey()) + "', "
                        + whereNow(store.getValue(), stores))
                .toList();
    }

    private static String whereNow(long id, List<ArchiveStore> stores) {
        return stores.stream()
                .filter(store -> store.id() == id)
                .map(store -> "which is now " + store.location()
                        + ". They still hold for it; write the new place when you next set them")
                .findFirst()
                .orElse("which this restore lacks. Their files get no copy there, and are not released, until the"
                        + " agents have it or 'scoutfs archive rules --set' names another");
    }
}
