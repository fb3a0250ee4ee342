package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.libc.OpenFlags;

/** Programs wait for space through the real kernel. The tests are the steps of one story on one mount. */
@Tag("slow")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpaceIT {
    private static final int PORT = 24975;
    private static final long SECONDS = 90;

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static ArchiveAgent agent;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("umount", "truncate", "getfattr", "cmp");
        volume = TestVolume.create(dir, PORT, "64M");
        volume.mount("");
        agent = ArchiveAgent.withoutStore(volume.mountPoint(), dir.resolve("agent.log"));
        scoutfs(
                "archive",
                "store",
                "add",
                "-p",
                mnt(),
                "cold",
                dir.resolve("store").toString());
        agent.succeed(SECONDS, "settings", "--high-water", "85", "--min-copies", "1");
        Programs.shell(
                10,
                "cd '%s'; mkdir in; head -c 12M /dev/urandom > piece; for i in $(seq 10); do cp piece in/$i; done"
                        .formatted(dir));
    }

    @AfterAll
    static void removeMount() throws Exception {
        try (TestVolume _ = volume;
                ArchiveAgent _ = agent) {
            System.out.println(agent.log());
        }
    }

    private static String mnt() {
        return volume.mountPoint().toString();
    }

    private static void scoutfs(String... words) throws IOException, InterruptedException {
        Programs.succeed(SECONDS, CommandJvm.command(words));
    }

    private static String shell(String script) throws IOException, InterruptedException {
        return Programs.shell(SECONDS, "cd '" + mnt() + "'\n" + script);
    }

    private static void startAgent() throws Exception {
        long before = agent.log().split("this agent archives", -1).length;
        agent.start();
        Awaitility.await()
                .atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> agent.log().split("this agent archives", -1).length > before);
    }

    @Test
    @Order(1)
    void copyBringsInMoreThanTheDeviceHolds() throws Exception {
        startAgent();
        shell("until getfattr -n " + SpaceOffer.NAME + " . > /dev/null 2>&1; do sleep 0.05; done");

        scoutfs("copy", dir.resolve("in").toString(), mnt() + "/");

        shell("for file in in/*; do cmp ../piece $file; done");
    }

    @Test
    @Order(2)
    void aSignalEndsAWaitAndARenameOfTheWaitingFileDoesNotKeepTheAgentFromMakingRoom() throws Exception {
        agent.stop();
        String ended = shell("""
            i=0
            while status=0; timeout 3 cp ../piece fill$i || status=$?; [ $status = 0 ]; do i=$((i + 1)); done
            echo $status
            """);
        assertThat(ended.strip()).as("the exit code of timeout").isEqualTo("124");

        String demand;
        try (IoctlFile root = IoctlFile.open(mnt(), OpenFlags.O_RDONLY)) {
            demand = SpaceDemand.nameOfMount(root.statfsMore().rid());
        }
        Process programs = Programs.start(List.of("sh", "-ec", """
            cd '%s'
            cp ../piece waiting & writer=$!
            until [ -e waiting ]; do sleep 0.05; done
            file=$(printf %%x $(stat -c %%i waiting))
            until getfattr --only-values -n %s . 2>&1 | grep -q "urgent=1 .*[=,]$file:"; do sleep 0.05; done
            mv waiting in/moved & mover=$!
            until grep -q '(mv) D' /proc/$mover/stat; do sleep 0.05; done
            touch ../locked
            wait $writer; wait $mover
            cmp ../piece in/moved
            """.formatted(mnt(), demand)));
        try {
            Awaitility.await()
                    .atMost(SECONDS, TimeUnit.SECONDS)
                    .until(() -> Files.exists(dir.resolve("locked")) || !programs.isAlive());
            startAgent();

            assertThat(Programs.output(programs).get(SECONDS, TimeUnit.SECONDS)).isEmpty();
            assertThat(programs.waitFor()).isZero();
        } finally {
            programs.destroyForcibly();
        }
    }

    @Test
    @Order(3)
    void anAppendToAReleasedFileWaitsWithoutHoldingItsDirectory() throws Exception {
        shell("mkdir logs; seq 5000 > logs/log; sync -f .");
        scoutfs("archive", "release", mnt() + "/logs/log");
        agent.stop();
        Process append = Programs.start(List.of("sh", "-ec", "echo more >> " + mnt() + "/logs/log"));
        try {
            Awaitility.await().atMost(SECONDS, TimeUnit.SECONDS).until(() -> {
                try (Volume mounted = new MountedVolume(mnt())) {
                    return !mounted.waiting(0, 0, 1).isEmpty();
                }
            });
            shell("mv logs/log in/log; ls logs");
            ArchiveAgent.set(mnt(), "--space-wait", "2s");
            startAgent();

            assertThat(append.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(shell("tail -n 2 in/log")).isEqualTo("5000\nmore\n");
        } finally {
            append.destroyForcibly();
        }
    }

    @Test
    @Order(4)
    void aFileLargerThanTheDeviceFailsAndStatusSaysWhy() throws Exception {
        assertThat(shell("! cat ../in/* 2>&1 > huge")).contains("No space left on device");

        assertThat(Programs.run(SECONDS, CommandJvm.command("status")).output())
                .containsPattern("such as inode \\d+, do not fit");
        agent.stop();
    }
}
