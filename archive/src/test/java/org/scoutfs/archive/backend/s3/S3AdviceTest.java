package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;

/** The advice to an administrator depends on what the server says about itself. */
@Tag("slow")
class S3AdviceTest extends S3Fixture {
    private static final String RECIPE = "'Get a bucket back' in backup.md";

    @ParameterizedTest
    @CsvSource({"SeaweedFS 30GB 4.18, true", "MinIO, false"})
    void aServerThatDoesNotSyncIsKnownByItsName(String name, boolean warns) throws IOException {
        faulty.answer(1, "GET", "list-type", request -> faulty.forward(request).with("Server: " + name));
        try (ObjectStorage storage = client.open(store)) {
            assertThat(storage.durabilityWarning()).matches(warns ? ".*power cut.*" : "");
        }
    }

    @ParameterizedTest
    @CsvSource({"Enabled, true", "Suspended, true", "refused, true", "never, false"})
    void aLostHeaderLeadsToEarlierVersionsUnlessThereAreNone(String versioning, boolean leads) throws IOException {
        faulty.answer(3, "GET", "versioning", _ -> switch (versioning) {
            case "refused" -> HttpMessage.error(403, "AccessDenied", "");
            case "never" -> HttpMessage.answer(200, "<VersioningConfiguration/>");
            default ->
                HttpMessage.answer(
                        200, "<VersioningConfiguration><Status>" + versioning + "</Status></VersioningConfiguration>");
        });
        try (ObjectStorage storage = client.open(store)) {
            assertThat(failureToOpen(storage))
                    .contains(leads ? RECIPE : "store add")
                    .doesNotContain(leads ? "store add" : RECIPE);

            storage.put("store", text("overwritten"));
            assertThat(failureToOpen(storage).contains(RECIPE)).isEqualTo(leads);

            storage.put("store", text("scoutfs-archive 999 of the future"));
            assertThat(failureToOpen(storage)).endsWith("use a newer scoutfs");
        }
    }

    private static String failureToOpen(ObjectStorage storage) {
        return String.valueOf(catchIOException(() -> ArchiveStore.open(storage, 1)));
    }
}
