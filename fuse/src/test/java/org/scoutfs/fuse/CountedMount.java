package org.scoutfs.fuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * A mount whose requests are counted. It has a directory {@code d} with a file {@code d/f} of 4 KiB, and the kernel
 * knows all about both.
 */
final class CountedMount implements AutoCloseable {
    static final int O_WRONLY = 1;
    static final int O_RDWR = 2;
    static final int O_TRUNC = 01000;
    static final int O_APPEND = 02000;
    static final int O_CREATE_NEW = O_WRONLY | 0100 | 0200;

    private static final String PREFIX = "fuse_op_";

    final Mounted m;
    final Client c;
    private Map<String, Long> before = Map.of();

    CountedMount(FuseOptions options) throws IOException, InterruptedException {
        // Names outlast the test, however busy the machine is.
        m = new Mounted(options.withTransport(Transport.DEVICE).withNames(60_000));
        c = m.client();
        assertThat(c.number("mkdir", m.path("d"), "0755")).isZero();
        write("d/f", O_CREATE_NEW);
        assertThat(c.call("get", m.path("d/f"))).startsWith("'");
        assertThat(c.call("list", m.path("d"))).isEqualTo("3 . .. f");
        // A read moves a time, which the kernel then asks for.
        assertThat(c.call("stat", m.path("d"))).contains(" 40755 ");
        assertThat(c.call("stat", m.path("d/f"))).contains(" 100644 ");
        // Nobody waits for a RELEASE: it comes when it comes.
        patiently(() -> assertThat(count("releasedir")).isEqualTo(count("opendir")));
        patiently(() -> assertThat(count("release")).isEqualTo(count("open") + count("create")));
        before = requests();
    }

    /** Opens a file, writes 4 KiB and closes it. */
    void write(String name, int flags) {
        long fd = c.number("open", m.path(name), flags, "0644");
        assertThat(c.number("fill", fd, 0, 4096, 1)).isEqualTo(4096);
        assertThat(c.number("close", fd)).isZero();
    }

    /** Opens a file and closes it. */
    void open(String name, int flags) {
        assertThat(c.number("close", c.number("open", m.path(name), flags, "0644")))
                .isZero();
    }

    /**
     * Of those that somebody waits for, exactly these have come since the mount is ready, or since this was called
     * last.
     */
    void expect(Map<String, Long> requests) {
        patiently(() -> assertThat(requests()).isEqualTo(requests));
        before = Map.of();
        before = requests();
    }

    /** The same, beside at most one GETATTR: whether a kernel asks again after a change depends on its version. */
    void expectAndPerhapsGetattr(Map<String, Long> requests) {
        Map<String, Long> more = new TreeMap<>(requests);
        more.put("getattr", 1L);
        patiently(() -> assertThat(requests()).isIn(requests, more));
    }

    private static void patiently(Runnable assertion) {
        await().atMost(Duration.ofSeconds(10))
                .pollInterval(Duration.ofMillis(1))
                .untilAsserted(assertion::run);
    }

    private Map<String, Long> requests() {
        Map<String, Long> since = new TreeMap<>();
        m.counters.snapshot().forEach((name, value) -> {
            String operation = name.replace(PREFIX, "");
            long more = value - before.getOrDefault(operation, 0L);
            if (name.startsWith(PREFIX) && !name.endsWith("forget") && more != 0) {
                since.put(operation, more);
            }
        });
        return since;
    }

    private long count(String operation) {
        return m.count(PREFIX + operation);
    }

    @Override
    public void close() throws IOException {
        m.close();
    }
}
