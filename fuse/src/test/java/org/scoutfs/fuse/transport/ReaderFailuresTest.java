package org.scoutfs.fuse.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.Host;

/** Readers that cannot be started, or fail, leave no thread waiting for them. */
@Timeout(value = 30, unit = SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class ReaderFailuresTest {
    private final Host host = Host.system();
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

    /** Taken one after the other by readers: an exception is thrown, false ends the reader. */
    private final BlockingQueue<Object> requests = new LinkedBlockingQueue<>();

    private final RequestHandler handler = new RequestHandler() {
        @Override
        public boolean next(Source source) {
            try {
                if (requests.take() instanceof RuntimeException failure) {
                    throw failure;
                }
                return false;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void failed(Source source, Throwable failure) {
            failures.add(failure);
        }

        @Override
        public @Nullable Parked park(Exchange x, Runnable cancel) {
            return null;
        }

        @Override
        public void waits(Exchange x) {}
    };

    @AfterEach
    void close() {
        host.close();
    }

    private static class Quiet implements Source {
        @Override
        public int open() {
            return 0;
        }

        @Override
        public long receive() {
            return 0;
        }

        @Override
        public Exchange exchange() {
            throw new IllegalStateException("no request is in hand");
        }

        @Override
        public void leave() {}

        @Override
        public void flush() {}

        @Override
        public boolean reportsEnd() {
            return true;
        }

        @Override
        public void close() {}
    }

    private ReaderPool pool(Source source, @Nullable OutOfMemoryError atStart) {
        return new ReaderPool(
                "reader",
                handler,
                () -> source,
                new CopyOnWriteArrayList<>(),
                1,
                8,
                false,
                host.clock(),
                host.threads(),
                new Counters()) {
            @Override
            void start(Reader reader) {
                if (atStart != null) {
                    throw atStart;
                }
                super.start(reader);
            }
        };
    }

    @Test
    void aMountWithoutAThreadForItsFirstReaderSaysSo() {
        ReaderPool pool = pool(new Quiet(), new OutOfMemoryError("unable to create native thread"));
        assertThatThrownBy(pool::start)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no thread could be started")
                .hasMessageContaining("unable to create native thread");
        pool.stop();
        pool.awaitAllGone();
    }

    @Test
    void soDoesOneWhoseSourceFails() {
        ReaderPool pool = pool(
                new Quiet() {
                    @Override
                    public int open() {
                        throw new IllegalStateException("broken ring");
                    }
                },
                null);
        assertThatThrownBy(pool::start).isInstanceOf(IOException.class).hasMessageContaining("broken ring");
        pool.stop();
        pool.awaitAllGone();
    }

    @Test
    void aReaderThatFailsTellsItAndGoesOn() throws Exception {
        ReaderPool pool = pool(new Quiet(), null);
        pool.start();
        for (String name : new String[] {"first", "second"}) {
            RuntimeException failure = new IllegalStateException(name);
            requests.add(failure);
            assertThat(failures.take()).isSameAs(failure);
        }
        requests.add(false);
        pool.awaitAllGone();
    }

    @Test
    void aReaderThatFailsAtTheEndStops() throws Exception {
        ReaderPool pool = pool(new Quiet(), null);
        pool.start();
        pool.stop();
        requests.add(new IllegalStateException("late"));
        pool.awaitAllGone();
        assertThat(failures).hasSize(1);
    }
}
