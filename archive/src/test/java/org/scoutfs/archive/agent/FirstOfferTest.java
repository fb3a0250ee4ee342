package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.volume.SpaceMarks;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceOffer;

/**
 * The offer with which an agent begins. One test holds the lock of the first store, as an agent does that has died
 * before it could offer room.
 */
@Tag("slow")
class FirstOfferTest {
    private StoresFixture f;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
    }

    @AfterEach
    void close() {
        f.close();
    }

    private SpaceMarks marks() throws FsException {
        return new SpaceMarks(f.v.volume, f.v.clock());
    }

    private @Nullable SpaceOffer offerAfter(long seconds) throws Exception {
        f.v.pause(seconds);
        return marks().read().offer();
    }

    @Test
    void anAgentThatIsLockedOutOffersRoomOnceItHasWatermarks() throws Exception {
        f.run(() -> {
            f.add(A, B);
            try (ObjectStorage.Held held = f.store(A).tryLock()) {
                assertThat(held).isNotNull();
                f.start();
                assertThat(offerAfter(20)).isNull();

                f.change(settings -> settings.with(Setting.HIGH_WATER, 85L).with(Setting.LOW_WATER, 75L));

                assertThat(offerAfter(20)).as("%s", f.v.lines).isNotNull();
            }
        });
    }

    /** While a store hangs, each agent in turn takes over and finds that out. */
    @ParameterizedTest
    @CsvSource({"1, 8, ''", "40, 7, the store hangs"})
    void onlyANewAgentGivesWritersMoreTimeWhenItTakesOver(long ageSeconds, long progress, String obstacle)
            throws Exception {
        f.run(() -> {
            f.add(A);
            f.change(settings -> settings.with(Setting.HIGH_WATER, 85L));
            OfferKeeper keeper =
                    new OfferKeeper(f.context(), marks(), List.of(), () -> false, () -> "", true, () -> true);
            f.v.pause(ageSeconds);

            assertThat(keeper.updateOffer(new SpaceOffer(60, 3, 7, true, "the store hangs")))
                    .isTrue();

            assertThat(marks().read().offer()).isEqualTo(new SpaceOffer(60, 4, progress, false, obstacle));
        });
    }
}
