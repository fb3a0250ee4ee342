package org.scoutfs.archive.tape;

import java.util.List;
import java.util.Locale;
import org.scoutfs.archive.backend.Fields;

/**
 * The state, progress and latest output of a job.
 *
 * @param seconds the Unix time of this report
 * @param dropped the number of earlier lines that are no longer in {@code lines}
 * @param failure why the job has failed or stopped; otherwise empty
 */
public record JobReport(State state, long seconds, String progress, long dropped, List<Line> lines, String failure) {
    /** The state of a job. All states except {@code RUNNING} are final. */
    public enum State {
        RUNNING,
        DONE,
        FAILED,
        /** The job has failed, and its only problems were bad arguments. */
        REFUSED,
        STOPPED
    }

    /**
     * One line of a job's output.
     *
     * @param problem whether the line belongs on standard error
     */
    public record Line(String text, boolean problem) {}

    static JobReport failed(long seconds, String why) {
        return new JobReport(State.FAILED, seconds, "", 0, List.of(), why);
    }

    public boolean isFinal() {
        return state != State.RUNNING;
    }

    JobReport ended(State how, long nowSeconds, String why) {
        return new JobReport(how, nowSeconds, progress, dropped, lines, why);
    }

    byte[] encode() {
        return new Fields()
                .with("state", state.name().toLowerCase(Locale.ROOT))
                .with("time", seconds)
                .with("progress", progress)
                .with("failure", failure)
                .with("dropped", dropped)
                .withList(
                        "line",
                        lines.stream()
                                .map(line -> (line.problem ? "!" : ".") + line.text)
                                .toList())
                .encode();
    }

    static JobReport decode(Fields fields) {
        return new JobReport(
                State.valueOf(fields.text("state").toUpperCase(Locale.ROOT)),
                fields.number("time"),
                fields.text("progress"),
                fields.number("dropped"),
                fields.list("line").stream()
                        .map(line -> new Line(line.replaceFirst("^[!.]", ""), line.startsWith("!")))
                        .toList(),
                fields.text("failure"));
    }
}
