package org.scoutfs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A page in {@code docs} with a table of numbered cases, whose last column names the tests that have them, and the
 * code.
 */
final class TestTable {
    private static final Path ROOT = Path.of("..");

    /** {@code Class}, {@code Class#method}, or {@code #method} of the class named before. */
    private static final Pattern CODE = Pattern.compile("`([A-Z]\\w+)?(?:[#.](\\w+))?`");

    private static final Pattern PACKAGE = Pattern.compile("`(org(?:\\.[a-z]+)+)`");

    private final List<Integer> numbers = new ArrayList<>();
    private final List<Integer> untested = new ArrayList<>();
    private final List<String> missing = new ArrayList<>();

    /** @param letter what comes before the number of a row */
    TestTable(String page, char letter) throws IOException {
        Pattern row = Pattern.compile("\\| " + letter + "(\\d+) \\| .* \\|");
        Map<String, String> sources = sources();
        for (String line : Files.readAllLines(ROOT.resolve("docs/dev").resolve(page))) {
            boolean tested = findCode(line, sources);
            findPackages(line);
            Matcher number = row.matcher(line);
            if (number.matches()) {
                numbers.add(Integer.parseInt(number.group(1)));
                if (!tested) {
                    untested.add(numbers.getLast());
                }
            }
        }
    }

    /** Whether a test is among what the line names. */
    private boolean findCode(String line, Map<String, String> sources) {
        Matcher names = CODE.matcher(line);
        String className = "";
        boolean tested = false;
        while (names.find()) {
            className = names.group(1) == null ? className : names.group(1);
            String method = names.group(2);
            String source = sources.get(className);
            boolean isTest = className.endsWith("Test") || className.endsWith("IT");
            String declared = method == null ? "" : (isTest ? "void " : " ") + method + "(";
            if (source == null || !source.contains(declared)) {
                missing.add(names.group() + " in " + line);
            }
            tested |= isTest;
        }
        return tested;
    }

    private void findPackages(String line) {
        Matcher names = PACKAGE.matcher(line);
        while (names.find()) {
            if (!Files.isDirectory(Path.of("src/main/java", names.group(1).split("\\.")))) {
                missing.add(names.group() + " in " + line);
            }
        }
    }

    List<Integer> numbers() {
        return numbers;
    }

    /** Rows that name no test. */
    List<Integer> untested() {
        return untested;
    }

    /** Classes, methods and packages that are named and not there. */
    List<String> missing() {
        return missing;
    }

    /** Sources of all modules by class name; those of two classes with one name together. */
    private static Map<String, String> sources() throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (String module : List.of("core", "fuse", "common", "archive", "tape", "app")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
                for (Path file :
                        files.filter(f -> f.toString().endsWith(".java")).toList()) {
                    sources.merge(
                            file.getFileName().toString().replace(".java", ""), Files.readString(file), String::concat);
                }
            }
        }
        return sources;
    }
}
