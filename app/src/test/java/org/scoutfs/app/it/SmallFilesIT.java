package org.scoutfs.app.it;

import static java.nio.charset.StandardCharsets.US_ASCII;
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
@Tag("alone") // the status commands of other tests open a sample of the files of every mounted volume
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
            succeeds(volume, "store add", "store", dir.resolve("store").toString(), "--packed");
            ArchiveAgent.acceptOneCopy(volume.mountPoint());
            long before = opens(volume);
            String said = succeeds(volume, "run", "--once");
            assertThat(said).contains("archived " + FILES + " files");
            assertThat(opens(volume) - before)
                    .as("%s%s", said, Files.readString(volume.log()))
                    .isLessThan(FILES / 10);
            assertThat(succeeds(volume, "verify", "--all"))
                    .contains("damaged or missing 0; not archived at their present version 0");
            assertThat(succeeds(volume, "verify", volume.mountPoint().toString()))
                    .contains("verified " + FILES);
            assertThat(opens(volume) - before).isLessThan(FILES / 5);
            verifiesOnSchedule(volume);
            keepsAFileWithAWrongSumOut(volume);
            volume.unmount();
            volume.check();
        }
    }

    private void verifiesOnSchedule(TestVolume volume) throws IOException {
        String file = volume.mountPoint().resolve("f0").toString();
        assertThat(InProcess.run("archive", "state", "--copies", file).out()).contains("f0: ", ": verified 2");
        assertThat(succeeds(volume, "verify", "--budget", "400K")).contains("verified 100 objects", "next run");
        assertThat(status(volume))
                .containsPattern("present round: begun .*, 100 sound")
                .containsPattern("complete round: begun .*, 500 sound");
        assertThat(succeeds(volume, "verify", "--budget", "100G", "--every", "30d", "--max-age", "1y"))
                .contains("verified 400 objects", "the round is complete");
        assertThat(status(volume))
                .containsPattern("complete round: begun .*, 500 sound")
                .doesNotContain("present round")
                .doesNotContainPattern("warning .*verif");
    }

    private static String status(TestVolume volume) {
        return InProcess.run("status", "--long", volume.mountPoint().toString()).out();
    }

    private void keepsAFileWithAWrongSumOut(TestVolume volume) throws IOException {
        Path file = Files.writeString(volume.mountPoint().resolve("given"), "hello\n");
        String sum = "5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03";
        Files.setAttribute(file, "user:checksum.sha256", sum.replace('5', '6').getBytes(US_ASCII));
        assertThat(run(volume, "run", "--once").err()).contains("/given: its SHA-256 is " + sum);
        long packs = packs();
        assertThat(run(volume, "run", "--once").exitCode()).isOne();
        assertThat(packs()).isEqualTo(packs);
        Files.setAttribute(file, "user:checksum.sha256", sum.getBytes(US_ASCII));
        assertThat(succeeds(volume, "run", "--once")).contains("archived 1 files");
    }

    private long packs() throws IOException {
        try (Stream<Path> all = Files.walk(dir.resolve("store/packs"))) {
            return all.count();
        }
    }

    private String succeeds(TestVolume volume, String command, String... options) {
        InProcess.Result result = run(volume, command, options);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out() + result.err();
    }

    private InProcess.Result run(TestVolume volume, String command, String... options) {
        String[] words = Stream.of(
                        ("archive " + command + " -p").split(" ", -1),
                        new String[] {volume.mountPoint().toString()},
                        options)
                .flatMap(Stream::of)
                .toArray(String[]::new);
        return InProcess.run(words);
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
