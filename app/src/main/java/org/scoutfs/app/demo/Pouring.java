package org.scoutfs.app.demo;

import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.space.SpaceMarks;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** Writes more than the data device holds, reads it back and removes it, while an agent makes room. */
final class Pouring {
    static final long DISK_BYTES = 16 << 20;
    static final long BYTES = 24 << 20;

    /** The watermarks of the agent. */
    static final ReleasePolicy POLICY = new ReleasePolicy(-1, 90, 20, 0);

    private static final int FILE_BYTES = 2 << 20;
    private static final int FILES = (int) (BYTES / FILE_BYTES);
    private static final long POLL_MS = 25;
    private static final long LIMIT_SECONDS = 120;

    private final Demo demo;
    private final Host host;
    private final Stage stage;

    Pouring(Demo demo, Host host, Stage stage) {
        this.demo = demo;
        this.host = host;
        this.stage = stage;
    }

    /**
     * Runs an agent with the {@link #POLICY} for as long as it takes. The volume is empty before and afterwards.
     *
     * @throws ExecutionException if the program or the agent fails
     */
    void play(Volume volume, Agent agent)
            throws FsException, InterruptedException, ExecutionException, TimeoutException {
        SpaceMarks marks = new SpaceMarks(volume, demo.clock);
        FutureTask<Boolean> service = new FutureTask<>(agent::run);
        FutureTask<Boolean> program = new FutureTask<>(() -> {
            while (marks.read().offer() == null && !service.isDone()) {
                demo.clock.sleep(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
            }
            pour();
            return true;
        });
        host.threads().platform("scoutfs-demo-agent", service);
        host.threads().platform("scoutfs-demo-program", program);
        try {
            program.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        } finally {
            program.cancel(true);
            agent.stop();
            service.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        }
        // No agent makes room from here on.
        marks.write(null);
    }

    private void pour() throws IOException, FsException {
        long start = demo.clock.nanoTime();
        for (int i = 0; i < FILES; i++) {
            stage.write(name(i), contents(i));
        }
        demo.say(
                "pour     %s went into a data device of %s in %.2f s: the writer waited while the agent made room",
                ByteSizes.humanSpaced(BYTES), ByteSizes.humanSpaced(DISK_BYTES), demo.seconds(start));
        start = demo.clock.nanoTime();
        // The last files are still on disk, and leave room for the others when they are removed.
        for (int i = FILES - 1; i >= 0; i--) {
            if (!Arrays.equals(stage.read(name(i)), contents(i))) {
                throw new FsException(Errno.EIO, "the file '" + name(i) + "' is not as it was written");
            }
            stage.remove(name(i));
        }
        demo.say(
                "compare  all %d files were read back with every byte in %.2f s, and removed",
                FILES, demo.seconds(start));
        stage.sync();
    }

    private static String name(int number) {
        return "poured-" + number;
    }

    private static byte[] contents(int number) {
        byte[] contents = new byte[FILE_BYTES];
        new SplittableRandom(number).nextBytes(contents);
        return contents;
    }
}
