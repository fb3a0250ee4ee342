package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A full volume as programs see it: df says so, writes fail, and what rm has given back can be written by the next
 * program.
 */
@Tag("slow")
class FullVolumeIT {
    private static final int PORT = 23510;
    private static final int ROUNDS = 3;

    /** Asks for less each time until nothing more can be had, and begins to write when even that fails. */
    static final String FILL = """
        for size in 70368744177664 1073741824 16777216 1048576 65536 4096; do
            touch "filler$size"
            while fallocate -n -l $size "filler$size" 2> /dev/null; do mv "filler$size" "$(mktemp full.XXXXXX)"; touch "filler$size"; done
        done
        if head -c 1048576 /dev/zero 2> /dev/null > probe; then echo "not full"; exit 1; fi
        """;

    @TempDir
    private static Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("fallocate", "df", "head", "umount", "truncate");
    }

    @Test
    void removedFilesMakeRoomAtOnce() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            Path root = volume.mountPoint();
            assertThat(percentUsed(root)).isLessThan(3);
            assertThat(Files.getFileStore(root).getUsableSpace()).isBetween(60L << 30, 64L << 30);
            for (int round = 0; round < ROUNDS; round++) {
                in(root, FILL);
                assertThat(percentUsed(root)).isEqualTo(100);
                assertThat(Files.getFileStore(root).getUsableSpace()).isZero();
                // No sync, no pause: the kernel has not even told that nobody uses them any more.
                in(root, "rm -f full.* filler* probe; head -c 65536 /dev/zero > next; rm next");
            }
            in(root, "sync -f .");
            assertThat(percentUsed(root)).isLessThan(3);
            volume.unmount();
            volume.check();
        }
    }

    private static String in(Path directory, String script) throws Exception {
        return Programs.shell(120, "cd '%s'\n%s".formatted(directory, script));
    }

    private static int percentUsed(Path root) throws Exception {
        String shown = in(root, "df --output=pcent . | tail -n 1");
        return Integer.parseInt(shown.strip().replace("%", ""));
    }
}
