package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.testing.Needs;

/** Files stand in for what the kernel shows of FUSE connections. */
class GuardianTest {
    private static final int END_SECONDS = 20;

    @TempDir
    private Path connections;

    private Path abort;

    @BeforeEach
    void connection() throws IOException {
        abort = Files.createFile(
                Files.createDirectory(connections.resolve("53")).resolve("abort"));
    }

    /** Its other threads, here ours, live on as they would in the kernel; so the pipe stays open. */
    @Test
    void threadOfTheDaemonDies() throws Exception {
        Needs.programs("setpriv");
        AtomicReference<Guardian> started = new AtomicReference<>();
        Thread daemon = Thread.ofPlatform().start(() -> started.set(watching()));
        daemon.join();
        awaitEnd(started.get());
        assertThat(abort).hasContent("1");
    }

    /**
     * Old releases of util-linux have no program that asks for the signal. The process here is dead, and as its parent
     * does not hear of it, remains.
     */
    @Test
    void isSeenToBeDeadWhereNoSignalComes() throws Exception {
        Needs.programs("bash");
        Process parent = new ProcessBuilder("sh", "-c", "read end & echo $!; exec sleep 1000").start();
        try {
            long daemon = Long.parseLong(parent.inputReader().readLine());
            Guardian guardian = Guardian.startPolling(connections, List.of(), daemon);
            guardian.watch(53);
            awaitEnd(guardian);
            assertThat(abort).hasContent("1");
        } finally {
            parent.destroyForcibly();
        }
    }

    @Test
    void whoOnlyLooksHearsOfAnOrderlyEndToo() throws Exception {
        Needs.programs("bash");
        Guardian guardian = Guardian.startPolling(
                connections, List.of(), ProcessHandle.current().pid());
        guardian.watch(53);
        guardian.close();
        awaitEnd(guardian);
        assertThat(abort).isEmptyFile();
    }

    @Test
    void daemonEndsWithoutAWord() throws Exception {
        Guardian guardian = watching();
        guardian.shell().closeInput();
        awaitEnd(guardian);
        assertThat(abort).hasContent("1");
    }

    @Test
    void daemonEndsInOrder() throws Exception {
        Guardian guardian = watching();
        guardian.close();
        awaitEnd(guardian);
        assertThat(abort).isEmptyFile();
    }

    @Test
    void anotherConnectionHasGotTheNumber() throws Exception {
        Guardian guardian = watching();
        Files.move(abort, connections.resolve("the one before"));
        Files.createFile(abort);
        guardian.shell().closeInput();
        awaitEnd(guardian);
        assertThat(abort).isEmptyFile();
    }

    /** A terminal's and an init system's signals reach all processes of a service. */
    @Test
    void signalsToTheWholeGroupAreTheDaemonsMatter() throws Exception {
        Needs.programs("kill");
        Guardian guardian = watching();
        Path other = Files.createDirectory(connections.resolve("54")).resolve("abort");
        Files.createFile(other);
        guardian.watch(54);
        for (String signal : new String[] {"TERM", "INT", "HUP"}) {
            new ProcessBuilder(
                            "kill", "-" + signal, Long.toString(guardian.shell().pid()))
                    .start()
                    .waitFor();
        }
        guardian.shell().closeInput();
        awaitEnd(guardian);
        assertThat(abort).hasContent("1");
        assertThat(other).hasContent("1");
    }

    @Test
    void nextDaemonGetsItsWordsAsTheyAre() throws Exception {
        Path said = connections.resolve("said");
        String word = "it's \"$HOME\" %s \\n\n*";
        Guardian guardian = watching();
        guardian.setNext(List.of("/bin/sh", "-c", "printf %s \"$1\" > \"$0\"", said.toString(), word));

        guardian.shell().closeInput();

        awaitEnd(guardian);
        assertThat(said).content().isEqualTo(word);
        assertThat(abort).isEmptyFile();
    }

    @ParameterizedTest
    @CsvSource({"1, xxx", "75, x"})
    void mountEndsIfNoNextDaemonTakesIt(int status, String attempts) throws Exception {
        Path tried = connections.resolve("tried");
        Guardian guardian = watching();
        guardian.setNext(List.of("/bin/sh", "-c", "printf x >> \"$0\"; exit " + status, tried.toString()));

        guardian.shell().closeInput();

        awaitEnd(guardian);
        assertThat(tried).hasContent(attempts);
        assertThat(abort).hasContent("1");
    }

    @Test
    void fencedMountGetsNoNextDaemon() throws Exception {
        Needs.programs("kill");
        Path started = connections.resolve("started");
        Guardian guardian = watching();
        guardian.setNext(List.of("/bin/sh", "-c", ": > \"$0\"", started.toString()));

        new ProcessBuilder("kill", "-USR2", Long.toString(guardian.pid()))
                .start()
                .waitFor();

        awaitEnd(guardian);
        assertThat(started).doesNotExist();
        assertThat(abort).hasContent("1");
    }

    private static void awaitEnd(Guardian guardian) {
        Awaitility.await().atMost(END_SECONDS, TimeUnit.SECONDS).until(guardian::hasEnded);
    }

    private Guardian watching() {
        try {
            Guardian guardian = Guardian.start(connections, List.of());
            guardian.watch(53);
            return guardian;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
