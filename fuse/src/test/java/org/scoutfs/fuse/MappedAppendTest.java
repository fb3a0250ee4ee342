package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * From Linux 6.17 on, a write-back zeroes the last page beyond the size that the kernel knows. An append must not have
 * its bytes there. Linux 7.3 was seen to spare them; the simulation has the kernels that do not.
 */
@Timeout(value = 30, unit = SECONDS)
class MappedAppendTest {
    private static final int O_WRONLY = 1;
    private static final int O_RDWR = 2;
    private static final int O_APPEND = 02000;

    @ParameterizedTest
    @ValueSource(ints = {O_WRONLY, O_WRONLY | O_APPEND, O_RDWR})
    void anAppendSurvivesTheWriteBackOfItsPage(int flags) throws Exception {
        try (Mounted m = new Mounted(FuseOptions.of("memory"))) {
            Client storing = m.client();
            Client writing = m.client();
            assertThat(storing.number("put", m.path("f"), "0123")).isEqualTo(4);
            long file = Long.parseLong(storing.call("stat", m.path("f")).split(" ", -1)[0]);
            long mapped = storing.number("open", m.path("f"), O_RDWR);
            long map = storing.number("mmap", mapped, 4096, 3);
            assertThat(storing.number("poke", map, 0, (int) 'm')).isZero();
            long fd = writing.number("open", m.path("f"), flags);

            // The kernel may write the page back before it sends the append: that is a write, too.
            assertThat(storing.number("msync", map)).isZero();
            Gates.Gate slow = m.vfs.gates.close("write", file);
            CompletableFuture<String> append = writing.later("pwrite", fd, 4, "new");
            await().until(() -> slow.waiting() == 1);
            CompletableFuture<String> store = storing.later("poke", map, 1, (int) 'n');
            await().until(() -> store.isDone() || m.mount.waits().size() == 2);
            if (store.isDone()) {
                assertThat(storing.number("writeback", mapped)).isZero();
            }
            slow.open();
            assertThat(append.get(10, SECONDS)).isEqualTo("3");
            assertThat(store.get(10, SECONDS)).isEqualTo("0");

            assertThat(storing.number("poke", map, 2, (int) 'o')).isZero();
            assertThat(storing.number("msync", map)).isZero();
            assertThat(writing.call("get", m.path("f"))).isEqualTo("'mno3new'");
        }
    }
}
