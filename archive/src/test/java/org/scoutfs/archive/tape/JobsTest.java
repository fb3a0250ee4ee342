package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.backend.ObjectStorage;

/** The way of a job from its command to the drives and back. */
class JobsTest {
    private final JobBench bench = new JobBench(2);
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicBoolean finish = new AtomicBoolean();

    JobsTest() {
        bench.kinds.put("echo", job -> job.arguments().forEach(job::line));
        bench.kinds.put("long", job -> {
            job.line("run " + begun.incrementAndGet());
            while (!finish.get()) {
                job.throwIfStopped();
                bench.pause(5);
            }
        });
    }

    @Test
    void anAgentServesOtherHostsAlsoDuringALongJob() throws Exception {
        bench.run(() -> {
            bench.agent();
            JobBench.Program slow = bench.start("host1", "long");
            bench.pause(400);
            assertThat(bench.start("host1", "echo", "a b", "", "c").result()).isEqualTo("a b\n\nc");
            assertThat(slow.ended).isFalse();
            finish.set(true);
            assertThat(slow.result()).isEqualTo("run 1");
        });
    }

    @Test
    void theReportOfABusyJobIsWrittenAtMost2000TimesADay() throws Exception {
        bench.kinds.put("busy", job -> {
            for (int second = 0; second < 5400; second++) {
                job.progress("second " + second);
                bench.pause(1);
            }
            job.line("all done");
        });
        bench.run(List.of("s3://warm"), () -> {
            bench.agent();
            assertThat(bench.start("host1", "busy").result()).endsWith("all done");
            assertThat(Collections.frequency(bench.calls, "put")).isBetween(90, 2000 * 5400 / 86_400);
        });
    }

    @Test
    void withoutAnAgentOnlyTheHostWithTheDrivesRunsIt() throws Exception {
        bench.run(() -> {
            assertThat(bench.start("host1", "echo", "a").result()).contains("no agent runs", "on the host host0");
            assertThat(new JobFiles(bench.place()).list()).isEmpty();
            assertThat(bench.command("echo", "a")).isEqualTo("a");
            assertThat(bench.store().isLocked()).isFalse();
        });
    }

    @Test
    void aCommandWithTheLockFinishesTheJobsOfOthers() throws Exception {
        bench.kinds.put("minute", _ -> bench.pause(60));
        bench.run(() -> {
            JobBench.Program first = bench.start("host0", "minute");
            bench.pause(5);
            JobBench.Program second = bench.start("host1", "long");
            bench.pause(100);
            finish.set(true);
            assertThat(second.result()).isEqualTo("run 1");
            assertThat(first.result())
                    .contains("waiting for those of other commands")
                    .doesNotContain("failed");
        });
    }

    @Test
    void theDeathOfTheAgentIsReportedAndNoSuccessorBeginsTheJobAgain() throws Exception {
        bench.run(() -> {
            for (String from : List.of("host0", "host1", "host1 with a successor")) {
                JobBench.Program agent = bench.agent();
                JobBench.Program command = bench.start(from, "long");
                bench.pause(10);
                agent.kill();
                JobBench.Program next = from.contains("successor") ? bench.agent() : agent;
                assertThat(command.result()).endsWith("failed: " + JobClient.ORPHANED);
                next.kill();
            }
            assertThat(begun).hasValue(3);
        });
    }

    @Test
    void anInterruptStopsTheJobAndARepeatedCommandFollowsOneThatGoesOn() throws Exception {
        bench.run(() -> {
            bench.agent();
            JobBench.Program killed = bench.start("host1", "long");
            bench.pause(10);
            killed.kill();
            JobBench.Program again = bench.start("host1", "long");
            bench.pause(10);
            again.client.cancel();
            assertThat(again.result()).contains("following it", "run 1", "failed: it was cancelled");
            finish.set(true);
            assertThat(bench.command("long")).isEqualTo("run 2");
        });
    }

    @Test
    void aJobThatIsNotTakenNeverRunsLater() throws Exception {
        bench.run(() -> {
            try (ObjectStorage.Held _ = bench.store().tryLock()) {
                assertThat(bench.command("long")).contains("has not taken the job", "withdrawn");
            }
            JobFiles files = new JobFiles(bench.place());
            long old = bench.host.clock().wallTime().seconds() - JobRunner.EXPIRY_SECONDS - 1;
            files.submit(new JobRequest("long", List.of(), old), 1);
            bench.agent();
            bench.pause(5);
            assertThat(files.jobs()).hasSize(2).allMatch(job -> job.report().isFinal());
            assertThat(begun).hasValue(0);
        });
    }

    @Test
    void badJobsAreRefusedAndTheAgentGoesOn() throws Exception {
        bench.kinds.put("bug", _ -> {
            throw new IllegalStateException("oops");
        });
        bench.run(() -> {
            String id = "0000000001-0000000000000001";
            bench.place().put("tape/jobs/" + id + ".request", new byte[] {-1, 0, 10});
            bench.place().put("tape/jobs/0000000002-0000000000000001.request", new byte[0]);
            bench.place().put("tape/jobs/0000000003-0000000000000001.stop", new byte[0]);
            bench.place().put("tape/jobs/notes", new byte[0]);
            bench.agent();
            assertThat(bench.command("dance")).contains("does not know 'dance'");
            assertThat(bench.command("bug")).contains("internal error", "oops");
            assertThat(bench.command("label", "../x")).contains("not a barcode");
            assertThat(bench.command("label", "--blank", "many")).contains("refused");
            assertThat(bench.command("echo", "a")).isEqualTo("a");
            assertThat(new JobFiles(bench.place()).report(id).failure()).contains("damaged");
        });
    }

    @Test
    void manyLinesAreCutAndCounted() throws Exception {
        bench.kinds.put("many", job -> IntStream.range(0, 1500).forEach(i -> job.problem("line " + i)));
        bench.run(() -> assertThat(bench.command("many"))
                .startsWith("(500 lines are left out")
                .contains("! line 500\n", "! line 1499\n")
                .endsWith("failed: line 0; and 1499 more problems"));
    }

    @Test
    void anIdleAgentListsABucketOnceAMinuteAndRemovesOldResults() throws Exception {
        bench.run(List.of("s3://bucket/warm"), () -> {
            JobBench.Program agent = bench.agent();
            assertThat(bench.start("host1", "echo", "a").result()).endsWith("\na");
            bench.pause(20);
            bench.calls.clear();
            bench.pause(600);
            assertThat(bench.calls).containsOnly("forEach").hasSizeBetween(9, 10);

            agent.kill();
            assertThat(new JobFiles(bench.place()).list()).hasSize(1);
            JobFiles files = new JobFiles(bench.place());
            files.write(files.list().getFirst().id(), JobReport.failed(1, "long ago"));
            bench.agent();
            bench.pause(2);
            assertThat(files.list()).isEmpty();
        });
    }
}
