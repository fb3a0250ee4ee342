package org.scoutfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The manual for administrators, {@code docs/*.md}: it is complete without the pages for developers, which packages do
 * not install.
 */
class ManualPagesTest {
    private static final Path DOCS = Path.of("..", "docs");
    private static final Pattern LINK = Pattern.compile("\\]\\((?!\\w+:)([^)#\\s]+)");

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.list(DOCS)) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    private static List<Path> links(Path page) throws IOException {
        return LINK.matcher(Files.readString(page))
                .results()
                .map(link -> page.resolveSibling(link.group(1)).normalize())
                .toList();
    }

    @Test
    void leadsNowhereElse() throws IOException {
        List<String> outside = new ArrayList<>();
        for (Path page : pages()) {
            for (Path target : links(page)) {
                if (!DOCS.equals(target.getParent())) {
                    outside.add(page.getFileName() + ": " + target);
                }
            }
        }
        assertThat(outside).isEmpty();
    }

    @Test
    void indexLeadsToEachPage() throws IOException {
        Set<Path> reached = new TreeSet<>();
        Deque<Path> next = new ArrayDeque<>(List.of(DOCS.resolve("README.md")));
        while (!next.isEmpty()) {
            Path page = next.removeFirst();
            if (reached.add(page) && page.endsWith("README.md")) {
                next.addAll(links(page));
            }
        }
        assertThat(reached).containsAll(pages());
    }
}
