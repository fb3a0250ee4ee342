package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.vfs.SimpleCredentials;

/**
 * Times that a program sets stay, although the kernel writes back later what was stored through a mapping before. Later
 * stores move them.
 */
@Timeout(value = 60, unit = SECONDS)
@Tag("slow")
class SetTimesTest {
    private static final int PAGE = 4096;
    private static final int O_CREAT_RDWR = 0x42;
    private static final int LONG_AGO = 1_000_000_000;

    private static long modified(Client client, long fd) {
        String[] fields = client.call("fstat", fd).split(" ", -1);
        return Long.parseLong(fields[7].split("\\.", -1)[0]);
    }

    /** Has a page that was written and one that was stored into. */
    private static long stored(Client client, long fd) {
        assertThat(client.number("fill", fd, 0, 2 * PAGE, 1)).isEqualTo(2 * PAGE);
        long map = client.number("mmap", fd, 2 * PAGE, 3);
        assertThat(client.number("poke", map, 5, 'x')).isZero();
        return map;
    }

    @Test
    void setTimesOutliveEarlierStores() throws Exception {
        try (ArchiveMounts mounts = new ArchiveMounts(Transport.DEVICE)) {
            Client client = mounts.client();
            String path = mounts.a.path("file");
            long fd = client.number("open", path, O_CREAT_RDWR, "0644");
            long map = stored(client, fd);
            assertThat(client.number("utime", path, LONG_AGO, 0)).isZero();
            assertThat(client.number("fsync", fd)).isZero();
            assertThat(modified(client, fd)).isEqualTo(LONG_AGO);

            assertThat(client.number("poke", map, 5, 'y')).isZero();
            assertThat(client.number("fsync", fd)).isZero();
            assertThat(modified(client, fd)).isGreaterThan(LONG_AGO);
        }
    }

    @Test
    void soDoTimesThatAnEmbeddingProgramSets() throws Exception {
        try (ArchiveMounts mounts = new ArchiveMounts(Transport.DEVICE)) {
            Client client = mounts.client();
            long fd = client.number("open", mounts.a.path("file"), O_CREAT_RDWR, "0644");
            stored(client, fd);
            var vfs = mounts.a.mount.vfs();
            var who = SimpleCredentials.root();
            long ino =
                    vfs.lookup(who, 1, "file".getBytes(StandardCharsets.UTF_8)).ino();
            Timespec time = new Timespec(LONG_AGO, 0);
            vfs.setattr(who, ino, AttributeChanges.NONE.withTimes(time, time));
            vfs.forget(ino, 1);
            assertThat(client.number("fsync", fd)).isZero();
            assertThat(modified(client, fd)).isEqualTo(LONG_AGO);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void soDoTimesThatAnotherMountSets(String setter) throws Exception {
        try (ArchiveMounts mounts = new ArchiveMounts(Transport.DEVICE)) {
            Client client = mounts.client();
            long fd = client.number("open", mounts.a.path("file"), O_CREAT_RDWR, "0644");
            stored(client, fd);
            String path = (setter.equals("a") ? mounts.a : mounts.b).path("file");
            assertThat(mounts.client().number("utime", path, LONG_AGO, 0)).isZero();
            assertThat(client.number("fsync", fd)).isZero();
            assertThat(modified(client, fd)).isEqualTo(LONG_AGO);
        }
    }
}
