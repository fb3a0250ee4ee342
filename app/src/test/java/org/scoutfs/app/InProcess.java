package org.scoutfs.app;

import ch.qos.logback.classic.Logger;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.scoutfs.common.command.EmptyWords;
import org.scoutfs.common.command.ShownWriter;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Runs the scoutfs command in this process: for tests of many command lines, each of which would start a JVM. */
public final class InProcess {
    private InProcess() {}

    /**
     * Standard input is empty. What a run left behind: standard output and error, exit code. {@code print} writes past
     * this to the real standard output.
     */
    public record Result(String out, String err, int exitCode) {}

    public static Result run(String... words) {
        return run(Main.commandLineFor(words), words);
    }

    /** Runs a command that the test has built itself. */
    public static Result run(CommandLine line, String... words) {
        return run(line, InputStream.nullInputStream(), words);
    }

    public static Result run(CommandLine line, InputStream input, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        line.setOut(new ShownWriter(new PrintWriter(out, true)));
        line.setErr(new ShownWriter(new PrintWriter(err, true)));
        // What runs the tests talks to this process there, and keeps whoever reads it waiting.
        InputStream before = System.in;
        System.setIn(input);
        try {
            int exitCode = EmptyWords.execute(line, words);
            return new Result(out.toString(), err.toString(), exitCode);
        } finally {
            System.setIn(before);
            // As for the next process: a command may have chosen what is logged.
            if (LoggerFactory.getLogger("org.scoutfs") instanceof Logger engine) {
                engine.setLevel(null);
            }
        }
    }
}
