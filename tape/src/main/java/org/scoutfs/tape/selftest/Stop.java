package org.scoutfs.tape.selftest;

import java.io.IOException;
import java.io.InterruptedIOException;
import org.jspecify.annotations.Nullable;

/** A request to end a selftest early. It interrupts only waits for a cartridge, never writing. Thread-safe. */
public final class Stop {
    interface Wait {
        void run() throws IOException;
    }

    private boolean requested;
    private @Nullable Thread waiting;

    public synchronized void request() {
        requested = true;
        if (waiting != null) {
            waiting.interrupt();
        }
    }

    synchronized void check() throws InterruptedIOException {
        if (requested) {
            throw new InterruptedIOException("stopped on request");
        }
    }

    void interruptibly(Wait wait) throws IOException {
        synchronized (this) {
            check();
            waiting = Thread.currentThread();
        }
        try {
            wait.run();
        } finally {
            synchronized (this) {
                waiting = null;
                if (requested) {
                    Thread.interrupted();
                }
            }
        }
    }
}
