package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.Seeds;
import org.scoutfs.testing.Needs;

class Sha256LanesTest {
    private final Random random = new Random(Seeds.next("Sha256LanesTest"));

    private static Sha256Lanes.Library library() {
        Needs.machine(System.getProperty("os.arch").equals("amd64"), "an x86-64 processor");
        Needs.programs("/usr/lib/x86_64-linux-gnu/" + Sha256Lanes.Library.NAME);
        return Objects.requireNonNull(Sha256Lanes.Library.load(Sha256Lanes.Library.NAME));
    }

    private List<MemorySegment> inputs(int count, IntSupplier size) {
        return Stream.generate(() -> {
                    byte[] bytes = new byte[size.getAsInt() + 1];
                    random.nextBytes(bytes);
                    MemorySegment all = random.nextBoolean()
                            ? MemorySegment.ofArray(bytes)
                            : Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, bytes);
                    return all.asSlice(1);
                })
                .limit(count)
                .toList();
    }

    private static void assertDigests(List<byte[]> digests, List<MemorySegment> inputs) {
        assertThat(digests)
                .containsExactlyElementsOf(inputs.stream()
                        .map(input -> Digests.sha256().digest(input.toArray(ValueLayout.JAVA_BYTE)))
                        .toList());
    }

    @Test
    void anyNumberOfInputsGetsTheDigestsOfTheJdk() {
        Sha256Lanes lanes = new Sha256Lanes(library());
        for (int step = 0; step < 300; step++) {
            int maxBytes = random.nextInt(10) == 0 ? Sha256Lanes.MAX_PROMISED_BYTES : 200;
            List<MemorySegment> inputs =
                    inputs(1 + random.nextInt(Sha256Lanes.LANES), () -> random.nextInt(maxBytes + 1));
            assertDigests(lanes.digests(inputs), inputs);
        }
    }

    @Test
    void wholePartsGetTheirDigestsWhereLanesAreUsed() throws IOException {
        Sha256Lanes lanes = new Sha256Lanes(library());
        Needs.machine(
                Sha256Lanes.Library.isFasterWith(Files.readString(Path.of("/proc/cpuinfo"))),
                "a processor with AVX-512 and without SHA instructions");
        assertThat(Sha256Lanes.OF_HOST).isNotNull();
        List<MemorySegment> inputs =
                inputs(6, () -> ArchiveStore.PART_BYTES - (random.nextBoolean() ? 0 : random.nextInt(3 << 20)));
        assertDigests(lanes.digests(inputs), inputs);
    }

    @Test
    void smallFilesOfMixedSizesGetTheirOwnDigests() {
        SmallDigests digests = new SmallDigests(library());
        for (int count : List.of(0, 1, 4, 16, 17, 100, 256)) {
            List<MemorySegment> inputs = inputs(count, () -> random.nextInt(1 << random.nextInt(19)));
            assertDigests(digests.of(inputs), inputs);
        }
    }

    @Test
    void onlyAProcessorThatCanRunTheLanesAndLacksShaInstructionsUsesThem() {
        String skylake = "flags\t\t: fpu aes avx2 avx512f avx512dq avx512cd avx512bw avx512vl";
        assertThat(Sha256Lanes.Library.isFasterWith(skylake)).isTrue();
        assertThat(List.of("", skylake + " sha_ni", skylake.replace(" aes", ""), skylake.replace(" avx512f", "")))
                .noneMatch(Sha256Lanes.Library::isFasterWith);
    }

    @ParameterizedTest
    @ValueSource(strings = {"libmissing.so.1", "libc.so.6"})
    void withoutTheLibrarySmallFilesAreHashedOneByOne(String name) {
        Sha256Lanes.Library missing = Sha256Lanes.Library.load(name);
        assertThat(missing).isNull();
        List<MemorySegment> inputs = inputs(20, () -> 4096);
        assertDigests(new SmallDigests(missing).of(inputs), inputs);
    }
}
