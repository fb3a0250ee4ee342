package org.scoutfs.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.ClassPath;

/** The java program and options that run the {@code scoutfs} command of this build, with the build's class archive. */
public final class CommandJvm {
    private static final String ARCHIVE = "scoutfs.archive";
    private static final @Nullable String archive = System.getProperty(ARCHIVE);
    private static final boolean hugePages = hasHugePages();

    private CommandJvm() {}

    /** @param words of the command line */
    public static List<String> command(String... words) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xshare:auto",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-ea:org.scoutfs...",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED"));
        if (hugePages) {
            command.add("-XX:+UseTransparentHugePages");
        }
        if (archive != null) {
            command.addAll(List.of(
                    "-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off,aot*=off", "-D" + ARCHIVE + "=" + archive));
        }
        command.addAll(List.of("-cp", ClassPath.ofCommand(), "org.scoutfs.app.Main"));
        command.addAll(List.of(words));
        return command;
    }

    /** The JVM warns where there are none, and tests look at what commands print. */
    private static boolean hasHugePages() {
        try {
            return !Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
                    .contains("[never]");
        } catch (IOException e) {
            return false;
        }
    }
}
