package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.testing.Needs;

/** Other users neither read a store in a directory nor keep agents from it. */
class PrivateStoreTest {
    private static final String HOLD_LOCK = """
        import fcntl, sys
        file = open(sys.argv[1], sys.argv[2])
        fcntl.lockf(file, fcntl.LOCK_SH if sys.argv[2] == "r" else fcntl.LOCK_EX)
        print("held", flush=True)
        sys.stdin.read()
        """;

    @TempDir
    private Path dir;

    private static void runOnce(AgentFixture agent) throws Exception {
        AgentOptions options = new AgentOptions("/mnt", false, true, false, 1, 1, 1, 1, 60_000, true);
        Agent once = TestContexts.agent(
                List.of(agent.store()), same -> same, options, agent.realTime, agent.log, _ -> agent.volume);
        assertThat(once.run()).isTrue();
    }

    private static int permissions(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:mode") & 0777;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allThatIsMadeIsPrivate(boolean packed) throws Exception {
        Files.setAttribute(Files.createDirectory(dir.resolve("store")), "unix:mode", 0777);
        AgentFixture agent = new AgentFixture(dir, packed);
        assertThat(permissions(agent.root)).isEqualTo(0700);
        agent.volume.create(AgentFixture.bytes(1, 100));
        agent.volume.create(AgentFixture.bytes(2, 2 * AgentFixture.PART));
        runOnce(agent);

        try (ObjectStorage.Upload _ = agent.store().storage().create("catalog/unfinished", 1);
                Stream<Path> all = Files.walk(agent.root)) {
            assertThat(all)
                    .hasSizeGreaterThan(10)
                    .allSatisfy(path ->
                            assertThat(permissions(path) & 077).as("%s", path).isZero());
        }
        assertThat(agent.lines.toString()).doesNotContain("other users");
    }

    @Test
    void agentClosesAnOldStore() throws Exception {
        AgentFixture agent = new AgentFixture(dir);
        Files.setAttribute(agent.root, "unix:mode", 0755);
        Files.setAttribute(agent.root.resolve("objects"), "unix:mode", 0755);
        assertThat(ArchiveProgress.of(agent.root.toString()).troubles().get(ArchiveTrouble.EXPOSED))
                .endsWith("rwxr-xr-x");

        runOnce(agent);

        assertThat(permissions(agent.root)).isEqualTo(0700);
        assertThat(permissions(agent.root.resolve("objects"))).isEqualTo(0700);
        assertThat(ArchiveProgress.of(agent.root.toString()).troubles()).isEmpty();
    }

    @Test
    void storeOfAnotherUserIsReportedOnce() throws Exception {
        Needs.root();
        AgentFixture agent = new AgentFixture(dir);
        Files.setAttribute(agent.root, "unix:uid", 20000);

        runOnce(agent);

        assertThat(agent.lines.toString()).containsOnlyOnce("belongs to user 20000");
        assertThat(ArchiveProgress.of(agent.root.toString()).troubles()).containsOnlyKeys(ArchiveTrouble.EXPOSED);
    }

    /** Another process, since locks are of processes. */
    private static Process hold(Path lock, String mode) throws IOException {
        Process process = new ProcessBuilder("python3", "-c", HOLD_LOCK, lock.toString(), mode).start();
        assertThat(process.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("held");
        return process;
    }

    @ParameterizedTest
    @ValueSource(strings = {"r", "w"})
    void onlyAWriteLockStopsAnAgent(String mode) throws Exception {
        Needs.programs("python3");
        AgentFixture agent = new AgentFixture(dir);
        ArchiveStore store = agent.store();
        Path lock = Files.createFile(agent.root.resolve("lock"));
        Process other = hold(lock, mode);
        try {
            assertThat(store.isLocked()).isEqualTo(mode.equals("w"));
            try (ObjectStorage.Held held = store.tryLock()) {
                assertThat(held != null && held.isHeld()).isEqualTo(mode.equals("r"));
                assertThat(store.isLocked()).isTrue();
            }
        } finally {
            other.destroyForcibly().waitFor();
        }
    }

    @Test
    void oneOfTwoAgentsReplacesTheLock() throws Exception {
        Needs.programs("python3");
        AgentFixture agent = new AgentFixture(dir);
        Process reader = hold(Files.createFile(agent.root.resolve("lock")), "r");
        Process first = hold(agent.root.resolve("lock.new"), "w");
        try {
            assertThat(agent.store().tryLock()).isNull();
        } finally {
            reader.destroyForcibly().waitFor();
            first.destroyForcibly().waitFor();
        }
    }
}
