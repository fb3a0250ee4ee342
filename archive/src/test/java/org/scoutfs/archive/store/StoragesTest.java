package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.storage.s3.S3Options;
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
        assertThat(Storages.withoutOptions(place)).isEqualTo(withoutOptions);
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

    @Test
    void onlyBucketsNeedAmazonsLibrary() throws IOException, InterruptedException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("awssdk") && !entry.contains("/lib/s3/"))
                .collect(Collectors.joining(File.pathSeparator));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        classPath,
                        Opener.class.getName(),
                        "/directory",
                        "mem://a",
                        "s3://b?endpoint=http://127.0.0.1:1")
                .redirectErrorStream(true)
                .start();
        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .contains("opened /directory", "opened mem://a", "the library for S3 is not on the class path");
        assertThat(process.waitFor()).isNotZero();
    }

    /** Opening sends no request. */
    static final class Opener {
        private Opener() {}

        static void main(String[] places) throws IOException {
            try (Host host = Host.system()) {
                for (String place : places) {
                    Storages.open(place, new S3Options(), host).close();
                    System.out.println("opened " + place);
                }
            }
        }
    }
}
