package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.ProgramRecalls;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** An agent's parts on a {@link FakeVolume} and a real directory. */
public final class AgentFixture {
    public static final int PART = ArchiveStore.PART_BYTES;

    private static final Host SYSTEM = Host.system();

    /** For a whole agent, whose threads wait for each other. */
    public final Host realTime = SYSTEM;

    public final AdjustableClock clock = new AdjustableClock();
    public final FakeVolume volume = new FakeVolume(clock);
    public final StringWriter lines = new StringWriter();
    public final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
    public final Path root;
    public boolean stop;

    /** With the clock above, real threads, and random numbers that repeat. */
    public final Host host = TestContexts.host(clock);

    private @Nullable ArchiveStore open;
    private long processes = 100;
    private final Map<Long, History> histories = new HashMap<>();

    public AgentFixture(Path directory) throws IOException {
        this(directory, false);
    }

    /** @param packed whether small files share objects of the store */
    public AgentFixture(Path directory, boolean packed) throws IOException {
        this.root = directory.resolve("store");
        if (packed) {
            TestStores.createPacked(root, 7, volume.fsid());
        } else {
            TestStores.createVersion1(root, 7, volume.fsid());
        }
    }

    public ArchiveStore store() throws IOException {
        return ArchiveStore.open(root, ++processes);
    }

    /** An agent has its store open all the time. */
    private ArchiveStore agentsStore() throws IOException {
        if (open == null) {
            open = store();
        }
        return open;
    }

    public Staging staging() throws FsException, IOException {
        return staging(List.of(agentsStore()), false);
    }

    public Staging staging(List<ArchiveStore> stores, boolean acceptsOlder) throws FsException {
        return new Staging(context(stores), acceptsOlder);
    }

    public ArchiveContext context(List<ArchiveStore> stores) {
        return TestContexts.of(volume, stores, host, log).until(() -> stop);
    }

    /**
     * Verifies a store as the command does without a budget.
     *
     * @param inos the files to verify; none for all files, the catalog and the past
     */
    public Findings verify(ArchiveStore store, List<ArchiveStore> all, boolean repair, long... inos) throws Exception {
        return TestUpkeep.verify(context(all), store, new Verification.Options(repair, false, null), inos);
    }

    /** As of an agent that was started just now, and lets no file wait. */
    public Archiver archiver() throws FsException, IOException {
        return archiver(store());
    }

    public Archiver archiver(ArchiveStore store) throws FsException, IOException {
        return archiver(store, List.of(store), new CopyOptions(0, true, 1));
    }

    /** @param all the stores that the agent has */
    public Archiver archiver(ArchiveStore store, List<ArchiveStore> all, CopyOptions options)
            throws FsException, IOException {
        return archiver(store, all, options, () -> {});
    }

    /** @param wake is called when the archiver has become due */
    public Archiver archiver(ArchiveStore store, List<ArchiveStore> all, CopyOptions options, Runnable wake)
            throws FsException, IOException {
        History before = histories.get(store.id());
        if (before != null && before.isBegun() && before.position().equals(store.position())) {
            // the agent before has ended in order
            before.confirmPosition(true);
        }
        History history = new History(volume, store, host);
        histories.put(store.id(), history);
        history.begin();
        return new Archiver(staging(all, false), store, history, options, new SameThread(), wake);
    }

    /** The volume is gone when a record is to be set, and comes back for the next pass. */
    public void archiveWithLossOfTheVolume() throws Exception {
        volume.meanwhile = (call, _) -> volume.alive = call != FakeVolume.Call.SET_RECORD;
        assertThatThrownBy(() -> archiver().pass(false)).isInstanceOf(FsException.class);
        assertThat(store().position().seq()).isZero();
        volume.alive = true;
        volume.meanwhile = (_, _) -> {};
        archiver().pass(false);
    }

    public Releaser releaser() throws FsException, IOException {
        return new Releaser(context(List.of(agentsStore())), _ -> false, false);
    }

    public ProgramRecalls stager() throws FsException, IOException {
        return new ProgramRecalls(TestContexts.queue(staging()), true);
    }

    /** A file that is archived and released. */
    public long released(byte[] contents) throws Exception {
        long ino = volume.create(contents);
        archiver().pass(false);
        release(ino);
        return ino;
    }

    public Releaser.Outcome release(long ino) throws FsException, IOException {
        return releaser().release(ino, 0).outcome();
    }

    public ArchiveRecord record(long ino) throws IOException {
        return Objects.requireNonNull(ArchiveRecord.parse(volume.inode(ino).record(store().recordName())), "no record");
    }

    public boolean isArchived(long ino) throws IOException {
        ArchiveRecord record = ArchiveRecord.parse(volume.inode(ino).record(store().recordName()));
        return record != null && record.object().version() == volume.inode(ino).version;
    }

    public static byte[] bytes(long seed, int count) {
        byte[] bytes = new byte[count];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}
