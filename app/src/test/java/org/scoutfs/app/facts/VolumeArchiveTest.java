package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.rules.RuleStores;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.archive.upkeep.StoreMarks;

/** What waits for the administrator is a problem of the volume, with the command that ends it. */
class VolumeArchiveTest {
    private static final KnownStore RETIRING = new KnownStore(1, "cold", "/cold", KnownStore.State.RETIRING, 2, 0);

    private static List<Problem> problems(ArchiveSettings settings, Map<Long, StoreMarks> marks) {
        return new VolumeArchive("/mnt/a", settings, Roster.EMPTY, marks).problems("1");
    }

    private static List<Problem> problems(List<RuleStores.Gap> gaps, String heldUp) {
        return new VolumeArchive(
                        "/mnt/a", ArchiveSettings.NONE, Roster.EMPTY, Map.of(), null, false, gaps, heldUp, null)
                .problems("1");
    }

    private static void assertAdvises(List<Problem> problems, String command) {
        assertThat(problems)
                .singleElement()
                .extracting(Problem::advice)
                .asString()
                .contains(command);
    }

    @Test
    void oneCopyFromBeforeTheUpgradeNeedsADecision() {
        ArchiveSettings upgraded =
                ArchiveSettings.NONE.with(Setting.MIN_COPIES, 1L).with(ArchiveSettings.MinCopies.UNDECIDED);

        assertAdvises(problems(upgraded, Map.of()), "settings -p /mnt/a --min-copies 1");
        assertThat(problems(upgraded.with(Setting.MIN_COPIES, 1L), Map.of())).isEmpty();
    }

    @Test
    void aPastOfSecondsNeedsAConfirmation() {
        ArchiveSettings mistyped = ArchiveSettings.NONE.with(Setting.KEEP_PAST, 90L);

        assertAdvises(problems(mistyped, Map.of()), "--keep-past 90d");
        assertThat(problems(KeepPast.confirm(mistyped, 1), Map.of())).isEmpty();
    }

    @Test
    void aRetirementIsAProblemOnlyWhileItsCommandDoesNotRun() {
        ArchiveSettings settings = ArchiveSettings.NONE
                .with(RETIRING)
                .with(TestFacts.active(2, "new", "/new"))
                .with(Setting.MIN_COPIES, 1L)
                .with(Setting.KEEP_PAST, 86_400L * 90);

        assertAdvises(problems(settings, Map.of()), "store retire -p /mnt/a cold");
        assertThat(problems(settings, Map.of(1L, new StoreMarks("copying", 1, ProtectionCheck.NONE))))
                .isEmpty();
    }

    @Test
    void releasesThatAreHeldUpComeWithTheirRemedy() {
        assertAdvises(problems(List.of(), "a release needs 2 lasting copies; add a store"), "add a store");
    }

    @Test
    void aRuleWithoutAStoreIsUrgentAndOnlyRootSeesItsName() {
        List<Problem> problems = problems(List.of(new RuleStores.Gap("patients", List.of(RETIRING))), "");

        assertAdvises(problems, "add a store with the name cold");
        assertThat(problems.getFirst().urgent()).isTrue();
        assertThat(problems.getFirst().what()).contains("patients");
        assertThat(problems.getFirst().publicWhat()).doesNotContain("patients");
    }
}
