package org.scoutfs.fuse.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.fuse.cache.KernelGroup.ATTRIBUTES;
import static org.scoutfs.fuse.cache.KernelGroup.PAGES;

import org.junit.jupiter.api.Test;
import org.scoutfs.fuse.cache.KernelGroup.State;
import org.scoutfs.host.TestHost;

/** What a reply is told by the group of its inode, before, during and after a revocation. */
class KernelGroupTest {
    private static final long MILLI = 1_000_000;
    private static final int CALM_MS = 100;
    private static final long INO = 5000;
    private static final long OTHER = 7000;

    private final TestHost host = TestHost.create(1);
    private final KernelGroups groups = new KernelGroups(host.clock(), CALM_MS, 1000);
    private final KernelGroup group = known(INO);

    private KernelGroup known(long ino) {
        groups.giveLookup(ino, groups.now(), false);
        return groups.of(ino);
    }

    private void revoke(long ino, boolean forWriting) {
        KernelGroup revoked = groups.enter(ino, State.TAKING_BACK);
        revoked.enter(State.DROPPING);
        revoked.enter(State.LOWERED);
        if (forWriting) {
            revoked.taken();
        }
        revoked.enter(State.GIVING);
    }

    @Test
    void whatIsGivenIsNotedUntilItIsTaken() {
        assertThat(group.giveAttributes(INO, groups.now())).isTrue();
        group.enter(State.TAKING_BACK);
        assertThat(group.takeAll(ATTRIBUTES))
                .singleElement()
                .matches(known -> known.ino() == INO && known.had(ATTRIBUTES));
        assertThat(group.has(INO, ATTRIBUTES)).isFalse();
        assertThat(group.isKnown(INO)).isTrue();
    }

    @Test
    void aRevocationStopsTimeoutsAtOnceAndStorablePagesLater() {
        long since = groups.now();
        group.enter(State.TAKING_BACK);
        assertThat(group.giveAttributes(INO, since)).isFalse();
        assertThat(group.giveNames(INO, since, true)).isZero();
        assertThat(group.giveContents(INO, PAGES, since, true)).isTrue();
        group.enter(State.DROPPING);
        assertThat(group.giveContents(INO, PAGES, since, true)).isFalse();
        assertThat(group.giveContents(INO, PAGES, since, false)).isTrue();
        group.enter(State.LOWERED);
        assertThat(group.giveContents(INO, PAGES, since, false)).isFalse();
    }

    @Test
    void anOperationFromBeforeARevocationGivesNothingOfThatGroup() {
        long since = groups.now();
        revoke(INO, false);
        assertThat(group.giveAttributes(INO, since)).isFalse();
        assertThat(group.giveAttributes(INO, groups.now())).isTrue();
        assertThat(known(OTHER).giveAttributes(OTHER, since)).isTrue();
    }

    @Test
    void aChangeBesideTheKernelLetsReadsOfNeighboursGoOn() {
        long since = groups.now();
        groups.outdate(INO + 1, ATTRIBUTES);
        assertThat(group.giveAttributes(INO, since)).isFalse();
        assertThat(group.giveContents(INO, PAGES, since, false)).isTrue();
    }

    @Test
    void aGroupThatWasTakenIsContendedAndThenShared() {
        assertThat(group.giveNames(INO, groups.now(), false)).isEqualTo(50 * MILLI);
        assertThat(group.giveNames(INO, groups.now(), true)).isEqualTo(1000 * MILLI);
        revoke(INO, true);
        assertThat(group.giveAttributes(INO, groups.now())).isFalse();
        assertThat(group.giveNames(INO, groups.now(), true)).isZero();

        host.advance(CALM_MS * MILLI);
        assertThat(group.giveAttributes(INO, groups.now())).isTrue();
        assertThat(group.giveNames(INO, groups.now(), true)).isEqualTo(50 * MILLI);

        host.advance(29 * CALM_MS * MILLI);
        assertThat(group.giveNames(INO, groups.now(), true)).isEqualTo(1000 * MILLI);
    }

    /** As when a host writes files in a directory of its own and moves them into one that another host empties. */
    @Test
    void namesThatAreMovedIntoAContendedGroupGetNoTimeAtTheirSource() {
        KernelGroup spool = known(OTHER);
        revoke(OTHER, true);
        group.namesLastUntil(7 * MILLI);
        group.moveNameTo(spool, OTHER);
        assertThat(spool.namesLeftNanos(0)).isEqualTo(7 * MILLI);
        assertThat(group.giveNames(INO, groups.now(), true)).isZero();
        assertThat(group.giveAttributes(INO, groups.now())).isTrue();
    }

    @Test
    void groupsWithoutInodesAreForgottenButNotThatTheyWereRevoked() {
        long since = groups.now();
        revoke(OTHER, false);
        KernelGroup before = groups.of(OTHER);
        for (long number = 100; number < 100_000; number++) {
            revoke(number << 10, false);
            host.advance(CALM_MS * MILLI);
        }
        assertThat(groups.all()).hasSizeLessThan(2000).contains(group).doesNotContain(before);
        assertThat(groups.giveLookup(OTHER, since, true).keepsAttributes()).isFalse();
    }

    @Test
    void flagsGoWithTheLastLookup() {
        known(INO).mark(INO, PAGES);
        group.forget(INO, 1);
        assertThat(group.has(INO, PAGES)).isTrue();
        group.forget(INO, 1);
        assertThat(group.isKnown(INO)).isFalse();
        assertThat(known(INO).has(INO, PAGES)).isFalse();
    }

    @Test
    void stepsOutOfOrderAreDefects() {
        assertThatThrownBy(() -> group.enter(State.DROPPING)).isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> group.takeAll(PAGES)).isInstanceOf(AssertionError.class);
    }
}
