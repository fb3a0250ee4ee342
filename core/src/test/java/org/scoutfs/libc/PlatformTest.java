package org.scoutfs.libc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.error.Errno;

class PlatformTest {
    private static final CFunction OPEN = CFunction.ofInt("open");
    private static final CFunction CLOSE = CFunction.ofInt("close");

    @TempDir
    private Path dir;

    /** As {@code asm/fcntl.h} of each processor has them. */
    @ParameterizedTest
    @CsvSource({
        "amd64,   16384,  65536,  131072, 259",
        "riscv64, 16384,  65536,  131072, 33",
        "aarch64, 65536,  16384,  32768,  33",
        "ppc64le, 131072, 16384,  32768,  288"
    })
    void eachProcessorHasItsOwnNumbers(String processor, int direct, int directory, int nofollow, int mknodat) {
        assertThat(List.of(
                        Platform.direct(processor),
                        Platform.directory(processor),
                        Platform.nofollow(processor),
                        Platform.mknodat(processor)))
                .containsExactly(direct, directory, nofollow, mknodat);
    }

    @Test
    void theKernelOfThisMachineUnderstandsThem() throws Exception {
        Path file = Files.createFile(dir.resolve("file"));
        Path link = Files.createSymbolicLink(dir.resolve("link"), file);
        assertThat(open(file, Platform.O_DIRECTORY)).isEqualTo(-Errno.ENOTDIR.number());
        assertThat(open(link, Platform.O_NOFOLLOW)).isEqualTo(-Errno.ELOOP.number());
        assertThat(CLOSE.call(open(link, 0))).isZero();
        assertThat(CLOSE.call(open(dir, Platform.O_DIRECTORY))).isZero();
    }

    @Test
    void pagesAreAsLargeAsTheKernelSays() throws Exception {
        long kiB = Files.readAllLines(Path.of("/proc/self/smaps")).stream()
                .filter(line -> line.startsWith("KernelPageSize:"))
                .map(line -> line.replaceAll("\\D", ""))
                .mapToLong(Long::parseLong)
                .min()
                .orElseThrow();
        assertThat(Platform.pageBytes()).isEqualTo((int) kiB * 1024);
    }

    @Test
    void eachThreadHasItsOwnNumber() throws Exception {
        Set<Integer> numbers = new HashSet<>(Set.of(ProcessFiles.PROC.ownThread()));
        assertThat(Path.of("/proc/self/task", Integer.toString(ProcessFiles.PROC.ownThread())))
                .exists();
        Thread other = Thread.ofPlatform().start(() -> numbers.add(ProcessFiles.PROC.ownThread()));
        other.join();
        assertThat(numbers).hasSize(2);
    }

    private static long open(Path path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return OPEN.call(arena.allocateFrom(path.toString()).address(), flags);
        }
    }
}
