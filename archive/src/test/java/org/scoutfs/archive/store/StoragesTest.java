package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.host.Host;

class StoragesTest {
    @ParameterizedTest
    @CsvSource({
        "s3://b/p/?region=x&endpoint=http://a/, true, s3://b/p",
        "s3://b, true, s3://b",
        "s3://, true, s3://",
        "azure://x, true, azure://x",
        "/mnt/what?, false, /mnt/what?",
        "./s3://b, false, ./s3://b"
    })
    void tellsRemotePlacesAndTheirOptions(String place, boolean remote, String withoutOptions) {
        assertThat(Storages.isRemote(place)).isEqualTo(remote);
        assertThat(StorageKinds.withoutOptions(place)).isEqualTo(withoutOptions);
        assertThat(Storages.where(place, "packs/1")).isEqualTo(withoutOptions + "/packs/1");
    }

    @Test
    void anUnknownKindIsNoDirectory() {
        try (Host host = Host.system()) {
            assertThatThrownBy(() -> Storages.open("azure://me:hush@x", new S3Options(), host))
                    .hasMessageContainingAll("no storage of the kind azure://", "s3://")
                    .hasMessageNotContaining("hush");
        }
    }

    @Test
    void theFullPlaceOfADirectoryIsItsAbsolutePath() throws IOException {
        assertThat(Storages.fullPlace("a/../b/./", new S3Options()))
                .isEqualTo(Path.of("b").toAbsolutePath().toString());
    }
}
