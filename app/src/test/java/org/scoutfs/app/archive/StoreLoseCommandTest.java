package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.facts.TestFacts;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;

class StoreLoseCommandTest {
    private static final KnownStore COLD = new KnownStore(1, "cold", "/cold", KnownStore.State.ACTIVE, 0, 5);

    @Test
    void refusesAStoreThatHangs() {
        CompletableFuture<Optional<IOException>> answer = new CompletableFuture<>();
        assertThatThrownBy(() -> StoreLoseCommand.requireGone(COLD, answer::get, 0))
                .hasMessageContaining("has only timed out");
        answer.complete(Optional.empty());
    }

    @Test
    void tellsATimeoutFromAnError() throws Exception {
        IOException late = new IOException("cannot read", new SocketTimeoutException());
        assertThatThrownBy(() -> StoreLoseCommand.requireGone(COLD, () -> Optional.of(late), 60_000))
                .hasMessageContaining("has only timed out");
        StoreLoseCommand.requireGone(COLD, () -> Optional.of(new IOException("Connection refused")), 60_000);
    }

    @Test
    void refusesAStoreWhoseEntryHasChanged() {
        for (KnownStore changed : List.of(
                COLD.withPlace("/moved"),
                COLD.withState(KnownStore.State.RETIRED, 6),
                COLD.withState(KnownStore.State.LOST, 6).withState(KnownStore.State.ACTIVE, 7))) {
            assertThatThrownBy(() -> StoreLoseCommand.withLost(ArchiveSettings.NONE.with(changed), COLD, 8))
                    .hasMessageContaining("was changed while this command ran");
        }
    }

    @Test
    void namesTheOtherHostsThatStillReachTheStore() {
        Roster roster = new Roster(
                List.of(
                        TestFacts.agent("host1", StoreView.Access.WRITES, ""),
                        TestFacts.agent("host2", StoreView.Access.NONE, "gone"),
                        TestFacts.agent("host3", StoreView.Access.CLONE, "lacks")),
                Map.of());

        assertThat(StoreLoseCommand.stillReached(roster, COLD, "mount of host2"))
                .contains("reached by host1, so", "store accept cold");
        assertThat(StoreLoseCommand.stillReached(roster, COLD, "mount of host1"))
                .isEmpty();
    }

    @Test
    void acceptsItsOwnChange() throws Exception {
        ArchiveSettings lost = StoreLoseCommand.withLost(ArchiveSettings.NONE.with(COLD), COLD, 8);
        assertThat(lost.unusable()).containsExactly(COLD.id());
        assertThat(StoreLoseCommand.withLost(lost, COLD, 8)).isEqualTo(lost);
    }
}
