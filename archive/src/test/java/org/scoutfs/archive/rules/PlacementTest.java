package org.scoutfs.archive.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.store.StoresFixture.C;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.KnownStore.State;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.format.PinLimits;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.SimpleCredentials;

/** Files stay in the stores of their rule, whatever happens to the root's attributes and to those stores. */
class PlacementTest {
    private static final String RULE = "[[rule]]\nname = 'on-site'\npath = '/private'\nstores = ['tape']\n";

    private StoresFixture f;
    private RuledVolume v;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
        v = f.v;
    }

    @AfterEach
    void close() {
        f.close();
    }

    private static String encode(String text) throws BadRulesException {
        return StoredRules.encode(text, new StoredRules.Names(_ -> null, _ -> A), 1);
    }

    private static KnownStore store(long id, String name, State state, long heir) {
        return new KnownStore(id, name, "/" + id, state, heir, 0);
    }

    private static RuleStores rules(String text, KnownStore... stores) throws BadRulesException {
        ArchiveSettings settings = ArchiveSettings.NONE;
        for (KnownStore store : stores) {
            settings = settings.with(store);
        }
        return new RuleStores(encode(text), settings);
    }

    private static void assertMeans(RuleStores rules, long id, String name) throws BadRulesException {
        assertThat(StoredRules.decode(rules.acting()).all().getFirst().stores()).containsExactly(id);
        assertThat(rules.text().replace('"', '\'')).isEqualTo(RULE.replace("tape", name));
        assertThat(rules.gaps()).isEmpty();
    }

    @Test
    void aNameMeansItsStoreOrTheOneThatHasTakenItsPlace() throws Exception {
        KnownStore next = store(B, "next", State.ACTIVE, 0);
        KnownStore last = store(C, "last", State.ACTIVE, 0);
        KnownStore lost = store(A, "tape-lost", State.LOST, 0);

        assertMeans(rules(RULE, store(A, "tape", State.ACTIVE, 0), next), A, "tape");
        assertMeans(rules(RULE, store(A, "other", State.ACTIVE, 0), next.withName("tape")), A, "other");
        assertMeans(rules(RULE, store(A, "tape", State.RETIRING, B), next, last), B, "next");
        assertMeans(
                rules(RULE, store(A, "tape", State.RETIRED, B), store(B, "next", State.RETIRING, C), last), C, "last");
        assertMeans(rules(RULE, lost, next, last.withName("tape")), C, "tape");
        assertMeans(rules(RULE, lost.withNamesake(C), next, last), C, "last");
    }

    @Test
    void onlyTheNamesOfStoresChangeInThePrintedRules() throws Exception {
        String text = """
            [[rule]] # stores = "tape"
            name = 'stores = "tape"'
            files = "tape"
            stores = [ # 'tape' ]
                %s,
            ]
            """;
        assertThat(rules(text.formatted("' tape'"), store(A, "new", State.ACTIVE, 0))
                        .text())
                .isEqualTo(text.formatted("\"new\""));
    }

    @Test
    void aRuleWithOneStoreLeftUsesItButReleasesNoFileOntoIt() throws Exception {
        f.run(() -> {
            f.add(A, B, C);
            v.setRules("[[rule]];stores = ['tape', 'disk']");
            f.set(A, State.LOST);

            Rule rule = RuleBook.of(v.volume, v.log).rules().all().getFirst();
            assertThat(rule.stores()).containsExactly(B);
            f.change(now -> now.with(Setting.MIN_COPIES, 2L));
            f.start();
            long file = v.create("/file", 100);
            v.awaitCopies(file, B);
            assertThat(new Releaser(f.context(), _ -> false, false)
                            .release(file, 0)
                            .outcome())
                    .isNotEqualTo(Releaser.Outcome.RELEASED);
        });
    }

    @Test
    void filesWaitWhileTheirStoreIsGoneAndThenGoToItsNamesakeAlone() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.change(now -> now.with(now.store(A).withName("tape")));
            v.setRules(RULE);
            f.start();
            long old = v.create("/private/old", 100);
            v.awaitCopies(old, A);

            f.change(now -> now.with(now.store(A).withState(State.LOST, 0)));
            long fresh = v.create("/private/new", 100);
            v.pause(60);
            v.awaitCopies(v.create("/public", 100), B);
            assertThat(v.copies(old)).containsExactly(A);
            assertThat(v.copies(fresh)).isEmpty();
            assertThat(new Releaser(f.context(), _ -> false, false)
                            .release(old, 0)
                            .outcome())
                    .isNotEqualTo(Releaser.Outcome.RELEASED);
            assertThat(RuleStores.read(v.volume, ArchiveSettings.read(v.volume)).gaps())
                    .singleElement()
                    .matches(gap -> gap.text().contains("'on-site' has no store in use, since tape is lost"));

            f.change(now -> now.withNameFree("tape", C)
                    .with(new KnownStore(C, "tape", f.path(C).toString(), State.ACTIVE, 0, 0)));
            v.awaitCopies(fresh, C);
            v.awaitCopies(old, A, C);
            f.change(now -> now.with(now.store(C).withName("renamed")));
            assertThat(RuleStores.read(v.volume, ArchiveSettings.read(v.volume)).text())
                    .contains("renamed");
            assertThat(v.lines.toString()).contains("the rules of the volume, or their stores, have changed");
        });
    }

    @Test
    void aRepairFillsNoNewStoreWithFilesThatTheirRuleKeepsOut() throws Exception {
        f.run(() -> {
            f.add(A);
            v.setRules(RULE);
            f.start();
            long file = v.create("/private/file", 100);
            v.awaitCopies(file, A);
            f.release(file);
            v.stop();

            f.add(B);
            f.verify(B, true, file);
            assertThat(v.copies(file)).containsExactly(A);
        });
    }

    @Test
    void theRulesOfTheTrustedAttributeAreTakenOverOnce() throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.set(Volume.ROOT, PinLimits.FORMER_RULES, encode(RULE));
            f.start();
            v.awaitCopies(v.create("/private/first", 100), A);

            for (String other : new String[] {null, encode("")}) {
                v.set(Volume.ROOT, PinLimits.FORMER_RULES, other);
                assertThat(StoredRules.text(StoredRules.read(v.volume))).isEqualTo(RULE);
            }
            assertThat(v.vfs.listxattr(CALLER, Volume.ROOT)).isEmpty();
            assertThatThrownBy(() -> v.vfs.getxattr(
                            new SimpleCredentials(1000, 1000, Set.of(), 0, Set.of()),
                            Volume.ROOT,
                            NameText.encode(PinLimits.RULES)))
                    .hasMessage("No data available");
        });
    }

    @Test
    void aVolumeWithoutRulesGetsNoneFromACopyOfAnotherRoot() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            v.awaitCopies(v.create("/first", 100), A, B);

            v.set(Volume.ROOT, PinLimits.FORMER_RULES, encode(RULE));
            v.awaitCopies(v.create("/private/file", 100), A, B);
            assertThat(StoredRules.read(v.volume)).isNull();
        });
    }
}
