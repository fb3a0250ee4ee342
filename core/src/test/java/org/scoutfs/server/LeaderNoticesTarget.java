package org.scoutfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.fuzz.Message;
import org.scoutfs.fuzz.NoticeSink;
import org.scoutfs.fuzz.Steps;
import org.scoutfs.host.Simulation;

/**
 * The leader's file locks get any notices from three mounts. They keep their limit, and nothing of mounts that have
 * left. Input: {@link Steps}, each with its mount.
 */
public final class LeaderNoticesTarget implements FuzzTarget {
    private static final int MOUNTS = 3;
    private static final int LIMIT = 12;

    /** Reports of locks that exist count beyond the limit: one for each mount and file. */
    private static final int MAX_ENTRIES = LIMIT + 2 * MOUNTS;

    private enum Step {
        NOTICE,
        SESSION,
        GREET,
        GREET_AS_EARLIER_RELEASE,
        GREET_TO_RECOVER,
        LEAVE,
        TOGGLE_RECOVERY,
        TOGGLE_ANSWERS,
        POLL
    }

    @Override
    public List<byte[]> seeds() {
        return Stream.of("WAIT", "TRY")
                .map(kind -> Steps.of(Step.class, """
                    GREET 0
                    SESSION 0 0
                    NOTICE 0 READY 0 0 255
                    GREET 1
                    SESSION 1 0
                    NOTICE 1 READY 0 0 255
                    NOTICE 0 WAIT 0 1 1
                    NOTICE 1 %s 0 1 1
                    NOTICE 0 ANSWER 0 255 1
                    NOTICE 1 ANSWER 0 255 255
                    NOTICE 0 RELEASED 0 0 255
                    POLL 0
                    NOTICE 0 ANSWER 0 255 255
                    NOTICE 1 ANSWER 0 255 255
                    """.formatted(kind)))
                .toList();
    }

    @Override
    public boolean run(byte[] input) {
        try (Simulation simulation = new Simulation(1)) {
            return new Run(simulation).play(new Steps(input));
        }
    }

    private static final class Run {
        private final Simulation simulation;
        private final List<NoticeSink> mounts =
                Stream.generate(() -> new NoticeSink(true)).limit(MOUNTS).toList();
        private final long[] sessions = new long[MOUNTS];
        private final FileLockServer server;
        private boolean recovers;
        private boolean answers = true;
        private boolean taken = true;

        Run(Simulation simulation) {
            this.simulation = simulation;
            this.server = new FileLockServer(
                    Message.TERM,
                    rid -> mounts.get((int) rid),
                    () -> recovers,
                    () -> LIMIT,
                    simulation.clock(),
                    new Counters());
        }

        boolean play(Steps steps) {
            while (steps.hasMore()) {
                step(steps.next(Step.values()), steps.next(MOUNTS), steps);
                if (answers) {
                    mounts.forEach(NoticeSink::answerAll);
                }
                if (server.entries() < 0 || server.entries() > MAX_ENTRIES) {
                    throw new AssertionError(server.entries() + " entries");
                }
            }
            for (int rid = 0; rid < MOUNTS; rid++) {
                server.remove(rid);
            }
            assertThat(server.entries()).isZero();
            assertThat(server.demands()).isEmpty();
            assertThat(server.hasWaiterOtherThan(-1)).isFalse();
            server.close();
            return taken;
        }

        private void step(Step step, int rid, Steps steps) {
            switch (step) {
                case NOTICE -> send(rid, steps.notice(mounts.get(rid).lastNumber()));
                case SESSION -> {
                    sessions[rid]++;
                    send(rid, new FileLockNotice(FileLockNotice.Kind.HELLO, 0, steps.next(2)));
                }
                case GREET -> server.greeted(rid, true, false);
                case GREET_AS_EARLIER_RELEASE -> server.greeted(rid, false, false);
                case GREET_TO_RECOVER -> server.greeted(rid, true, true);
                case LEAVE -> server.remove(rid);
                case TOGGLE_RECOVERY -> {
                    recovers = !recovers;
                    server.recovered();
                }
                case TOGGLE_ANSWERS -> answers = !answers;
                case POLL -> simulation.advance(FileLockServer.POLL_NANOS);
            }
        }

        private void send(int rid, FileLockNotice notice) {
            boolean refused = false;
            try {
                server.receive(rid, new FileLockBatch(sessions[rid], Message.TERM, List.of(notice)));
            } catch (FsException e) {
                assertThat(e.errno()).isEqualTo(Errno.EINVAL);
                refused = true;
            }
            if (refused != notice.kind().isFromLeader()) {
                throw new AssertionError(notice + (refused ? " was refused" : " was taken"));
            }
            taken &= !refused;
        }
    }
}
