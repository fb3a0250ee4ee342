package org.scoutfs.archive.rules;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.NamePattern.Letter;
import org.scoutfs.archive.rules.NamePattern.Sign;
import org.scoutfs.archive.rules.NamePattern.Star;
import org.scoutfs.libc.NameText;

/**
 * Finds rules that cannot match the files that their author meant. Only rules that are about to be set are checked, so
 * stored rules always stay readable.
 */
public final class RulesCheck {
    /** Detects several names written into one pattern, as in "core, a.out", "*.a,*.b" and "*.a *.b". */
    private static final Pattern LIST = Pattern.compile(", |\\.\\w+[,;| ]+\\*");

    private final @Nullable Path root;
    private final List<Path> mountPoints;

    /**
     * @param root where the root of the volume is mounted; null if this host has mounted only a part of it
     * @param mountPoints the absolute paths by which the author may know the mount
     */
    public RulesCheck(@Nullable Path root, List<Path> mountPoints) {
        this.root = root;
        this.mountPoints = List.copyOf(mountPoints);
    }

    /**
     * Checks rules, and returns a warning with a line number for each rule whose path does not exist at present.
     *
     * @throws BadRulesException for the first rule that can never match
     */
    public List<String> check(Rules rules) throws BadRulesException {
        List<String> warnings = new ArrayList<>();
        List<Clause> clauses = rules.clauses();
        for (int i = 0; i < clauses.size(); i++) {
            Clause clause = clauses.get(i);
            requireSingleNames(clause);
            requireUnshadowed(clause, clauses.subList(0, i));
            List<String> names = plainSteps(clause);
            String obstacle = whyUnreachable(names);
            if (obstacle != null) {
                requireNoMountPoint(clause, names);
                warnings.add("line " + clause.lines().path() + ": path: " + obstacle);
            }
        }
        return warnings;
    }

    private static void requireSingleNames(Clause clause) throws BadRulesException {
        for (NamePattern pattern : clause.condition().names()) {
            for (List<Sign> signs : pattern.alternatives()) {
                String text = approximateText(signs);
                if (LIST.matcher(text).find()) {
                    throw new BadRulesException(
                            clause.lines().files(),
                            "files: '" + text + "' is taken for one name; write a list such as [\"*.a\", \"*.b\"], or"
                                    + " ? for a comma or blank that is part of the name");
                }
            }
        }
    }

    /** Returns the text of one alternative, with ? for each pair of brackets. */
    private static String approximateText(List<Sign> signs) {
        StringBuilder text = new StringBuilder();
        for (Sign sign : signs) {
            text.appendCodePoint(sign instanceof Letter letter ? letter.code() : sign instanceof Star ? '*' : '?');
        }
        return text.toString();
    }

    private static void requireUnshadowed(Clause clause, List<Clause> earlier) throws BadRulesException {
        for (Clause other : earlier) {
            if (other.condition().covers(clause.condition())) {
                throw new BadRulesException(
                        clause.lines().rule(),
                        ("'%s' can never apply, because '%s' in line %d comes first and matches all its files;"
                                        + " move it before that rule, or remove it")
                                .formatted(
                                        clause.rule().name(),
                                        other.rule().name(),
                                        other.lines().rule()));
            }
        }
    }

    /** Returns the names with which the path of a rule begins, up to its first wildcard. */
    private static List<String> plainSteps(Clause clause) {
        return clause.condition().path().stream()
                .map(NamePattern::onlyName)
                .takeWhile(Objects::nonNull)
                .toList();
    }

    /**
     * Returns why a path from the root of the volume does not lead to a file; null if it does, or if that is unknown.
     */
    private @Nullable String whyUnreachable(List<String> names) {
        for (int count = 1; root != null && count <= names.size(); count++) {
            String path = "/" + String.join("/", names.subList(0, count));
            Path file = path.indexOf(0) >= 0 ? null : NameText.path(NameText.of(root) + path);
            if (file == null || !Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                return "the volume has no '" + path + "', so the rule matches nothing until that path is created";
            }
            if (Files.isSymbolicLink(file)) {
                return "'" + path + "' is a symbolic link, which rules do not follow; name the directory itself";
            }
        }
        return null;
    }

    private void requireNoMountPoint(Clause clause, List<String> names) throws BadRulesException {
        String path = "/" + String.join("/", names) + "/";
        for (Path mountPoint : mountPoints) {
            String prefix = NameText.of(mountPoint);
            if (path.startsWith(prefix + "/")) {
                throw new BadRulesException(
                        clause.lines().path(),
                        "path: it begins with the mount point, but / is the root of the volume here; leave out '"
                                + prefix + "', or create the directory first if you do mean this path");
            }
        }
    }
}
