package org.scoutfs.fuse;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What another mount has added to a mapped file is there for a program that has read something new of it. */
@Timeout(value = 30, unit = SECONDS)
class GrownMappingTest {
    private static final int O_RDWR = 2;
    private static final int FAR = 5 * 4096;

    /** The kernel module does not say that it has made a file longer. */
    @Test
    void theNextPageBringsASizeThatNoMountHasAnnounced() throws Exception {
        try (Mounted m = new Mounted(FuseOptions.of("memory").withCalm(0))) {
            Client c = m.client();
            assertThat(c.number("put", m.path("f"), "short")).isEqualTo(5);
            long fd = c.number("open", m.path("f"), O_RDWR);
            long map = c.number("mmap", fd, 2 * FAR, 3);
            assertThat(c.number("peek", map, 0)).isEqualTo('s');
            long ino = Long.parseLong(c.call("stat", m.path("f")).split(" ", -1)[0]);

            MemoryVfs.Revocation revocation = m.vfs.revoke(ino);
            revocation.tellOwner(false);
            revocation.drain();
            revocation.lower();
            MemoryNode file = m.vfs.node(ino);
            synchronized (file) {
                file.write(FAR, MemorySegment.ofArray("longer".getBytes(US_ASCII)));
                file.write(0, MemorySegment.ofArray("L".getBytes(US_ASCII)));
            }
            revocation.finish();

            assertThat(c.number("peek", map, 0)).isEqualTo('L');
            assertThat(c.number("peek", map, FAR)).isEqualTo('l');
        }
    }

    /** As a new leader does, if the old one has not got the answer. */
    @Test
    void aRepeatedRevocationDoesNotWaitForTheLockThatHasGone() throws Exception {
        try (Mounted m = new Mounted(FuseOptions.of("memory").withCalm(0))) {
            Client c = m.client();
            assertThat(c.number("put", m.path("f"), "short")).isEqualTo(5);
            long fd = c.number("open", m.path("f"), O_RDWR);
            long ino = Long.parseLong(c.call("stat", m.path("f")).split(" ", -1)[0]);
            MemoryVfs.Revocation revocation = m.vfs.revoke(ino);
            revocation.tellOwner(false);
            revocation.drain();
            revocation.lower();

            revocation.tellOwner(false);
            revocation.lower();
            revocation.finish();

            assertThat(c.call("pread", fd, 0, 5)).isEqualTo("'short'");
        }
    }
}
