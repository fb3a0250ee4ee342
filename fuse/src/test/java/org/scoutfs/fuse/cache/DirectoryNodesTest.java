package org.scoutfs.fuse.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.protocol.NodeId;

class DirectoryNodesTest {
    private static final long DIR = 5000;
    private static final long ROOT = 1;
    private static final long OTHER = 7;
    private static final byte[] A = {'a'};
    private static final byte[] B = {'b'};

    private final DirectoryNodes nodes = new DirectoryNodes(new Counters());

    @Test
    void aDirectoryHasOneNodeUntilItIsFoundElsewhere() {
        assertThat(nodes.find(DIR, ROOT, A)).isFalse();
        long first = nodes.give(DIR, ROOT, A);
        assertThat(first).isEqualTo(NodeId.of(DIR));
        assertThat(nodes.give(DIR, ROOT, A)).isEqualTo(first);
        assertThat(nodes.isSplit(DIR)).isFalse();

        assertThat(nodes.find(DIR, OTHER, B)).isTrue();
        // From now on nothing is kept; but nothing is sent to a node that the kernel was not given yet.
        assertThat(nodes.isSplit(DIR)).isTrue();
        assertThat(nodes.of(DIR)).containsExactly(first);
        long second = nodes.give(DIR, OTHER, B);
        assertThat(nodes.find(DIR, OTHER, B)).isFalse();
        assertThat(NodeId.ino(second)).isEqualTo(DIR);
        assertThat(nodes.of(DIR)).containsExactlyInAnyOrder(first, second);

        assertThat(nodes.give(DIR, ROOT, A)).isEqualTo(first);
    }

    @Test
    void theLastNodeMayBeAnotherThanTheFirst() {
        long first = nodes.give(DIR, ROOT, A);
        long second = nodes.give(DIR, OTHER, B);

        nodes.forget(first, 1);

        assertThat(nodes.isSplit(DIR)).isFalse();
        assertThat(nodes.of(DIR)).containsExactly(second);
        assertThat(nodes.give(DIR, OTHER, B)).isEqualTo(second);
        assertThat(nodes.give(DIR, ROOT, A)).isEqualTo(first);
        nodes.forget(first, 1);
        nodes.forget(second, 2);

        assertThat(nodes.of(DIR)).containsExactly(first);
        assertThat(nodes.give(DIR, OTHER, B)).isEqualTo(first);
    }

    @Test
    void aRenameHereMovesTheNode() {
        long first = nodes.give(DIR, ROOT, A);
        nodes.rename(DIR, ROOT, A, first, B);
        assertThat(nodes.find(DIR, first, B)).isFalse();
        assertThat(nodes.find(DIR, ROOT, A)).isTrue();
    }

    /** The kernel moves its entry by itself. */
    @Test
    void anotherNameInTheSameParentIsNoOtherPlace() {
        long first = nodes.give(DIR, ROOT, A);
        assertThat(nodes.isAnyAt(DirectoryNodes.place(ROOT, A))).isTrue();
        assertThat(nodes.find(DIR, ROOT, B)).isFalse();
        assertThat(nodes.isAnyAt(DirectoryNodes.place(ROOT, A))).isFalse();
        assertThat(nodes.listed(DIR, ROOT, A)).isEqualTo(first);
        assertThat(nodes.give(DIR, ROOT, B)).isEqualTo(first);
        assertThat(nodes.isSplit(DIR)).isFalse();
        assertThat(nodes.give(DIR, OTHER, A)).isNotEqualTo(first);
        assertThat(nodes.give(DIR, ROOT, A)).isEqualTo(first);
    }

    @Test
    void aDirectoryReachedByNumberTakesThePlaceWhereItIsFound() {
        long first = NodeId.of(DIR);
        nodes.giveByNumber(first, 1);
        assertThat(nodes.find(DIR, ROOT, A)).isFalse();
        assertThat(nodes.give(DIR, ROOT, A)).isEqualTo(first);
        assertThat(nodes.find(DIR, OTHER, B)).isTrue();
        nodes.forget(first, 1);
        assertThat(nodes.of(DIR)).containsExactly(first);
    }

    @Test
    void aListingDoesNotShowANodeThatIsElsewhere() {
        long first = nodes.listed(DIR, ROOT, A);
        assertThat(first).isEqualTo(NodeId.of(DIR));
        nodes.giveListed(first, ROOT, A);
        assertThat(nodes.listed(DIR, ROOT, A)).isEqualTo(first);
        assertThat(nodes.listed(DIR, OTHER, B)).isZero();
        nodes.forget(first, 1);
        assertThat(nodes.listed(DIR, OTHER, B)).isEqualTo(first);
    }
}
