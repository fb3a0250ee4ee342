package org.scoutfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Keys;
import org.scoutfs.format.LogTrees;

/** Mounts that ask for it get their next transaction with the commit of the last one. */
class CommitOpensNextTest {
    private static final long RID = 0xa;

    private static LogTrees change(TestMount mount) throws FsException {
        mount.put(Keys.inode(5000), new byte[100]);
        return mount.write();
    }

    @Test
    void oneSuperBlockDoesBoth() throws Exception {
        try (ServerRig rig = ServerRig.create(1);
                TestMount mount = rig.mount(RID)) {
            long first = mount.get().getTransSeq();
            long commits = rig.counters.get("server_commit_worker").get();
            LogTrees next = rig.logTrees.commit(RID, change(mount).wantingNext());
            assertThat(rig.counters.get("server_commit_worker").get() - commits).isEqualTo(1);
            assertThat(next).isNotNull();
            assertThat(next.commitTransSeq()).isEqualTo(first);
            assertThat(next.getTransSeq()).isGreaterThan(first);
            assertThat(rig.check().withoutLeaks().logTrees).containsExactly(next);
            assertThat(mount.get()).as("open already").isEqualTo(next);
        }
    }

    /** Mounts of the kernel module, and older ones of ours, ask for it themselves. */
    @Test
    void nobodyElseGetsOne() throws Exception {
        try (ServerRig rig = ServerRig.create(1);
                TestMount mount = rig.mount(RID)) {
            mount.get();
            assertThat(rig.logTrees.commit(RID, change(mount))).isNull();
            assertThat(rig.context.items().lastLogTrees(RID).isCommitted()).isTrue();
        }
    }

    @Test
    void answerThatWasLostWithItsServerIsGivenAgain() throws Exception {
        try (ServerRig rig = ServerRig.create(1);
                TestMount mount = rig.mount(RID)) {
            mount.get();
            LogTrees update = change(mount).wantingNext();
            LogTrees next = rig.logTrees.commit(RID, update);
            try (ServerRig after = ServerRig.open(rig.disk.image(), 2)) {
                after.peers.connect(RID);
                assertThat(after.logTrees.commit(RID, update)).isEqualTo(next);
                after.check().withoutLeaks();
            }
        }
    }

    /** That may take long, and others should not wait for it in the same commit. */
    @Test
    void finalizingIsLeftToTheRequestForTheTransaction() throws Exception {
        try (ServerRig rig = ServerRig.create(1);
                TestMount mount = rig.mount(RID)) {
            long nr = mount.get().nr();
            LogTrees update = change(mount).wantingNext();
            rig.triggers.arm(LogFinalizer.TRIGGER_FORCE_FINALIZE);
            assertThat(rig.logTrees.commit(RID, update)).isNull();
            assertThat(mount.get().nr()).isEqualTo(nr + 1);
        }
    }

    @Test
    void commitLooksAtNoMoreItemsWhenThereAreMoreMounts() throws Exception {
        assertThat(searchesOfTwoCommits(5)).isEqualTo(searchesOfTwoCommits(0));
    }

    /** One with the next transaction, and one after which the mount asks for it. */
    private static long searchesOfTwoCommits(int otherMounts) throws Exception {
        try (ServerRig rig = ServerRig.create(1);
                TestMount mount = rig.mount(RID)) {
            for (long other = RID + 1; other <= RID + otherMounts; other++) {
                rig.greet(other);
                rig.logTrees.get(other);
            }
            mount.get();
            mount.syncAtOnce();
            long before = searches(rig);
            mount.syncAtOnce();
            rig.logTrees.commit(RID, mount.write());
            mount.get();
            return searches(rig) - before;
        }
    }

    private static long searches(ServerRig rig) {
        return rig.counters.get("btree_prev").get()
                + rig.counters.get("btree_lookup").get();
    }

    /** The server remembers that there was nothing to finalize. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void finalTreeOrOrphanOfAnotherMountIsNoticedAtTheNextCommit(boolean finalized) throws Exception {
        long other = RID + 1;
        try (ServerRig rig = ServerRig.create(1);
                TestMount mount = rig.mount(RID)) {
            rig.greet(other);
            rig.logTrees.get(other);
            mount.get();
            mount.syncAtOnce();
            rig.context.changes().commit(() -> {
                if (finalized) {
                    return rig.logTrees.reclaim(other);
                }
                rig.mounted.forget(other);
                return true;
            });
            assertThat(rig.logTrees.commit(RID, change(mount).wantingNext())).isNull();
        }
    }

    /** Freed blocks wait in their lists for a while, and none is lost. */
    @Test
    @Tag("slow")
    void manyTransactionsLoseNoBlock() throws Exception {
        try (ServerRig rig = ServerRig.create(1);
                TestMount mount = rig.mount(RID)) {
            mount.get();
            for (int i = 0; i < 900; i++) {
                mount.put(Keys.inode(5000 + i % 7), new byte[100]);
                mount.syncAtOnce();
            }
            rig.check().withoutLeaks();
            assertThat(mount.trees.metaFreed().totalNr()).isLessThan(1100);
        }
    }
}
