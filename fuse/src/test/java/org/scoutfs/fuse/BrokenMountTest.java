package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A defect where no answer can be sent any more ends the mount: callers get an error, and its owner hears of it. */
@Timeout(value = 60, unit = SECONDS)
class BrokenMountTest {
    private static final int O_CREAT_RDWR = 0x42;

    @ParameterizedTest
    @EnumSource(
            value = Transport.class,
            names = {"DEVICE", "IO_URING"})
    void aReaderThatFailsEndsTheMount(Transport transport) throws Exception {
        try (Mounted m = new Mounted(FuseOptions.of("memory").withTransport(transport))) {
            Client client = m.client();
            long fd = client.number("open", m.path("f"), O_CREAT_RDWR, "0644");
            assertThat(client.number("pwrite", fd, 0, "text")).isEqualTo(4);
            Client other = m.client();
            long otherFd = other.number("open", m.path("f"), O_CREAT_RDWR, "0644");
            // A reader asks for this limit after a request that has waited, and before it answers.
            m.mount.logSlowOperations(() -> {
                throw new IllegalStateException("no limit");
            });
            m.vfs.waitsForDevice = true;

            assertThat(client.number("pwrite", fd, 0, "text")).isNegative();
            assertThat(other.number("pwrite", otherFd, 0, "text")).isNegative();
            m.mount.awaitUnmounted();
            assertThat(m.failed.get()).hasMessage("no limit");
            assertThat(m.ended.get()).isFalse();
        }
    }

    @Test
    void soDoesAThreadThatWorksForNoCaller() throws Exception {
        try (Mounted m = new Mounted(FuseOptions.of("memory"))) {
            Client client = m.client();
            long fd = client.number("open", m.path("f"), O_CREAT_RDWR, "0644");

            m.mount.notifier().submit(1, (_, _) -> {
                throw new IllegalStateException("no message");
            });

            m.mount.awaitUnmounted();
            assertThat(client.number("pwrite", fd, 0, "text")).isNegative();
            assertThat(m.failed.get()).hasMessage("no message");
            assertThat(m.ended.get()).isFalse();
        }
    }
}
