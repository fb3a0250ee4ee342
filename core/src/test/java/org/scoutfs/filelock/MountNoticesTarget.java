package org.scoutfs.filelock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.fuzz.NoticeSink;
import org.scoutfs.fuzz.Steps;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.TestHost;

/**
 * The file locks of a mount get any notices from their leader, while programs take and give up locks. Each call ends at
 * the latest with the mount, and nothing stays when all files are closed. Input: {@link Steps}.
 */
public final class MountNoticesTarget implements FuzzTarget {
    private static final int OWNERS = 4;

    private enum Step {
        NOTICE,
        LOCK,
        TRY,
        TEST,
        UNLOCK,
        CLOSE,
        RELEASE,
        INTERRUPT,
        NEW_LEADER,
        TOGGLE_ANSWERS,
        PAUSE
    }

    @Override
    public List<byte[]> seeds() {
        return Stream.of("GRANT", "ALONE")
                .map(kind -> Steps.of(Step.class, """
                    NEW_LEADER 0
                    LOCK 0 192
                    NOTICE %s 0 255 255
                    TRY 1 1
                    NOTICE BUSY 1 255 0
                    LOCK 0 1
                    CLOSE 0 1
                    NOTICE FINAL_PROBE 0 1 0
                    PAUSE
                    UNLOCK 0 80
                    INTERRUPT
                    """.formatted(kind)))
                .toList();
    }

    @Override
    public boolean run(byte[] input) throws FsException {
        try (Simulation simulation = new Simulation(1)) {
            return new Run(simulation).play(new Steps(input));
        }
    }

    private interface Call {
        void run(long ino, RangeLock lock, Locker locker) throws FsException;
    }

    private static final class Run {
        private final Simulation simulation;
        private final TestHost host;
        private final NoticeSink leader = new NoticeSink(false);
        private final Counters counters = new Counters();
        private final List<Thread> programs = new ArrayList<>();
        private final FileLocks locks;
        private long term;
        private boolean answers = true;
        private boolean taken = true;

        Run(Simulation simulation) {
            this.simulation = simulation;
            this.host = simulation.host(1);
            this.locks = new FileLocks(leader, Scope.CLUSTER, () -> 500, null, host.clock(), counters);
        }

        boolean play(Steps steps) {
            while (steps.hasMore()) {
                step(steps);
                simulation.settle();
                if (answers) {
                    leader.answerAll();
                }
            }
            locks.shutdown();
            for (int owner = 1; owner <= OWNERS; owner++) {
                locks.released(0, owner);
                locks.released(1, owner);
            }
            assertThat(locks.list()).isEmpty();
            assertThat(counters.gauges().get("file_locks")).isZero();
            return taken;
        }

        private void step(Steps steps) {
            switch (steps.next(Step.values())) {
                case NOTICE -> send(steps.notice(leader.lastNumber()));
                case LOCK -> call(steps, locks::lock);
                case TRY -> call(steps, locks::tryLock);
                case TEST -> call(steps, locks::test);
                case UNLOCK -> call(steps, locks::unlock);
                case CLOSE -> call(steps, (ino, lock, locker) -> locks.closed(ino, lock.owner(), locker.handle()));
                case RELEASE -> call(steps, (ino, _, locker) -> locks.released(ino, locker.handle()));
                case INTERRUPT ->
                    programs.stream().filter(Thread::isAlive).findFirst().ifPresent(Thread::interrupt);
                case NEW_LEADER -> locks.connected(++term, steps.next(2) == 0);
                case TOGGLE_ANSWERS -> answers = !answers;
                case PAUSE -> simulation.advance(FileLockTable.CLOSE_NANOS);
            }
        }

        private void call(Steps steps, Call call) {
            long ino = steps.ino();
            RangeLock lock = steps.lock(1);
            programs.add(host.threads().virtual("program", () -> {
                try {
                    call.run(ino, lock, new Locker(lock.owner(), 1, 0));
                } catch (FsException e) {
                    assertThat(e.errno()).isIn(Errno.EINTR, Errno.EDEADLK, Errno.ENOLCK, Errno.ENOLINK);
                }
            }));
        }

        private void send(FileLockNotice notice) {
            boolean refused = false;
            try {
                locks.receive(new FileLockBatch(leader.session(), term, List.of(notice)));
            } catch (FsException e) {
                assertThat(e.errno()).isEqualTo(Errno.EINVAL);
                refused = true;
            }
            if (refused == notice.kind().isFromLeader()) {
                throw new AssertionError(notice + (refused ? " was refused" : " was taken"));
            }
            taken &= !refused;
        }
    }
}
