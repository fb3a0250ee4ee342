package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.FailureDomain;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.Counted;

/**
 * Decides whether a file has enough lasting copies to be released: {@link Setting#MIN_COPIES}, or as many as its rule
 * names stores if those are fewer. Every way of releasing asks this class, and checks the copies itself. Thread-safe.
 *
 * <ul>
 *   <li>Copies in one {@link FailureDomain} count once, and a copy in memory does not count.
 *   <li>A copy counts only in a store that the file's rule asks for, because others may be pruned or retired. It does
 *       not count if it is known to be damaged or lost. It does count while its store is down.
 *   <li>If all copies are on tape, one of them must have been read back.
 * </ul>
 *
 * @param all the ids of the stores that get a copy unless a rule names its own
 */
public record LastingCopies(StoreSet stores, Set<Long> all) {
    /**
     * Why files are not released.
     *
     * @param text the reason and its remedy. Users read it, so it names neither paths nor stores
     * @param unread the media, by store, of which reading back any one store's is enough; empty if that does not help
     */
    public record Shortage(String text, Map<ArchiveStore, List<String>> unread) {
        /** Returns whether this process now reads back what is needed. */
        boolean orderReadBack() {
            return unread.entrySet().stream()
                    .anyMatch(media -> media.getKey().layout().orderReadBack(media.getValue()));
        }
    }

    /** Returns why no file of a rule can ever be released with the present stores; null if they are enough. */
    public @Nullable Shortage shortage(Rule rule) {
        Set<Long> wanted = wanted(rule);
        int count = count(wanted);
        if (count >= needed(rule)) {
            return null;
        }
        boolean inMemory = wanted.stream().map(stores::domain).anyMatch(FailureDomain.MEMORY::equals);
        String why = inMemory
                ? " (a store in memory does not count)"
                : count < wanted.size() ? " (stores on one file system or in buckets of one name count once)" : "";
        return tooFew(
                rule,
                count,
                (rule.stores() == null ? "the stores give " : "the stores of the rule give ")
                        + count
                        + why
                        + (rule.stores() == null
                                ? "; add a store with 'scoutfs archive store add'"
                                : "; name other stores in the rule"));
    }

    /** Returns why a file has too few lasting copies; null if it has enough. */
    public @Nullable Shortage shortage(FileStatus file) {
        List<ArchiveRecord> copies = new ArrayList<>(file.copies());
        // The release itself checks the copies in the stores that the status wants, and says what is wrong with them.
        copies.removeIf(copy -> !file.wanted().contains(copy.store())
                && (!wanted(file.rule()).contains(copy.store()) || isOnBadMedium(copy)));
        List<Long> counted = new ArrayList<>(file.wanted());
        copies.forEach(copy -> counted.add(copy.store()));
        int count = count(counted);
        if (count < needed(file.rule())) {
            return Objects.requireNonNullElse(
                    shortage(file.rule()),
                    tooFew(
                            file.rule(),
                            count,
                            "a copy is damaged, lost or not made yet; run 'scoutfs archive verify --repair'"));
        }
        copies.removeIf(copy -> stores.domain(copy.store()).equals(FailureDomain.MEMORY));
        return unread(file, copies);
    }

    private Set<Long> wanted(Rule rule) {
        return Objects.requireNonNullElse(rule.stores(), all);
    }

    /** Returns how many lasting copies the files of a rule need. */
    public long needed(Rule rule) {
        return needed(rule, stores.settings().value(Setting.MIN_COPIES));
    }

    /** Whether the stores of a rule would be enough for the default of {@link Setting#MIN_COPIES}. */
    boolean sufficeByDefault(Rule rule) {
        return count(wanted(rule)) >= needed(rule, Setting.MIN_COPIES.defaultValue());
    }

    /** A rule that has only one of its stores left is no decision for one copy. */
    private static long needed(Rule rule, long setting) {
        Set<Long> named = rule.stores();
        if (rule.minCopies() > 0) {
            return rule.minCopies();
        }
        return named == null ? setting : Math.min(setting, rule.namesOneStore() ? 1 : Math.max(2, named.size()));
    }

    /** Returns how many lasting copies the stores with these ids give. */
    public int count(Collection<Long> ids) {
        return (int) ids.stream()
                .map(stores::domain)
                .filter(domain -> !domain.equals(FailureDomain.MEMORY))
                .distinct()
                .count();
    }

    private Shortage tooFew(Rule rule, int count, String why) {
        return new Shortage(
                "a release needs " + Counted.of(needed(rule), "lasting copy", "lasting copies") + ", but " + why
                        + (count == 0
                                ? ""
                                : rule.minCopies() > 0
                                        ? ", or let the rule ask for fewer"
                                        : ", or accept fewer with 'scoutfs archive settings --min-copies " + count
                                                + "'"),
                Map.of());
    }

    private boolean isOnBadMedium(ArchiveRecord copy) {
        ArchiveStore store = stores.store(copy.store());
        try {
            return store != null
                    && store.layout().needsDrives()
                    && stores.callBriefly(store, () -> {
                        store.requireTrusted(copy.location());
                        return false;
                    });
        } catch (IOException e) {
            return e instanceof ObjectException;
        }
    }

    private @Nullable Shortage unread(FileStatus file, List<ArchiveRecord> copies) {
        // A copy from which the file was staged has been read. The online parts of a released file were all staged.
        if (copies.isEmpty()
                || file.state().offline() > 0
                || copies.stream().anyMatch(copy -> !isOnTape(copy) || Copy.wasRecalled(file.facts(), copy))) {
            return null;
        }
        Map<ArchiveStore, List<String>> unread = new LinkedHashMap<>();
        for (ArchiveRecord copy : copies) {
            ArchiveStore store = Objects.requireNonNull(stores.store(copy.store()));
            try {
                List<String> media = stores.call(store, () -> {
                    store.requireTrusted(copy.location());
                    return store.layout().notReadBack(copy.location());
                });
                if (media.isEmpty()) {
                    return null;
                }
                unread.put(store, media);
            } catch (IOException e) {
                if (e instanceof ObjectException && file.wanted().contains(copy.store())) {
                    // The check of the copies refuses this one, and reports it.
                    return null;
                }
            }
        }
        String barcodes = unread.values().stream()
                .findFirst()
                .map(media -> String.join(" ", media))
                .orElse("--all");
        return new Shortage(
                "all copies are on tape, and none was read back yet; a running agent reads them back before it"
                        + " releases files, and 'scoutfs archive verify --cartridge " + barcodes + "' does it now",
                unread);
    }

    private boolean isOnTape(ArchiveRecord copy) {
        ArchiveStore store = stores.store(copy.store());
        return store != null && store.layout().needsDrives();
    }
}
