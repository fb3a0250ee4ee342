package org.scoutfs.app.mount;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Where the classes of this command are, for further processes of it. */
public final class ClassPath {
    private ClassPath() {}

    /** Returns the words that start another {@code scoutfs} command, in a list to which the caller adds arguments. */
    public static List<String> scoutfs(String... jvmOptions) {
        List<String> words = new ArrayList<>(List.of(jvmOptions));
        words.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("-XX:+UseSerialGC", "-XX:-UsePerfData", "--enable-native-access=ALL-UNNAMED"));
        words.addAll(List.of("-cp", ofCommand(), "org.scoutfs.app.Main"));
        return words;
    }

    /**
     * Returns the absolute path of the command's jar, whose manifest names the other jars. The JVM takes a class
     * archive only with this class path. Without such a jar, returns the whole class path of this process.
     */
    public static String ofCommand() {
        List<String> entries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .toList();
        return entries.stream()
                .filter(entry -> entry.matches(".*/scoutfs-app-[^/]*\\.jar"))
                .findFirst()
                .orElse(String.join(File.pathSeparator, entries));
    }
}
