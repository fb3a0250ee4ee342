package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/**
 * All functions of the C library that we call are in glibc 2.28, the one of RHEL 8: a later one ends each mount there.
 */
class OldestLibraryTest {
    private static final int OLDEST = 28;
    private static final Pattern CALLED = Pattern.compile("CFunction\\s*\\.of(?:Int|Long)\\(\"(\\w+)\"\\)");
    private static final Pattern VERSIONED = Pattern.compile(" (\\w+)@@?GLIBC_2\\.(\\d+)");

    @Test
    void noFunctionIsNewerThanTheOldestLibrary() throws Exception {
        Needs.programs("readelf");
        Map<String, Integer> since = versions();
        TreeSet<String> called = calledFunctions();
        assertThat(called).contains("open", "statx", "mount");
        Map<String, Integer> tooNew = new TreeMap<>();
        for (String name : called) {
            int version = since.getOrDefault(name, Integer.MAX_VALUE);
            if (version > OLDEST) {
                tooNew.put(name, version);
            }
        }
        assertThat(tooNew).as("functions since glibc 2.x").isEmpty();
    }

    /** The first version that has each function: another one may have come for programs that are linked anew. */
    private static Map<String, Integer> versions() throws IOException, InterruptedException {
        String library = Files.readAllLines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.endsWith("/libc.so.6"))
                .map(line -> line.substring(line.indexOf('/')))
                .findFirst()
                .orElseThrow(() -> new AssertionError("this JVM does not run on glibc"));
        Process readelf = new ProcessBuilder("readelf", "--wide", "--dyn-syms", library)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String symbols = new String(readelf.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(readelf.waitFor()).isZero();
        Map<String, Integer> since = new HashMap<>();
        Matcher symbol = VERSIONED.matcher(symbols);
        while (symbol.find()) {
            since.merge(symbol.group(1), Integer.valueOf(symbol.group(2)), Math::min);
        }
        return since;
    }

    private static TreeSet<String> calledFunctions() throws IOException {
        TreeSet<String> names = new TreeSet<>();
        for (String module : new String[] {"core", "fuse", "common", "archive", "tape", "app"}) {
            Path sources = Path.of("..", module, "src", "main", "java");
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    Matcher call = CALLED.matcher(Files.readString(file));
                    while (call.find()) {
                        names.add(call.group(1));
                    }
                }
            }
        }
        return names;
    }
}
