package org.scoutfs.archive.tape.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.pool.ArchiveContext;

/** Whole folders of control data vanish. Verification fails, and prune keeps the past until they are back. */
@Tag("slow")
class LostFoldersTest {
    @ParameterizedTest
    @ValueSource(strings = {"retired", "catalog", "catalog expected"})
    void nothingIsLost(String folders, @TempDir Path directory) throws Exception {
        AgedSite aged = new AgedSite(directory);
        aged.site.run(() -> {
            aged.build();
            Map<Path, byte[]> saved = new HashMap<>();
            for (Path object : aged.controlObjects()) {
                if (Stream.of(folders.split(" "))
                        .anyMatch(folder ->
                                object.startsWith(directory.resolve("heir").resolve(folder)))) {
                    saved.put(object, Files.readAllBytes(object));
                    Files.delete(object);
                }
            }
            for (int round = 0; round < 2; round++) {
                ArchiveContext context = aged.context();
                Verifier verifier = new Verifier(context, context.stores().all().getLast(), false);
                verifier.verifyAll();
                verifier.finish();
                assertThat(verifier.damaged()).isPositive();
                assertThat(aged.heir().damage().inos()).isNotEmpty();
                assertThat(aged.prune(aged.heir(), AgedSite.DAY).problems()).isOne();
                aged.site.archive();
            }
            for (Map.Entry<Path, byte[]> object : saved.entrySet()) {
                Files.write(object.getKey(), object.getValue());
            }
            aged.assertNothingIsLost();
        });
    }
}
