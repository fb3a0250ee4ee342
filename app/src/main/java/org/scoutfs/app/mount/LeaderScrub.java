package org.scoutfs.app.mount;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Reason;

/**
 * Runs {@code scoutfs scrub} once a day while this mount leads. That command knows whether a scrub is due, and where
 * the last one on this host has stopped. Only the daemon's first thread calls this class, except for the gauge.
 *
 * <p>The scrub is a process of its own, so the memory that a large or damaged volume needs cannot end the leader. It
 * gets the devices by name and never opens the mount, so it cannot keep that busy. Nothing waits for it: {@link #close}
 * kills it, and it ends by itself when the daemon dies or hands the mount over.
 */
public final class LeaderScrub implements AutoCloseable {
    /** The hidden option of {@code scoutfs scrub} that takes the volume's id and its two devices. */
    public static final String OPTION = "--of-daemon";

    /** With that option, the command begins no new scrub until the last complete one began this long ago. */
    public static final long PERIOD_SECONDS = TimeUnit.DAYS.toSeconds(30);

    /** This gauge says for how long the mount has been in charge of the scrub. It is 0 while it is not. */
    public static final String DUTY_SECONDS = "scrub_duty_secs";

    private static final System.Logger LOG = System.getLogger(LeaderScrub.class.getName());

    /** A new leader leaves the devices to the recovery and to the programs that start. */
    private static final long DELAY_SECONDS = Long.getLong("scoutfs.scrub_delay_seconds", 600);

    /** The scrub yields to all others, and does not inherit the daemon's {@linkplain MemoryPressure protection}. */
    private static final String YIELDING = "echo 1000 > /proc/self/oom_score_adj; exec nice -n 19 ionice -tc3 \"$@\"";

    private final List<String> command;

    private @Nullable Process process;
    private long nextSeconds;
    private long sinceSeconds;
    private long rate;
    private volatile long dutySeconds;

    /** @param command the words of the scrub, to which the option {@code --rate} is added */
    LeaderScrub(List<String> command, Counters counters) {
        this.command = command;
        counters.gauge(DUTY_SECONDS, () -> dutySeconds);
    }

    /** The scrub calls this to end with its daemon, which holds the other end of its standard input. */
    public static void endWithDaemon() {
        MountCaller.watch(System.in, () -> DaemonProcess.halt(1));
    }

    /**
     * @param wantedRate in bytes a second; 0 if this mount is not to scrub now
     * @param now the seconds of a monotonic clock
     */
    void poll(long wantedRate, long now) {
        if (wantedRate != rate) {
            close();
            sinceSeconds = now;
            nextSeconds = now + DELAY_SECONDS;
            rate = wantedRate;
        }
        dutySeconds = rate == 0 ? 0 : now - sinceSeconds;
        if (rate == 0 || now < nextSeconds || (process != null && process.isAlive())) {
            return;
        }
        nextSeconds = now + TimeUnit.DAYS.toSeconds(1);
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", YIELDING + " --rate=" + rate, "scrub");
        builder.command().addAll(ProcessText.command(command));
        try {
            // The findings may name files, so they stay out of the log, which all users can read.
            process = builder.redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot start the scrub, trying again tomorrow: {0}", Reason.of(e));
        }
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
