package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.counter.Counters;
import org.scoutfs.testing.Needs;

/** A shell stands for the scrub. It reports how it was started through a named pipe, and then waits. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeaderScrubTest {
    private static final long DAY = 86_400;
    private static final String SCRUB = "echo $1 $(nice) $(ionice) $(cat /proc/self/oom_score_adj) > \"$0\"; read _";

    @TempDir
    private Path dir;

    private final Counters counters = new Counters();
    private final Set<ProcessHandle> others = ProcessHandle.current().children().collect(Collectors.toSet());

    @SuppressWarnings("NullAway.Init") // set before each test
    private LeaderScrub scrub;

    @BeforeEach
    void make() throws Exception {
        Needs.programs("ionice");
        String pipe = dir.resolve("pipe").toString();
        assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
        scrub = new LeaderScrub(List.of("sh", "-c", SCRUB, pipe), counters);
    }

    @AfterEach
    void close() {
        if (scrub != null) {
            scrub.close();
        }
    }

    @Test
    void beginsTenMinutesAfterItLeadsAndYieldsToOthers() throws Exception {
        scrub.poll(0, -DAY);
        scrub.poll(0, -1);
        assertThat(counters.gauges()).containsEntry(LeaderScrub.DUTY_SECONDS, 0L);
        scrub.poll(5, 0);
        scrub.poll(5, 599);
        assertThat(running()).isEmpty();

        scrub.poll(5, 600);
        assertThat(report()).isEqualTo("--rate=5 19 idle 1000");
        assertThat(counters.gauges()).containsEntry(LeaderScrub.DUTY_SECONDS, 600L);
        scrub.poll(5, 9 * DAY);
        assertThat(running()).as("a long scrub gets no second one").hasSize(1);
    }

    @Test
    void triesAgainAfterADay() throws Exception {
        ProcessHandle first = begin();
        first.destroyForcibly();
        awaitEnd(first);

        scrub.poll(5, 599 + DAY);
        assertThat(running()).isEmpty();
        // The JVM notes the end of a child a moment after it is gone.
        while (running().isEmpty()) {
            scrub.poll(5, 600 + DAY);
        }
        assertThat(report()).startsWith("--rate=5 ");
    }

    @Test
    void followsTheRateAndEndsAtZero() throws Exception {
        ProcessHandle first = begin();
        scrub.poll(7, 1000);
        awaitEnd(first);
        while (running().isEmpty()) {
            scrub.poll(7, 1600);
        }
        assertThat(report()).startsWith("--rate=7 ");

        ProcessHandle second = running().getFirst();
        scrub.poll(0, 2000);
        awaitEnd(second);
        scrub.poll(0, 9 * DAY);
        assertThat(running()).isEmpty();
        assertThat(counters.gauges()).containsEntry(LeaderScrub.DUTY_SECONDS, 0L);
    }

    private ProcessHandle begin() throws Exception {
        scrub.poll(5, 0);
        scrub.poll(5, 600);
        assertThat(report()).startsWith("--rate=5 ");
        return running().getFirst();
    }

    private String report() throws Exception {
        return Files.readString(dir.resolve("pipe")).strip();
    }

    private List<ProcessHandle> running() {
        return ProcessHandle.current()
                .children()
                .filter(child -> !others.contains(child))
                .toList();
    }

    private static void awaitEnd(ProcessHandle process) throws Exception {
        process.onExit().get(60, TimeUnit.SECONDS);
    }
}
