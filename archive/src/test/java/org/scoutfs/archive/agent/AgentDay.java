package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;
import static org.scoutfs.archive.volume.EmbeddedVolume.bytes;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.rules.ReviewPosition;
import org.scoutfs.archive.rules.Rules;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.computed.Namespace;
import org.scoutfs.computed.Operation;
import org.scoutfs.computed.TwoMounts;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.DriftingClock;
import org.scoutfs.host.TestHost;
import org.scoutfs.host.VirtualClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.Vfs;

/**
 * A day of a real agent with rules and release ages, whose store, review and verification are up to date with a
 * computed volume. Its clock runs faster than that of the mounts, and it polls once a minute. Each hour files are
 * written under each rule; at noon a directory is moved to another rule, and in the evening the rules change.
 */
final class AgentDay {
    private static final int RATE = 200;
    private static final int HOURS = 24;

    /** The last ones have no changes, so that all that is due gets done. */
    private static final int WORKING_HOURS = 20;

    private static final long AGE_SECONDS = TimeUnit.HOURS.toSeconds(2);
    private static final String RULES = """
        [[rule]]
        path = "%1$s/tmp"
        archive = false
        [[rule]]
        path = "%1$s"
        files = "*.keep"
        release = %2$s
        [[rule]]
        path = "%1$s/soon"
        release_after = "1h"
        """;

    private final Path stores;
    private Path root;

    AgentDay(Path stores) {
        this.stores = stores;
        this.root = stores;
    }

    Operation operation() {
        return Operation.after("a day of an archive agent with rules", this::prepare, this::work);
    }

    private static Volume volume(TwoMounts mounts) {
        return new EmbeddedVolume(mounts.host(), mounts.client(), mounts::newView);
    }

    private void prepare(TwoMounts mounts, Namespace names) throws Exception {
        root = AgentMinute.makeStore(stores, mounts, names);
        // The daily verification reads all files by design, so it does not become due.
        long noon = mounts.host().clock().wallTime().seconds() + TimeUnit.HOURS.toSeconds(HOURS / 2);
        new VerifyState(noon, new VerifyState.Round(noon), 0, null, "", null, new VerifyState.Pace(0, 0, 0))
                .write(new DirectoryStorage(root, 1));
        Volume volume = volume(mounts);
        new ReviewPosition(new SeqEntry(names.lastSeq() + 1, 0), Rules.NONE.id(), 0).write(volume, volume.indexes());
    }

    private void work(TwoMounts mounts, Namespace names) throws Exception {
        Vfs vfs = mounts.client().vfs();
        Volume volume = volume(mounts);
        long home = names.directoryIno(0, names.directories() / 2);
        vfs.lookup(CALLER, home, bytes("."));
        long tmp = vfs.mkdir(CALLER, home, bytes("tmp"), 0755).ino();
        long soon = vfs.mkdir(CALLER, home, bytes("soon"), 0755).ino();
        vfs.syncfs();
        setRules(volume, RULES.formatted(volume.name(home), false));

        DriftingClock clock = new DriftingClock(
                (VirtualClock) mounts.host().clock(), mounts.host().threads());
        clock.drift(RATE, 0);
        StringWriter problems = new StringWriter();
        AgentLog log = new AgentLog(new PrintWriter(new StringWriter()), new PrintWriter(problems, true), false);
        ReleasePolicy policy = new ReleasePolicy(AGE_SECONDS, 101, 101, 600);
        AgentOptions options = new AgentOptions("", false, false, false, 1, 1, 60_000, 60_000, 60_000, true);
        try (ArchiveStore store = ArchiveStore.open(root, 2)) {
            Agent agent = TestContexts.agent(
                    List.of(store),
                    TestContexts.policy(policy, 10),
                    options,
                    ((TestHost) mounts.host()).by(clock),
                    log,
                    _ -> volume);
            FutureTask<Boolean> run = new FutureTask<>(agent::run);
            mounts.host().threads().platform("agent", run);
            for (int hour = 0; hour < HOURS; hour++) {
                if (hour < WORKING_HOURS) {
                    create(vfs, home, hour + ".data");
                    create(vfs, home, hour + ".keep");
                    create(vfs, soon, hour + ".data");
                    create(vfs, tmp, hour + ".data");
                }
                if (hour == 12) {
                    vfs.rename(CALLER, home, bytes("tmp"), soon, bytes("results"), 0);
                } else if (hour == 18) {
                    setRules(volume, RULES.formatted(volume.name(home), true));
                }
                clock.sleep(TimeUnit.HOURS.toNanos(1));
            }
            agent.stop();
            while (!run.isDone()) {
                mounts.pause(100);
            }
            run.get();
        }
        assertThat(problems.toString()).isEmpty();
        assertThat(log.get(AgentCount.FILES_RELEASED)).isEqualTo(4 * WORKING_HOURS);
    }

    private static void setRules(Volume volume, String text) throws Exception {
        StoredRules.write(
                volume, StoredRules.encode(text, new StoredRules.Names(_ -> null, _ -> null), text.hashCode()));
    }

    private static void create(Vfs vfs, long directory, String name) throws FsException {
        OpenFile file =
                vfs.create(CALLER, directory, bytes(name), 0644, Modes.O_WRONLY).file();
        vfs.write(file, 0, MemorySegment.ofArray(bytes(name)), false);
        vfs.release(file);
    }
}
