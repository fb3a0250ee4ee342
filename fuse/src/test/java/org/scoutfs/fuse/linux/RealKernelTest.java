package org.scoutfs.fuse.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.testing.Needs;

/**
 * The model is true: the same programs get the same results and send the same requests as on this machine's kernel.
 * {@code -Dkernel.seed=FIRST -Dkernel.seeds=COUNT} runs other seeds.
 */
@Tag("slow")
class RealKernelTest {
    private static final long FIRST_SEED = Long.getLong("kernel.seed", 0);
    private static final int SEEDS = Integer.getInteger("kernel.seeds", 4);
    private static final int CALLS = 800;

    /** A real kernel may evict or write back at any time. A mistake of the model shows in every attempt. */
    private static final int ATTEMPTS = 5;

    private static final int CALLS_SHOWN = 15;

    /** As "6.1". */
    private static final String RELEASE = System.getProperty("os.version").replaceFirst("(\\d+\\.\\d+).*", "$1");

    private static final String NEWER_RELEASE = "7.3";

    @ParameterizedTest
    @EnumSource
    void sendsWhatTheRealKernelSends(ComparedRun.Kind kind, @TempDir Path directory) throws Exception {
        Needs.fuse();
        LinuxVersion version = versionOfThisMachine();
        Needs.machine(version != null, "a version of Linux that the model has");
        boolean protectsHardLinks =
                Files.readAllLines(Path.of("/proc/sys/fs/protected_hardlinks")).contains("1");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path program = RealThread.compile(directory);
        Path mountPoint = Files.createDirectory(directory.resolve("m"));
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            System.out.println(kind + ", seed " + seed);
            ComparedRun run = new ComparedRun(kind, seed, CALLS);
            // Stable kernels have changed this within a release, so the version does not tell which model applies.
            List<List<String>> models = new ArrayList<>();
            for (boolean keepsAclOfRoot : List.of(true, false)) {
                models.add(run.onModel(version, kernel -> {
                    kernel.protectHardLinks(protectsHardLinks);
                    kernel.keepAclOfRoot(keepsAclOfRoot);
                    if (RELEASE.equals(NEWER_RELEASE)) {
                        kernel.behaveAsLinux73();
                    }
                }));
            }
            String difference = differenceToNearest(run.onThisMachine(program, mountPoint), models);
            for (int attempt = 1; attempt < ATTEMPTS && !difference.isEmpty(); attempt++) {
                System.out.println("once more, after " + difference);
                difference = differenceToNearest(run.onThisMachine(program, mountPoint), models);
            }
            assertThat(difference)
                    .withFailMessage("%s, seed %d: %s", kind, seed, difference)
                    .isEmpty();
        }
    }

    private static @Nullable LinuxVersion versionOfThisMachine() {
        for (LinuxVersion version : LinuxVersion.values()) {
            if (version.text().equals(RELEASE)) {
                return version;
            }
        }
        return RELEASE.equals(NEWER_RELEASE) ? LinuxVersion.V6_18 : null;
    }

    /** Returns the difference to the model that agrees for longest; empty if one model agrees in all calls. */
    private static String differenceToNearest(List<String> real, List<List<String>> models) {
        Comparator<List<String>> byAgreement = Comparator.comparingLong(
                model -> Integer.toUnsignedLong(Arrays.mismatch(real.toArray(), model.toArray())));
        return difference(real, Collections.max(models, byAgreement));
    }

    /** The first call that differs, after those before it; empty if none does. */
    private static String difference(List<String> real, List<String> model) {
        int at = Arrays.mismatch(real.toArray(), model.toArray());
        if (at < 0) {
            return "";
        }
        return "call " + at + " differs\n       "
                + String.join("\n       ", real.subList(Math.max(0, at - CALLS_SHOWN), at)) + "\nLinux: " + real.get(at)
                + "\nmodel: " + model.get(at);
    }
}
