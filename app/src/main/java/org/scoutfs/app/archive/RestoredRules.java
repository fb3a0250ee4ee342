package org.scoutfs.app.archive;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.libc.ShownText;

/**
 * Warns after a restore about rules whose stores have moved or are missing. Rules refer to stores by id, but their text
 * has the places that the stores had when the rules were set.
 */
final class RestoredRules {
    private RestoredRules() {}

    /**
     * Returns a remark for each store in the rules that has moved, or is not among the given stores.
     *
     * @param rules the value that {@link StoredRules#read} returns
     */
    static List<String> remarks(@Nullable String rules, List<ArchiveStore> stores, ArchiveSettings settings) {
        Map<String, Long> named = rules == null ? Map.of() : StoredRules.stores(rules);
        return named.entrySet().stream()
                .filter(store -> !settings.ids(KnownStore.State::isEnded).contains(store.getValue()))
                .filter(store -> !store.getValue().equals(RulesCommand.id(store.getKey(), settings)))
                .map(store -> "the rules name the store '" + ShownText.of(store.getKey()) + "', "
                        + whereNow(store.getValue(), stores))
                .toList();
    }

    private static String whereNow(long id, List<ArchiveStore> stores) {
        return stores.stream()
                .filter(store -> store.id() == id)
                .map(store -> "which is now " + store.location()
                        + ". The rules still apply to it; write its new place when you next set them")
                .findFirst()
                .orElse("which this restore lacks. Their files get no copy there, and are not released, until the"
                        + " agents have it or 'scoutfs archive rules --set' names another");
    }
}
