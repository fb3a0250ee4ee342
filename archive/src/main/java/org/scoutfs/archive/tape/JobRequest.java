package org.scoutfs.archive.tape;

import java.util.List;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.libc.ShownText;

/**
 * A command's request for a job.
 *
 * @param seconds the Unix time of the request
 */
public record JobRequest(String kind, List<String> arguments, long seconds) {
    public JobRequest {
        arguments = List.copyOf(arguments);
    }

    boolean isSameWork(JobRequest other) {
        return kind.equals(other.kind) && arguments.equals(other.arguments);
    }

    /** Returns the kind and the first arguments, for log lines and status output. */
    public String text() {
        String first = String.join(" ", arguments.stream().limit(5).toList());
        return ShownText.of((kind + " " + first).strip()) + (arguments.size() > 5 ? " ..." : "");
    }

    byte[] encode() {
        return new Fields()
                .with("kind", kind)
                .with("time", seconds)
                .withList("argument", arguments)
                .encode();
    }

    static JobRequest decode(Fields fields) {
        return new JobRequest(fields.text("kind"), fields.list("argument"), fields.number("time"));
    }
}
