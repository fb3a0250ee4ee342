package org.scoutfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Links of the documentation lead to files that are there, and to headings that they have. So does every mention of the
 * reference manual in the sources, which has the form {@code spec/FOLDER/PAGE.md#HEADING}.
 */
class DocLinksTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern CODE = Pattern.compile("^```.*?^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("\\]\\((?!\\w+:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ +(.+)$", Pattern.MULTILINE);

    private static final Pattern MENTION = Pattern.compile(
            "\\bspec/(?:format|engine|cluster|filesystem|interfaces|fuse)\\b" + "(/[a-z0-9-]+\\.md)?(?:#([\\w-]+))?");

    private static final List<String> SOURCES =
            List.of("core", "fuse", "common", "archive", "tape", "app", "bench", "packaging", ".ci");

    private final Map<Path, Set<String>> anchors = new HashMap<>();

    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            for (MatchResult link : LINK.matcher(text(page)).results().toList()) {
                Path target = link.group(1).isEmpty()
                        ? page
                        : page.resolveSibling(link.group(1)).normalize();
                String heading = link.group(2);
                if (!Files.exists(target)
                        || (heading != null && !anchors(target).contains(heading))) {
                    broken.add(ROOT.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void sourcesNamePagesAndHeadings() throws IOException {
        List<String> broken = new ArrayList<>();
        int mentions = 0;
        for (Path source : sources()) {
            String text = Files.readString(source, StandardCharsets.ISO_8859_1);
            for (MatchResult mention : MENTION.matcher(text).results().toList()) {
                mentions++;
                Path page = ROOT.resolve("docs/dev").resolve(mention.group().replaceFirst("#.*", ""));
                String heading = mention.group(2);
                if (!Files.exists(page) || (heading != null && !anchors(page).contains(heading))) {
                    broken.add(ROOT.relativize(source) + ": " + mention.group());
                }
            }
        }
        assertThat(broken).isEmpty();
        assertThat(mentions).isGreaterThan(400);
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String folder : SOURCES) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                files.filter(file -> Files.isRegularFile(file)
                                && !file.startsWith(ROOT.resolve(folder).resolve("target"))
                                && !file.toString().contains("/volumes/"))
                        .forEach(sources::add);
            }
        }
        return sources;
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of("README.md", "CONTRIBUTING.md", "CHANGELOG.md", "SECURITY.md")
                                    .map(ROOT::resolve),
                            docs)
                    .filter(page -> page.toString().endsWith(".md"))
                    .toList();
        }
    }

    private static String text(Path page) throws IOException {
        return CODE.matcher(Files.readString(page)).replaceAll("");
    }

    /** Of each heading, as web pages for Markdown make them: small letters, digits, hyphens for blanks. */
    private Set<String> anchors(Path page) throws IOException {
        Set<String> known = anchors.get(page);
        if (known == null) {
            known = HEADING.matcher(text(page))
                    .results()
                    .map(heading -> heading.group(1)
                            .strip()
                            .toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N}_\\- ]", "")
                            .replace(' ', '-'))
                    .collect(Collectors.toSet());
            anchors.put(page, known);
        }
        return known;
    }
}
