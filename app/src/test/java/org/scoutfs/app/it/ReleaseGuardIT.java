package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.InProcess;

/** {@code scoutfs release} destroys no contents that the stores of the volume lack. */
@Tag("slow")
class ReleaseGuardIT {
    private static final int PORT = 23722;
    private static final String REFUSAL = "no store of the volume has its present contents";

    /** Like an ordinary user, this root cannot open inodes by their numbers. */
    private static final List<String> POWERLESS = List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all");

    @TempDir
    private Path dir;

    private static String stat(String field, Path file) {
        return InProcess.run("stat", "-s", field, file.toString()).out().strip();
    }

    private static InProcess.Result release(Path file) {
        return InProcess.run("release", "-V", stat("data_version", file), file.toString());
    }

    private static Programs.Result releaseWithoutRights(Path file) throws Exception {
        List<String> command = new ArrayList<>(POWERLESS);
        command.addAll(CommandJvm.command("release", "-V", stat("data_version", file), file.toString()));
        return Programs.run(60, command);
    }

    private static void archive(String... words) {
        List<String> command = new ArrayList<>(List.of("archive"));
        command.addAll(List.of(words));
        InProcess.Result result = InProcess.run(command.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
    }

    @Test
    void onlyArchivedContentsAreReleasedOnceTheVolumeHasAStore() throws Exception {
        Programs.require("truncate", "umount", "setpriv");
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            String place = volume.mountPoint().toString();
            Path folder = Files.createDirectory(volume.mountPoint().resolve("folder"));
            Path foreign = Files.writeString(folder.resolve("foreign"), "of another archive manager");
            assertThat(releaseWithoutRights(foreign).exitCode()).isZero();
            assertThat(stat("offline_blocks", foreign)).isEqualTo("1");
            Files.delete(foreign);

            archive("store", "add", "cold", dir.resolve("cold").toString(), "-p", place);
            Path archived = Files.writeString(folder.resolve("archived"), "first");
            Path changed = Files.writeString(folder.resolve("changed"), "first");
            Path orphaned = Files.writeString(folder.resolve("orphaned"), "first");
            assertThat(release(archived).err()).contains(REFUSAL, "scoutfs archive release");
            assertThat(releaseWithoutRights(archived).output()).contains(REFUSAL);

            archive("run", "--once", "-p", place);
            Files.writeString(changed, "later");
            assertThat(release(changed).err()).contains(REFUSAL);
            assertThat(release(archived).err()).contains("needs 2 lasting copies", "--min-copies 1");
            ArchiveAgent.acceptOneCopy(place);
            assertThat(releaseWithoutRights(archived).exitCode()).isZero();
            assertThat(stat("offline_blocks", archived)).isEqualTo("1");

            Programs.succeed(
                    60,
                    List.of(
                            "cp",
                            "-a",
                            dir.resolve("cold").toString(),
                            dir.resolve("earlier").toString()));
            Path lost = Files.writeString(folder.resolve("lost"), "only here");
            archive("run", "--once", "-p", place);
            Files.move(dir.resolve("cold"), dir.resolve("away"));
            assertThat(release(lost).err()).contains("confirm too few copies");
            Programs.succeed(
                    60,
                    List.of(
                            "cp",
                            "-a",
                            dir.resolve("earlier").toString(),
                            dir.resolve("cold").toString()));
            assertThat(release(lost).err()).contains("confirm too few copies");
            assertThat(lost).hasContent("only here");

            Files.setPosixFilePermissions(volume.mountPoint(), PosixFilePermissions.fromString("--x--x--x"));
            assertThat(releaseWithoutRights(changed).output()).contains("not known whether the volume has stores");

            archive("store", "lose", "cold", "--force", "-p", place);
            assertThat(release(orphaned).err()).contains(REFUSAL);
            assertThat(changed).hasContent("later");
            assertThat(orphaned).hasContent("first");
        }
    }
}
