package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller with one directory as its root gets neither out of it nor past its mounts: see {@code confined.py}. */
@Tag("slow")
class ConfinedCallersIT {
    private static final int PORT = 23910;
    private static final String EXPECTED = ": walk-up=EINVAL enter-up=EINVAL walk=done walk-hidden=EXDEV enter-ro=EXDEV"
            + " write-ro=EROFS by-number=EPERM path=EPERM attributes=EPERM release-ro=EINVAL move-from-ro=EROFS"
            + " move-to-ro=EROFS move=done release=done";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"", "exclusive"})
    void ioctlsStayWithinTheCallersMounts(String options) throws Exception {
        Programs.require("mount", "unshare");
        String program = Programs.resource("confined.py", dir).toString();
        String root = Files.createDirectory(dir.resolve("root")).toString();
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount(options);
            String said = Programs.succeed(
                    120,
                    List.of(
                            "unshare",
                            "-m",
                            Programs.python(),
                            program,
                            volume.mountPoint().toString(),
                            root));

            assertThat(said.lines())
                    .hasSize(4)
                    .allSatisfy(line -> assertThat(line).endsWith(EXPECTED));
            volume.unmount();
        }
    }
}
