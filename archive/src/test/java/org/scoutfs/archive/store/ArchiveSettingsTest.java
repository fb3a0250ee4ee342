package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.store.KnownStore.State;

class ArchiveSettingsTest {
    private ArchiveSettings settings = ArchiveSettings.NONE;

    /** Gives a store a state, by way of the stored form. */
    private void set(long id, State state, long seconds) {
        KnownStore store = new KnownStore(id, "s" + id, "/s" + id, state, 0, seconds);
        settings = ArchiveSettings.ofObject(settings.with(store).encode());
    }

    @Test
    void anOmittedStoreIsLostAndALearnedOneIsLikeAnyOther() {
        set(1, State.ACTIVE, 5);
        set(2, State.ACTIVE, 6);
        Fields stored = Fields.decode(settings.encode());
        stored.with("store.0", stored.text("store.0").replace("active added", "active learned"))
                .with("store.1", stored.text("store.1").replace("active added", "omitted learned"));

        assertThat(ArchiveSettings.ofObject(stored.encode()).stores())
                .containsExactly(
                        new KnownStore(1, "s1", "/s1", State.ACTIVE, 0, 5),
                        new KnownStore(2, "s2", "/s2", State.LOST, 0, 6));
    }

    @Test
    void aChangeKeepsUnknownLinesAndWords() {
        set(1, State.ACTIVE, 0);
        Fields later = Fields.decode(settings.encode()).with("lock-for", "7 years");
        settings = ArchiveSettings.ofObject(later.with("store.0", later.text("store.0") + " up=2000000 later=k1")
                        .encode())
                .with(Setting.KEEP, 5L);
        set(1, State.LOST, 1);

        Fields written = Fields.decode(settings.encode());
        assertThat(written.text("lock-for")).isEqualTo("7 years");
        assertThat(written.text("store.0")).contains(" lost ").endsWith("%2Fs1 later=k1");
    }
}
