package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A program reads what another one has just written to a new file: it is right whatever happens to the file. */
@Timeout(value = 30, unit = SECONDS)
@ParameterizedClass
@EnumSource(
        value = Transport.class,
        names = {"DEVICE", "IO_URING"})
@Tag("slow")
class NewFilesTest {
    private static final int O_WRONLY = 1;
    private static final int O_RDWR = 2;
    private static final int O_APPEND = 02000;
    private static final int O_CREATE_NEW = O_WRONLY | 0100 | 0200;
    private static final int PAGE = 4096;

    @Parameter
    Transport transport;

    private Mounted m;
    private Client writer;
    private Client reader;

    @BeforeEach
    void mount() throws Exception {
        m = new Mounted(FuseOptions.of("memory").withTransport(transport));
        writer = m.client();
        reader = m.client();
    }

    @AfterEach
    void unmount() throws Exception {
        try {
            assertThat(m.count("fuse_unexpected_failures")).isZero();
        } finally {
            m.close();
        }
    }

    private void write(String name, int bytes) {

        long fd = writer.number("open", m.path(name), O_CREATE_NEW, "0644");
        assertThat(fd).isNotNegative();
        assertThat(writer.number("fill", fd, 0, bytes, 1)).isEqualTo(bytes);
        assertThat(writer.number("close", fd)).isZero();
    }

    private void check(String name, int offset, int bytes) {
        long fd = reader.number("open", m.path(name), 0);
        assertThat(reader.number("check", fd, offset, bytes, 1)).isNotNegative();
        assertThat(reader.number("close", fd)).isZero();
    }

    @Test
    void nothingIsBehindTheEnd() {
        write("end", PAGE + 10);
        long fd = reader.number("open", m.path("end"), O_RDWR);
        long map = reader.number("mmap", fd, 2 * PAGE, 3);
        for (int at = PAGE + 10; at < 2 * PAGE; at += 97) {
            assertThat(reader.number("peek", map, at)).isZero();
        }
        assertThat(writer.number("truncate", m.path("end"), PAGE + 13)).isZero();
        assertThat(reader.number("peek", map, PAGE + 11)).isZero();
        assertThat(reader.number("peek", map, PAGE + 9)).isNotZero();
    }

    @Test
    void laterWritesAreSeen() {
        write("later", 3 * PAGE);
        long fd = writer.number("open", m.path("later"), O_WRONLY);
        assertThat(writer.number("pwrite", fd, PAGE, "middle")).isEqualTo(6);
        long end = writer.number("open", m.path("later"), O_WRONLY | O_APPEND);
        assertThat(writer.number("write", end, "more")).isEqualTo(4);
        long read = reader.number("open", m.path("later"), 0);
        assertThat(reader.call("pread", read, PAGE, 6)).isEqualTo("'middle'");
        assertThat(reader.call("pread", read, 3 * PAGE, 10)).isEqualTo("'more'");
        check("later", 0, PAGE);
        check("later", 2 * PAGE, PAGE);
    }

    @Test
    void storesIntoItArrive() {
        write("stored", 2 * PAGE);
        long map = reader.number("mmap", reader.number("open", m.path("stored"), O_RDWR), 2 * PAGE, 3);
        assertThat(reader.number("poke", map, PAGE + 1, (int) 's')).isZero();
        assertThat(reader.number("msync", map)).isZero();
        long direct = writer.number("open", m.path("stored"), 0x4000);
        assertThat(writer.call("pread", direct, PAGE + 1, 1)).isEqualTo("'s'");
    }

    @Test
    void changesAtOnceStay() {
        for (int i = 0; i < 100; i++) {
            String path = m.path("race" + i % 5);
            assertThat(writer.number("put", path, "old-old-old")).isEqualTo(11);
            if (i % 2 == 0) {
                long fd = reader.number("open", path, O_WRONLY);
                assertThat(reader.number("pwrite", fd, 4, "new")).isEqualTo(3);
                assertThat(reader.number("close", fd)).isZero();
            } else {
                long fd = reader.number("open", path, O_RDWR);
                long map = reader.number("mmap", fd, 11, 3);
                for (int at = 0; at < 3; at++) {
                    assertThat(reader.number("poke", map, 4 + at, (int) "new".charAt(at)))
                            .isZero();
                }
                assertThat(reader.number("munmap", map)).isZero();
                assertThat(reader.number("close", fd)).isZero();
            }
            assertThat(writer.call("get", path)).isEqualTo("'old-new-old'");
        }
    }
}
