package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.mount.DaemonLauncher;
import org.scoutfs.app.mount.Unmount;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountOwner;
import org.scoutfs.common.mounts.MountedDevices;
import org.scoutfs.common.system.ProcessEnd;
import org.scoutfs.libc.ProcessFiles;

/** Commands take the mount that the caller sees at a path, whatever else has or had that path. */
@Tag("slow")
class NamedMountIT {
    private static final int PORT = 23912;
    private static final long SECONDS = 120;

    @TempDir
    private Path dir;

    private TestVolume first;
    private TestVolume second;
    private Path place;

    @BeforeEach
    void makeVolumes() throws Exception {
        Programs.require("mount", "umount", "unshare", "nsenter", "kill");
        first = TestVolume.create(Files.createDirectory(dir.resolve("first")), PORT);
        second = TestVolume.create(Files.createDirectory(dir.resolve("second")), PORT + 1);
        place = first.mountPoint();
    }

    @AfterEach
    void unmount() throws Exception {
        while (place != null && LocalMounts.at(place) != null) {
            Unmount.unmount(place, new Unmount.How(false, true), SECONDS);
        }
    }

    private static String options(TestVolume volume) {
        return "metadev_path=" + volume.meta() + ",quorum_slot_nr=0";
    }

    private static ProcessHandle owner(Path directory) throws Exception {
        return MountOwner.of(Objects.requireNonNull(LocalMounts.at(directory)));
    }

    private static boolean lives(ProcessHandle process) {
        List<String> stat = ProcessEnd.stat(process.pid());
        return !stat.isEmpty() && !stat.get(ProcessFiles.STATE).equals("Z");
    }

    @Test
    void mountInAnotherNamespaceIsLeftAlone() throws Exception {
        Process box = Programs.start(List.of("unshare", "-m", "sh", "-c", "mount -t tmpfs run /run && exec sleep 600"));
        List<String> inBox = List.of("nsenter", "-m", "-t", Long.toString(box.pid()));
        try {
            Awaitility.await().until(() -> box.info().command().orElse("").endsWith("sleep"));
            String[] mount = {"mount", "--log=" + second.log(), "-o", options(second), "" + second.data(), "" + place};
            Programs.succeed(SECONDS, joined(inBox, CommandJvm.command(mount)));
            assertThat(LocalMounts.daemonOf(place)).isNull();
            first.mountLasting("");

            assertThat(Programs.scoutfs("restart", place.toString()))
                    .contains("follows " + first.daemon().pid());
            ProcessHandle successor = owner(place);
            Programs.scoutfs("umount", "-f", place.toString());

            assertThat(lives(successor)).isFalse();
            assertThat(Files.readString(second.log())).doesNotContain("takes over");
            Programs.succeed(SECONDS, joined(inBox, List.of("touch", place + "/still-served")));
        } finally {
            Programs.run(SECONDS, joined(inBox, CommandJvm.command("umount", place.toString())));
            box.destroyForcibly();
        }
    }

    private static List<String> joined(List<String> before, List<String> command) {
        List<String> all = new ArrayList<>(before);
        all.addAll(command);
        return all;
    }

    @Test
    void stackedMountsAreToldApartAlsoThroughLinksAndBindMounts() throws Exception {
        first.mountLasting("");
        Path bound = Files.createDirectory(dir.resolve("bound")).toRealPath();
        Path link = Files.createSymbolicLink(dir.resolve("link"), bound);
        Programs.shell(SECONDS, "mount --bind --make-private '%s' '%s'".formatted(place, bound));
        try {
            DaemonLauncher.launch(options(second), second.data(), place, second.log());
            ProcessHandle upper = owner(place);
            assertThat(upper).isNotEqualTo(first.daemon());
            assertThat(MountedDevices.at(bound).dataDevice()).isEqualTo(first.data());
            assertThat(Programs.scoutfs("top", "--once", "--json", link.toString())
                            .lines())
                    .hasSize(1);

            assertThat(Programs.scoutfs("restart", place.toString())).contains("follows " + upper.pid());
            assertThat(Programs.scoutfs("restart", link.toString()))
                    .contains("follows " + first.daemon().pid());

            upper = owner(place);
            ProcessHandle lower = owner(bound);
            Unmount.unmount(place, Unmount.How.CLEAN, SECONDS);
            assertThat(lives(upper)).isFalse();
            Unmount.unmount(place, Unmount.How.CLEAN, SECONDS);
            assertThat(lives(lower)).isTrue();
            // The last place is not the one that the daemon was started with.
            Unmount.unmount(link, Unmount.How.CLEAN, SECONDS);
            assertThat(lives(lower)).isFalse();
        } finally {
            Programs.run(SECONDS, List.of("umount", "-il", bound.toString()));
        }
    }

    @Test
    void daemonThatHangsIsFoundAndADeadOneIsNotMistaken() throws Exception {
        first.mountLasting("");
        Path link = Files.createSymbolicLink(dir.resolve("link"), place);
        DaemonLauncher.launch(options(second) + ",norestart", second.data(), place, second.log());
        ProcessHandle upper = owner(place);
        Programs.shell(SECONDS, "kill -STOP " + upper.pid());
        try {
            assertThat(owner(LocalMounts.real(link))).isEqualTo(upper);
        } finally {
            upper.destroyForcibly();
        }
        ProcessEnd.await(upper, SECONDS);

        assertThat(owner(place)).isNull();
        assertThat(Programs.run(SECONDS, CommandJvm.command("restart", link.toString()))
                        .output())
                .contains("has no daemon");
        Programs.scoutfs("umount", "-f", link.toString());
        assertThat(owner(place)).isEqualTo(first.daemon());
    }
}
