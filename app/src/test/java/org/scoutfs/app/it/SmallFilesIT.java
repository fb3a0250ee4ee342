package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.common.mounts.MountFacts;

/**
 * Archiving many small files costs few requests, and their records and contents are those of files that are archived
 * one by one.
 */
@Tag("slow")
class SmallFilesIT {
    private static final int FILES = 500;

    @TempDir
    private Path dir;

    @Test
    void smallFilesAreArchivedManyAtATime() throws Exception {
        Programs.require("umount");
        try (TestVolume volume = TestVolume.create(dir, 23396)) {
            volume.mount("");
            for (int i = 0; i < FILES; i++) {
                Files.writeString(volume.mountPoint().resolve("f" + i), "contents of " + i);
            }
            succeeds(volume, "init", "--packed");
            long before = opens(volume);
            assertThat(succeeds(volume, "run", "--once", "--catalog-interval", "0"))
                    .contains("archived " + FILES + " files");
            assertThat(opens(volume) - before).isLessThan(FILES / 10);
            assertThat(succeeds(volume, "verify", "--all"))
                    .contains("damaged or missing 0; not archived at their present version 0");
            volume.unmount();
            volume.check();
        }
    }

    private String succeeds(TestVolume volume, String command, String... options) {
        String[] words = Stream.concat(
                        Stream.of(
                                "archive",
                                command,
                                "-p",
                                volume.mountPoint().toString(),
                                "--store",
                                dir.resolve("store").toString()),
                        Stream.of(options))
                .toArray(String[]::new);
        InProcess.Result result = InProcess.run(words);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out() + result.err();
    }

    /** Other tests leave the directories of dead mounts there. */
    private static long opens(TestVolume volume) throws IOException, InterruptedException {
        MountFacts mount = MountFacts.all(MountFacts.RUN).stream()
                .filter(one -> one.mountPoint().equals(volume.mountPoint().toString()))
                .findFirst()
                .orElseThrow();
        Path counter = MountFacts.RUN.resolve(mount.ident()).resolve("counters/fuse_op_open");
        return Long.parseLong(Files.readString(counter).strip());
    }
}
