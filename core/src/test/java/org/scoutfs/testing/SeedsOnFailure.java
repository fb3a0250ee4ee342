package org.scoutfs.testing;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * The build sends the output of tests to files. This adds to each failure the name of that file and the last lines with
 * a seed that the test class printed. JUnit finds it as a service and applies it to all tests.
 */
public final class SeedsOnFailure implements AfterEachCallback, AfterAllCallback {
    private static final int MAX_LINES = 5;
    private static final int MAX_LINE_BYTES = 500;

    private final Deque<String> seeds = new ArrayDeque<>();

    public SeedsOnFailure() {
        System.setOut(new PrintStream(new Tee(System.out), true, System.out.charset()));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        annotate(context);
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        annotate(context);
        if (context.getEnclosingTestClasses().isEmpty()) {
            seeds.clear();
        }
    }

    private synchronized void annotate(ExtensionContext context) {
        Throwable failure = context.getExecutionException().orElse(null);
        if (failure != null && !(failure instanceof TestAbortedException)) {
            String name = context.getRequiredTestClass().getNestHost().getName();
            String reports = name.endsWith("IT") ? "failsafe" : "surefire";
            String file = "target/" + reports + "-reports/" + name + "-output.txt and target/test-stderr.txt";
            failure.addSuppressed(new Output("any output is in " + file + String.join("", seeds)));
        }
    }

    private synchronized void printed(String line) {
        if (line.toLowerCase(Locale.ROOT).contains("seed")) {
            if (seeds.size() == MAX_LINES) {
                seeds.removeFirst();
            }
            seeds.addLast("\n\t" + line);
        }
    }

    /** Only a message. */
    private static final class Output extends Exception {
        private static final long serialVersionUID = 1;

        Output(String message) {
            super(message, null, false, false);
        }
    }

    /** Its {@link PrintStream} lets one thread in at a time. */
    private final class Tee extends OutputStream {
        private final PrintStream target;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        Tee(PrintStream target) {
            this.target = target;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            target.write(bytes, offset, length);
            for (int i = offset; i < offset + length; i++) {
                if (bytes[i] == '\n') {
                    printed(line.toString(target.charset()));
                    line.reset();
                } else if (line.size() < MAX_LINE_BYTES) {
                    line.write(bytes[i]);
                }
            }
        }

        @Override
        public void flush() {
            target.flush();
        }
    }
}
