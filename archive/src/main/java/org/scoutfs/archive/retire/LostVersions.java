package org.scoutfs.archive.retire;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Need;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.pool.KnownStore;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * The archived versions that the states of the remaining stores name, and that only a lost store had.
 *
 * @param gaps a sentence for each reason why there may be more
 */
public record LostVersions(long count, long bytes, List<String> gaps) {
    /** Reads the catalogs of the remaining stores. */
    public static LostVersions of(long lost, StoreSet remaining, AgentLog log) throws FsException, IOException {
        List<String> gaps = new ArrayList<>();
        remaining.missing().forEach(store -> gaps.add(Reason.of(store.why())));
        Set<Long> usable = remaining.settings().ids(KnownStore.State::isUsable);
        // The copies of a retired store are in its heir.
        Set<Long> gone = remaining.settings().stores().stream()
                .map(KnownStore::id)
                .filter(id -> remaining.settings().isRetiredInto(id, lost))
                .collect(Collectors.toCollection(HashSet::new));
        gone.add(lost);
        try (Inventory inventory = new Inventory(Inventory.BY_VERSION)) {
            NeedReader.Visitor add = need -> {
                inventory.add(need);
                log.progress("listed " + Counted.of(inventory.added(), "copy", "copies"));
            };
            for (ArchiveStore store : remaining.all()) {
                usable.add(store.id());
                Catalog own = new Catalog(store.storage(), remaining.clock());
                if (own.latest() == null) {
                    gaps.add(store.location() + " has no catalog");
                }
                gaps.addAll(NeedReader.readForAbsent(gone, store.id(), own, add));
                for (Inheritance past : Inheritance.in(store)) {
                    usable.add(past.retired());
                    gaps.addAll(NeedReader.readForAbsent(
                            gone, past.retired(), new Catalog(past.storage(), remaining.clock()), add));
                }
            }
            long count = 0;
            Need counted = null;
            long bytes = 0;
            Inventory.Cursor cursor = inventory.cursor();
            for (Need need = cursor.next(); need != null; need = cursor.next()) {
                boolean repeats = counted != null
                        && counted.ino() == need.ino()
                        && counted.record().isTwin(need.record());
                if (!repeats && need.twins().stream().noneMatch(twin -> usable.contains(twin.store()))) {
                    counted = need;
                    count++;
                    bytes += need.size();
                }
            }
            return new LostVersions(count, bytes, gaps);
        }
    }

    /** Returns a sentence for the administrator. */
    public String text() {
        return "the states of the other stores name " + Counted.of(count, "archived version")
                + " that only this store had"
                + (count == 0 ? "" : ", with " + ByteSizes.humanSpaced(bytes))
                + (gaps.isEmpty() ? "" : "; there may be more, since " + gaps.getFirst());
    }
}
