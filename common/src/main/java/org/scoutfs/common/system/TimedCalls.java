package org.scoutfs.common.system;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Calls with a timeout, each on a thread of its own. A thread that reads from a daemon that hangs cannot be ended: so
 * the same question is not asked again before its last answer has come, however often it is wanted. All threads.
 */
public final class TimedCalls<T> {
    private final Map<String, FutureTask<T>> asked = new HashMap<>();

    /**
     * Asks and waits.
     *
     * @param questions by what is asked
     * @param timeoutMs for all together
     * @return the answers that came
     */
    public Map<String, T> ask(Map<String, Callable<T>> questions, long timeoutMs) throws InterruptedException {
        return begin(questions).await(deadline(timeoutMs));
    }

    /** For {@link Asked#await}, from now on. */
    public static long deadline(long timeoutMs) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    /** Asks and does not wait, so that others can be asked at the same time. */
    public synchronized Asked<T> begin(Map<String, Callable<T>> questions) {
        asked.values().removeIf(FutureTask::isDone);
        Map<String, FutureTask<T>> now = new LinkedHashMap<>();
        questions.forEach((name, question) -> {
            if (!asked.containsKey(name)) {
                FutureTask<T> task = new FutureTask<>(question);
                Thread.ofPlatform().daemon().name("question").start(task);
                asked.put(name, task);
                now.put(name, task);
            }
        });
        return new Asked<>(now);
    }

    /** Questions that are under way. */
    public record Asked<T>(Map<String, FutureTask<T>> tasks) {
        /** @return the answers that come before {@code deadline} */
        public Map<String, T> await(long deadline) throws InterruptedException {
            Map<String, T> answers = new LinkedHashMap<>();
            for (Map.Entry<String, FutureTask<T>> entry : tasks.entrySet()) {
                try {
                    answers.put(
                            entry.getKey(), entry.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
                } catch (TimeoutException e) {
                    // asked again when it has come
                } catch (ExecutionException e) {
                    throw new IllegalStateException(e.getCause());
                }
            }
            return answers;
        }
    }
}
