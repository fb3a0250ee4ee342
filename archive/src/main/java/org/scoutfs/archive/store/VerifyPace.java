package org.scoutfs.archive.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How fast scheduled verification reads.
 *
 * @param reading where the runs of the current round have begun
 * @param read the same for the last complete round
 * @param budgetBytes the budget of the last run; 0 if it is not known
 * @param periodSeconds the time between two runs
 */
public record VerifyPace(List<Step> reading, List<Step> read, long budgetBytes, long periodSeconds) {
    public static final VerifyPace NONE = new VerifyPace(List.of(), List.of(), 0, 0);
    private static final int MAX_STEPS = 512;

    /** The copies of files that were changed after a seq were read at this Unix time or later. */
    public record Step(long seq, long seconds) {}

    public VerifyPace withBudget(long bytes, long period) {
        return new VerifyPace(reading, read, bytes, period);
    }

    public VerifyPace withStep(Step step) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < reading.size(); i += reading.size() < MAX_STEPS ? 1 : 2) {
            steps.add(reading.get(i));
        }
        steps.add(step);
        return new VerifyPace(steps, read, budgetBytes, periodSeconds);
    }

    public VerifyPace afterRound() {
        return new VerifyPace(List.of(), reading, budgetBytes, periodSeconds);
    }

    /** Returns a time before which the last complete round had not got to a seq. */
    long reachedSeconds(VerifyRound complete, long seq) {
        return read.stream()
                .filter(step -> step.seq < seq)
                .mapToLong(Step::seconds)
                .reduce(complete.beganSeconds(), Math::max);
    }

    String text() {
        return "budget " + budgetBytes + "\nperiod " + periodSeconds + "\nreading_steps " + text(reading)
                + "\nread_steps " + text(read) + "\n";
    }

    private static String text(List<Step> steps) {
        return steps.stream().map(step -> step.seq + ":" + step.seconds).collect(Collectors.joining(" "));
    }

    static VerifyPace parse(Map<String, String> lines) {
        return new VerifyPace(
                steps(lines.getOrDefault("reading_steps", "")),
                steps(lines.getOrDefault("read_steps", "")),
                VerifyState.number(lines, "budget"),
                VerifyState.number(lines, "period"));
    }

    private static List<Step> steps(String text) {
        return Stream.of(text.split(" ", -1))
                .filter(word -> word.matches("\\d{1,18}:\\d{1,12}"))
                .map(word -> word.split(":", -1))
                .map(numbers -> new Step(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])))
                .toList();
    }
}
