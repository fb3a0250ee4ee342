package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.store.StoresFixture.C;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.upkeep.Retirement;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.libc.NameText;

/**
 * Counts the requests of each job on an aged site at two sizes. {@code bench/run growth} measures them with real
 * commands.
 */
class JobCostsTest {
    private static final String ALL = ".*";
    private static final String STATES = "\\d+ get catalog/histories/.*";
    private static final String CONTENTS = "\\d+ \\w+ (objects|packs|table|tables)/.*";

    /** The requests that the jobs may take on the larger site. */
    private static final Map<String, Long> MOST = Map.of(
            "undelete", 22L,
            "log", 23L,
            "prune", 155L,
            "search", 11L,
            "restore", 7L,
            "first agent", 12L,
            "new store", 56L,
            "retire", 37L);

    @Test
    void tenTimesTheFilesAndStatesTakeFewMoreRequests(@TempDir Path small, @TempDir Path large) throws Exception {
        Map<String, Long> few = new Site(small, 31, 2).costs();
        Map<String, Long> many = new Site(large, 310, 20).costs();
        System.out.println(few + "\n" + many);
        for (String job : List.of("search", "restore", "first agent", "undelete", "log")) {
            assertThat(many.get(job)).as(job).isBetween(1L, 2 * few.get(job) + 10);
        }
        // A file's record names the pack that it came in. If prune has merged that pack, it is asked for in vain.
        for (String job : List.of("new store", "retire")) {
            assertThat(many.get(job)).as(job).isBetween(1L, 3 * many.get("former packs") + 10);
        }
        assertThat(many.get("prune, about packs")).isLessThan(many.get("former packs"));
        assertThat(many.get("prune")).isLessThanOrEqualTo(12 * few.get("prune"));
        MOST.forEach((job, most) -> assertThat(many.get(job)).as(job).isLessThanOrEqualTo(most));
    }

    private static final class Site {
        private final StoresFixture f;
        private final RuledVolume v;
        private final int files;
        private final int minutes;
        private final List<Long> inos = new ArrayList<>();
        private final Map<String, Long> costs = new LinkedHashMap<>();

        Site(Path directory, int files, int minutes) throws Exception {
            this.f = new StoresFixture(directory);
            this.v = f.v;
            this.files = files;
            this.minutes = minutes;
            f.remote = true;
        }

        Map<String, Long> costs() throws Exception {
            try (f) {
                f.run(() -> {
                    age();
                    askAboutThePast();
                    prune();
                    findCopies();
                    replaceTheStore();
                });
            }
            return costs;
        }

        /**
         * One file in thirty has an object of its own. A busy directory gets a file and loses one before each state.
         */
        private void age() throws Exception {
            f.add(A);
            v.directory("/busy");
            for (int i = 0; i < files; i++) {
                inos.add(v.create("/f" + i, 100));
                if (i % 30 == 0) {
                    v.vfs.setattr(CALLER, inos.getLast(), AttributeChanges.NONE.withSize(PackWriter.FILE_BYTES + 1));
                }
            }
            v.create("/busy/deleted", 100);
            f.start();
            f.awaitState(A);
            remove("deleted");
            for (int i = 0; i < minutes; i++) {
                inos.add(v.create("/busy/kept" + i, 100));
                v.create("/busy/" + i, 0);
                if (i > 0) {
                    remove(Integer.toString(i - 1));
                }
                f.awaitState(A);
            }
            v.stop();
        }

        private void remove(String name) throws FsException {
            v.vfs.unlink(CALLER, v.directory("/busy"), NameText.encode(name));
        }

        private void askAboutThePast() throws Exception {
            Catalog catalog = new Catalog(f.store(A).storage());
            List<byte[]> path = List.of(NameText.encode("busy"), NameText.encode("deleted"));
            List<CatalogState> states = catalog.states();
            assertThat(states).hasSizeGreaterThan(minutes);
            costs.put(
                    "undelete",
                    f.count(
                            ALL,
                            () -> assertThat(new PathHistory(catalog, path, ContentsChoice::stored)
                                            .last(states, (_, _) -> true))
                                    .isNotNull()));
            costs.put(
                    "log",
                    f.count(
                            ALL,
                            () -> assertThat(new PathHistory(catalog, path, ContentsChoice::stored).moments(Set.of()))
                                    .hasSizeGreaterThan(1)));
        }

        private void prune() throws Exception {
            Set<String> packs = packs();
            f.prune(A);
            packs.removeAll(packs());
            costs.put("former packs", (long) packs.size());
            StoresFixture.Body prune = () -> f.prune(A);
            costs.put("prune", f.count(ALL, prune));
            costs.put("prune, about packs", f.count(".*packs/.*", prune));
        }

        private Set<String> packs() throws IOException {
            Set<String> names = new HashSet<>();
            f.store(A).storage().forEach(PackWriter.PREFIX, pack -> names.add(pack.name()));
            return names;
        }

        private long search() throws Exception {
            ArchiveContext context = f.context();
            Verification.Options options = new Verification.Options(false, false, new Verification.Budget(1, 0, -1));
            return TestUpkeep.verify(context, context.stores().all().getFirst(), options)
                    .damaged();
        }

        private void findCopies() throws Exception {
            StoresFixture.Body search =
                    () -> assertThat(search()).as("%s", v.lines).isZero();
            int states = new Catalog(f.store(A).storage()).allStates().size();
            assertThat(f.count(STATES, search)).as("a round begins").isBetween((long) states, states + 5L);
            assertThat(f.count(STATES, search)).as("the round goes on").isZero();
            f.store(A).storage().delete(List.of("verification-state"));
            costs.put("search", f.count(CONTENTS, search));

            // The second store has no file, so the restore has to find out whether the first one has.
            f.add(B);
            Catalog catalog = new Catalog(f.store(A).storage());
            costs.put(
                    "restore",
                    f.count(
                            CONTENTS,
                            () -> RestorePlan.ofVolume(
                                    f.context().stores(), catalog, Objects.requireNonNull(catalog.latest()))));
            f.set(B, KnownStore.State.LOST);

            Path lost = TestStores.path(
                    f.store(A),
                    Objects.requireNonNull(f.status(inos.get(30)).current(f.store(A)))
                            .location());
            Files.delete(lost);
            assertThat(search()).isOne();
            new StoreHistory("of another volume", "none", List.of(), StorePosition.START)
                    .write(f.store(A).storage());
            costs.put("first agent", f.count(CONTENTS, () -> {
                f.start();
                v.pause(60);
                v.stop();
            }));
            assertThat(TestStores.path(
                            f.store(A),
                            Objects.requireNonNull(f.status(inos.get(30)).current(f.store(A)))
                                    .location()))
                    .isNotEqualTo(lost)
                    .exists();
        }

        private void replaceTheStore() throws Exception {
            Releaser releaser = new Releaser(f.context(), _ -> false, false);
            assertThat(releaser.releaseAll(releaser.statuses().read(inos), _ -> 0, Long.MAX_VALUE))
                    .allMatch(result -> result.outcome() == Releaser.Outcome.RELEASED);
            String packsOfFirst = A + " read packs/.*";
            f.add(C);
            costs.put("new store", f.count(packsOfFirst, () -> {
                f.start();
                v.awaitCopies(inos.getLast(), A, C);
                v.stop();
            }));
            f.add(B);
            ArchiveContext context = f.context();
            Retirement retirement = new Retirement(
                    context,
                    Objects.requireNonNull(context.stores().store(A)),
                    Objects.requireNonNull(context.stores().store(B)));
            costs.put(
                    "retire",
                    f.count(
                            packsOfFirst,
                            () -> assertThat(retirement.run().copies())
                                    .as("%s", v.lines)
                                    .isGreaterThanOrEqualTo(inos.size())));
        }
    }
}
