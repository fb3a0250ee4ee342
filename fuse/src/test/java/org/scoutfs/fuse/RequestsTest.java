package org.scoutfs.fuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fuse.CountedMount.O_APPEND;
import static org.scoutfs.fuse.CountedMount.O_CREATE_NEW;
import static org.scoutfs.fuse.CountedMount.O_WRONLY;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.testing.Needs;

/**
 * Which requests the kernel sends for common operations. Each costs a caller a round trip, so none comes without a
 * reason (docs/dev/decisions/0023).
 */
@Timeout(value = 30, unit = TimeUnit.SECONDS)
class RequestsTest {
    private CountedMount mount;

    @BeforeEach
    void mount() throws Exception {
        mount = new CountedMount(FuseOptions.of("memory"));
    }

    @AfterEach
    void unmount() throws Exception {
        mount.close();
    }

    @Test
    void emptyFileIsMade() {
        mount.open("d/new", O_CREATE_NEW);
        // Making a file changes its directory, so for the next one Linux 6.18 asks for the attributes of that again.
        mount.expect(Map.of("lookup", 1L, "create", 1L, "release", 1L));
        mount.open("d/newer", O_CREATE_NEW);
        mount.expectAndPerhapsGetattr(Map.of("lookup", 1L, "create", 1L, "release", 1L));
    }

    @Test
    void newFileIsWritten() {
        mount.write("d/new", O_CREATE_NEW);
        mount.expect(Map.of("lookup", 1L, "create", 1L, "write", 1L, "release", 1L));
    }

    @Test
    void fileIsOverwritten() {
        mount.write("d/f", O_WRONLY);
        mount.expect(Map.of("open", 1L, "write", 1L, "release", 1L));
    }

    @Test
    void fileIsAppendedTo() {
        mount.write("d/f", O_WRONLY | O_APPEND);
        mount.expect(Map.of("open", 1L, "write", 1L, "release", 1L));
    }

    @Test
    void fileIsReadAgain() {
        assertThat(mount.c.call("get", mount.m.path("d/f"))).startsWith("'");
        int[] linux = Stream.of(System.getProperty("os.version").split("\\D", 3))
                .limit(2)
                .mapToInt(Integer::parseInt)
                .toArray();
        boolean pastPages = Arrays.compare(linux, new int[] {6, 6}) >= 0;
        mount.expect(pastPages ? Map.of("open", 1L, "read", 1L, "release", 1L) : Map.of("open", 1L, "release", 1L));
    }

    @Test
    void keptAttributesAreLookedAt() {
        assertThat(mount.c.call("stat", mount.m.path("d/f"))).contains(" 100644 ");
        mount.expect(Map.of());
    }

    /** At this answer {@code ls -l} stops asking for labels, which saves it a request for each file. */
    @Test
    void aMissingLabelIsNotSupportedWithoutSelinux() {
        Needs.machine(!KernelMount.SELINUX, "a kernel without SELinux");
        String file = mount.m.path("d/f");
        assertThat(mount.c.number("getx", file, "security.selinux")).isEqualTo(-Errno.EOPNOTSUPP.number());
        assertThat(mount.c.number("getx", file, "security.other")).isEqualTo(-Errno.ENODATA.number());
    }

    @Test
    void directoryIsListedAgain() {
        assertThat(mount.c.call("list", mount.m.path("d"))).isEqualTo("3 . .. f");
        mount.expect(Map.of("opendir", 1L, "releasedir", 1L));
    }
}
