package org.scoutfs.archive.past;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.catalog.RemovalIndex;
import org.scoutfs.archive.catalog.RemovalIndexer;
import org.scoutfs.archive.catalog.TestCatalogs;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.HostClock;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/**
 * What the searches of the past skip by the {@link RemovalIndex} has no answer. A real agent keeps the catalog of a
 * tree that changes at random.
 */
class SkippedPastTest {
    private static final Asker ROOT = new Asker(0, 0, Set.of(), true, 1, List.of(), Set.of(), List.of());
    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Random random = new Random(Seeds.next("SkippedPastTest"));

    private List<byte[]> anyPath() {
        return random.ints(1 + random.nextInt(4), 0, NAMES.size())
                .mapToObj(NAMES::get)
                .map(NameText::encode)
                .toList();
    }

    private static long parent(RuledVolume v, List<byte[]> path) throws FsException {
        long ino = Vfs.ROOT_INO;
        for (byte[] name : path.subList(0, path.size() - 1)) {
            ino = v.volume.lookup(ino, name);
        }
        return ino;
    }

    private void change(RuledVolume v, int count) {
        for (int done = 0; done < count; done++) {
            List<byte[]> path = anyPath();
            List<byte[]> other = anyPath();
            try {
                switch (random.nextInt(7)) {
                    case 0, 1, 2 -> v.vfs.mkdir(CALLER, parent(v, path), path.getLast(), 0755);
                    case 3 ->
                        v.vfs.release(v.vfs.create(CALLER, parent(v, path), path.getLast(), 0644, Modes.O_RDWR)
                                .file());
                    case 4 -> v.vfs.unlink(CALLER, parent(v, path), path.getLast());
                    case 5 -> v.vfs.rmdir(CALLER, parent(v, path), path.getLast());
                    default ->
                        v.vfs.rename(CALLER, parent(v, path), path.getLast(), parent(v, other), other.getLast(), 0);
                }
            } catch (FsException e) {
                done--;
            }
        }
    }

    private static List<String> deleted(Catalog catalog, List<CatalogState> states, PresentFiles present)
            throws Exception {
        List<String> all = new ArrayList<>();
        List<Long> from = List.of();
        do {
            HistoryQuestions.DeletedPage page = new DeletedSearch(
                            new StateRow(catalog, states),
                            ROOT,
                            List.of(),
                            0,
                            present,
                            new DeletedSearch.Limits(20, 500, 1 << 20))
                    .page(from);
            page.files()
                    .forEach(file ->
                            all.add(file.names().stream().map(NameText::decode).toList() + " " + file.ino() + " "
                                    + file.state().number()));
            from = page.next();
        } while (!from.isEmpty());
        return all;
    }

    @Test
    void searchesFindWhatReadingAllStatesWould(@TempDir Path directory) throws Exception {
        try (StoresFixture f = new StoresFixture(directory)) {
            RuledVolume v = f.v;
            f.run(() -> {
                f.add(A);
                long quiet = v.directory("/quiet");
                v.create("/quiet/file", 0);
                change(v, 30);
                f.start();
                for (int i = 0; i < 20; i++) {
                    f.awaitState(A);
                    change(v, 1 + random.nextInt(4));
                }
                v.stop();
                change(v, 4);

                Catalog catalog = new Catalog(f.store(A).storage());
                List<CatalogState> all = catalog.states();
                assertThat(new RemovalIndex(catalog.lookup(all.getLast())).mayHaveLostBelow(quiet, all.getFirst()))
                        .isFalse();
                PresentFiles present = PresentFiles.of(v.volume, v.log::problem);
                // It does not know what has changed, so the search skips nothing.
                PresentFiles unaided = (inos, asker) -> new HashSet<>(present.existing(inos, asker));
                for (int first = 0; first < all.size(); first += 5) {
                    List<CatalogState> states = all.subList(first, all.size());
                    assertThat(deleted(catalog, states, present)).isEqualTo(deleted(catalog, states, unaided));
                }
                assertThat(deleted(catalog, all, present)).isNotEmpty();
                for (int i = 0; i < 100; i++) {
                    List<byte[]> path = anyPath();
                    CatalogState last = null;
                    for (CatalogState state : all) {
                        last = catalog.lookup(state).path(path).size() == path.size() ? state : last;
                    }
                    assertThat(new PathHistory(catalog, path, ContentsChoice::stored).last(all, (_, _) -> true))
                            .isEqualTo(last);
                }
            });
        }
    }

    @Test
    void aStateOfAnEarlierReleaseEndsWhatTheIndexCovers(@TempDir Path directory) throws Exception {
        try (StoresFixture f = new StoresFixture(directory)) {
            RuledVolume v = f.v;
            f.run(() -> {
                f.add(A);
                long parent = v.directory("/d");
                v.create("/d/file", 0);
                f.start();
                CatalogState first = f.awaitState(A);
                v.stop();
                v.vfs.unlink(CALLER, parent, NameText.encode("file"));
                v.volume.sync();
                Catalog catalog = new Catalog(f.store(A).storage());
                try (CommittedChanges changes = Objects.requireNonNull(v.volume.changes());
                        CatalogUpdate earlier = catalog.update(first.history(), first)) {
                    CatalogState without = earlier.publish(
                            changes.read(first.seq(), earlier::add).seq(), v.now());
                    assertThat(new RemovalIndex(catalog.lookup(without)).mayHaveLostBelow(parent, first))
                            .isTrue();
                }
                v.create("/other", 0);
                f.start();
                CatalogState latest = f.awaitState(A);
                RemovalIndex index = new RemovalIndex(catalog.lookup(latest));
                assertThat(index.mayHaveLostBelow(parent, first)).isTrue();
                assertThat(index.mayHaveLostBelow(parent, latest)).isFalse();
            });
        }
    }

    @Test
    void anIndexThatWasCutShortSaysWhyAndHidesNothing(@TempDir Path directory) throws Exception {
        try (StoresFixture f = new StoresFixture(directory)) {
            RuledVolume v = f.v;
            f.run(() -> {
                f.add(A);
                long parent = v.directory("/d");
                for (String name : NAMES) {
                    v.create("/d/" + name, 0);
                }
                f.start();
                f.awaitState(A);
                v.stop();
                Catalog catalog = new Catalog(f.store(A).storage());
                AtomicLong hours = new AtomicLong();
                HostClock racing = (HostClock) Proxy.newProxyInstance(
                        HostClock.class.getClassLoader(),
                        new Class<?>[] {HostClock.class},
                        (_, _, _) -> TimeUnit.HOURS.toNanos(hours.incrementAndGet()));
                RemovalIndexer.Parents broken = _ -> {
                    throw new FsException(Errno.EIO, "a bad block");
                };
                List<RemovalIndexer> indexers = List.of(
                        new RemovalIndexer(catalog, _ -> Set.of(), v.clock()),
                        new RemovalIndexer(catalog, _ -> Set.of(), racing),
                        new RemovalIndexer(catalog, broken, v.clock()));

                for (int i = 0; i < indexers.size(); i++) {
                    CatalogState before = Objects.requireNonNull(catalog.latest());
                    v.vfs.unlink(CALLER, parent, NameText.encode(NAMES.get(i)));
                    v.volume.sync();
                    try (CommittedChanges changes = Objects.requireNonNull(v.volume.changes());
                            CatalogKeeper keeper = TestCatalogs.keeper(catalog, changes, v.clock(), indexers.get(i))) {
                        RemovalIndex index =
                                new RemovalIndex(catalog.lookup(Objects.requireNonNull(TestCatalogs.update(keeper))));
                        assertThat(index.mayHaveLostBelow(parent, before)).isTrue();
                    }
                }

                assertThat(indexers.get(0).shortfall()).isEmpty();
                assertThat(indexers.get(1).shortfall()).contains("too many directories");
                assertThat(indexers.get(2).shortfall()).contains("a bad block");
            });
        }
    }
}
