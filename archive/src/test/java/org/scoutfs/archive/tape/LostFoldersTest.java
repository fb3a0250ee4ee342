package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestUpkeep;

/** Whole folders of control data vanish. Verification fails, and prune keeps the past. */
@Tag("slow")
class LostFoldersTest {
    @ParameterizedTest
    @ValueSource(strings = {"table", "catalog", "catalog expected"})
    void aStoreGetsThemBackByARepair(String folders, @TempDir Path directory) throws Exception {
        AgedSite aged = new AgedSite(directory);
        aged.site.run(() -> {
            aged.build();
            remove(aged, List.of(directory.resolve("heir")), folders);

            assertThat(aged.verify(1, false).damaged())
                    .as("%s", aged.site.lines)
                    .isPositive();
            assertThat(aged.heir().damage().inos()).isNotEmpty();

            assertThat(aged.prune(1, TestUpkeep.now(), aged.later()).problems()).isZero();

            assertThat(aged.verify(1, true).damaged()).as("%s", aged.site.lines).isZero();
            aged.assertNothingIsLost();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"catalog", "catalog expected"})
    void pruneRefusesIfAllStoresHaveLostThem(String folders, @TempDir Path directory) throws Exception {
        AgedSite aged = new AgedSite(directory);
        aged.site.run(() -> {
            aged.build();

            Map<Path, byte[]> saved = remove(aged, aged.site.places, folders);
            for (int round = 0; round < 2; round++) {
                assertThat(aged.verify(1, false).damaged())
                        .as("%s", aged.site.lines)
                        .isPositive();
                assertThat(aged.heir().damage().inos()).isNotEmpty();
                assertThat(aged.prune(1, TestUpkeep.now(), aged.later()).problems())
                        .isOne();
                aged.site.archive();
            }
            for (Map.Entry<Path, byte[]> object : saved.entrySet()) {
                Files.write(object.getKey(), object.getValue());
            }
            aged.assertNothingIsLost();
        });
    }

    private static Map<Path, byte[]> remove(AgedSite aged, List<Path> places, String folders) throws IOException {
        Map<Path, byte[]> saved = new HashMap<>();
        for (Path object : aged.controlObjects()) {
            if (places.stream()
                    .flatMap(place -> Stream.of(folders.split(" ")).map(place::resolve))
                    .anyMatch(object::startsWith)) {
                saved.put(object, Files.readAllBytes(object));
                Files.delete(object);
            }
        }
        return saved;
    }
}
