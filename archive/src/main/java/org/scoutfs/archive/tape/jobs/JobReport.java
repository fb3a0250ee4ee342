package org.scoutfs.archive.tape.jobs;

import java.util.List;
import java.util.Locale;
import org.scoutfs.archive.store.Fields;

/**
 * How far a job is.
 *
 * @param seconds Unix time of this report
 * @param dropped how many lines came before these
 * @param failure why it has failed or stopped; else empty
 */
public record JobReport(State state, long seconds, String progress, long dropped, List<Line> lines, String failure) {
    /** All but the first are final. */
    public enum State {
        RUNNING,
        DONE,
        FAILED,
        /** Its only problems were bad arguments. */
        REFUSED,
        STOPPED
    }

    /** @param problem whether it belongs on standard error */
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
