package org.scoutfs.archive.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.PatternParser.Syntax;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Counted;
import org.scoutfs.format.PinLimits;
import org.tomlj.Toml;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;

/** Parses a rules file (docs/rules.md). */
final class RulesParser {
    private static final List<String> RULE_KEYS = List.of(
            "name",
            "path",
            "files",
            "min_size",
            "max_size",
            "owner",
            "project",
            "stores",
            "copies",
            "settle",
            "release_after",
            "archive",
            "release",
            "stub",
            "stub_end");
    private static final List<String> RELEASE_KEYS = List.of("release_after", "stub", "stub_end");
    private static final List<String> ARCHIVE_KEYS =
            List.of("stores", "copies", "settle", "release_after", "stub", "stub_end");

    private final StoredRules.Names names;
    private final Syntax syntax;
    private boolean dependsOnSyntax;

    /** Reads the times after which files are released. */
    private Function<String, Long> spans = new TimeSpan()::convert;

    RulesParser(StoredRules.Names names, Syntax syntax) {
        this.names = names;
        this.syntax = syntax;
    }

    /** Refuses times that can be misread. Stored rules may have such times, and keep their meaning. */
    RulesParser forNewRules() {
        spans = new TimeSpan.Unambiguous()::convert;
        return this;
    }

    /**
     * Returns whether any parsed pattern means something else in the shell syntax than in the simple one, where only
     * {@code *} and {@code ?} are special.
     */
    boolean dependsOnSyntax() {
        return dependsOnSyntax;
    }

    Rules parse(String id, String text) throws BadRulesException {
        String plain = withPlainBlanks(text);
        requireUnicode(plain);
        TomlParseResult toml = Toml.parse(plain);
        if (toml.hasErrors()) {
            TomlParseError first = toml.errors().getFirst();
            int line = first.position().line();
            String remark =
                    PastedText.remark(plain.lines().skip(line - 1L).findFirst().orElse(""));
            if (String.valueOf(first.getMessage()).contains("escape sequence")) {
                remark = "put a pattern with a backslash between single quotes";
            }
            throw new BadRulesException(line, first.getMessage() + (remark.isEmpty() ? "" : "; " + remark));
        }
        RuleTable top = new RuleTable(toml, 1, List.of("rule", "pins"));
        List<Clause> clauses = new ArrayList<>();
        for (RuleTable table : top.tables("rule", RULE_KEYS)) {
            clauses.add(new Clause(
                    condition(table),
                    rule(table, "rule " + (clauses.size() + 1)),
                    !table.flag("release"),
                    new Clause.Lines(table.line(), table.line("path"), table.line("files"))));
        }
        RuleTable pins = top.table("pins", List.of("size", "time"));
        PinLimits usual = PinLimits.DEFAULT;
        return new Rules(
                id,
                clauses,
                pins == null
                        ? usual
                        : new PinLimits(
                                pins.size("size", usual.bytes()), pins.seconds("time", usual.seconds(), spans)));
    }

    /** Rejects text that is not valid UTF-8. Comments have been removed by now, so they may be in any encoding. */
    private static void requireUnicode(String text) throws BadRulesException {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (!UTF_8.newEncoder().canEncode(lines.get(i))) {
                throw new BadRulesException(
                        i + 1, "the line is not valid UTF-8; write ? for such a character in a name");
            }
        }
    }

    /**
     * Replaces comments and special spaces, as pasted from a web page, with plain spaces. Quoted text is left alone,
     * because a name may contain such characters.
     */
    private static String withPlainBlanks(String text) {
        return Pattern.compile("\"(?:[^\"\\\\\n]++|\\\\.)*+\"|'[^'\n]*+'|([\\p{Zs}\\p{Cf}]|#[^\n]*+)")
                .matcher(text.replaceAll("\r\n?", "\n"))
                .replaceAll(found -> found.group(1) == null ? Matcher.quoteReplacement(found.group()) : " ");
    }

    private Condition condition(RuleTable table) throws BadRulesException {
        List<NamePattern> files = new ArrayList<>();
        for (String name : table.texts("files")) {
            if (name.contains("/")) {
                throw table.error("files", "'" + name + "' is not a plain file name: put directories into 'path'");
            }
            files.add(pattern(table, "files", name));
        }
        long min = table.size("min_size", 0);
        long max = table.size("max_size", Long.MAX_VALUE);
        if (min > max) {
            throw table.error("max_size", "it is less than min_size");
        }
        return new Condition(path(table), files, min, max, owners(table), projects(table));
    }

    private List<NamePattern> path(RuleTable table) throws BadRulesException {
        String path = table.text("path", "/");
        if (!path.startsWith("/")) {
            throw table.error("path", "'" + path + "' has to begin with /, which is the root of the volume");
        }
        List<NamePattern> steps = new ArrayList<>();
        for (String step : path.split("/")) {
            if (step.equals(".") || step.equals("..") || step.contains("**")) {
                throw table.error(
                        "path", "'" + step + "' is not possible; a rule applies to everything below its path");
            }
            if (!step.isEmpty()) {
                steps.add(pattern(table, "path", step));
            }
        }
        return steps;
    }

    /**
     * Parses the pattern for one name. Rejects a space at either end, because one pasted by accident would keep the
     * rule from ever matching.
     */
    private NamePattern pattern(RuleTable table, String key, String name) throws BadRulesException {
        if (!PastedText.strip(name).equals(name)) {
            throw table.error(key, "'" + name + "' begins or ends with a blank; write ? to match a blank");
        }
        dependsOnSyntax |= PatternParser.dependsOnSyntax(name);
        try {
            return PatternParser.parse(name, syntax);
        } catch (PatternParser.BadPatternException e) {
            throw table.error(key, "'" + name + "' " + e.getMessage());
        }
    }

    private Set<Long> owners(RuleTable table) throws BadRulesException {
        Set<Long> owners = new HashSet<>();
        for (String text : table.texts("owner")) {
            String user = PastedText.strip(text);
            Long uid = user.matches("\\d{1,10}") ? Long.valueOf(user) : names.user(user);
            if (uid == null) {
                throw table.error("owner", "there is no user '" + user + "'");
            }
            owners.add(uid);
        }
        return owners;
    }

    private static Set<Long> projects(RuleTable table) throws BadRulesException {
        Set<Long> projects = new HashSet<>();
        for (String text : table.texts("project")) {
            try {
                projects.add(Long.parseUnsignedLong(PastedText.strip(text)));
            } catch (NumberFormatException e) {
                throw table.error("project", "'" + text + "' is not a project id");
            }
        }
        return projects;
    }

    private Rule rule(RuleTable table, String number) throws BadRulesException {
        boolean archives = table.flag("archive");
        boolean releases = table.flag("release");
        for (String key : !archives ? ARCHIVE_KEYS : !releases ? RELEASE_KEYS : List.<String>of()) {
            if (table.has(key)) {
                throw table.error(key, "it has no effect beside " + (archives ? "release" : "archive") + " = false");
            }
        }
        boolean never = PastedText.strip(table.text("release_after", "")).equalsIgnoreCase("never");
        return new Rule(
                PastedText.withPlainBlanks(table.text("name", number)),
                archives ? stores(table) : Set.of(),
                table.texts("stores").size() == 1,
                copies(table),
                archives && releases,
                table.seconds("settle", Rule.UNSET, new TimeSpan()::convert),
                never ? Rule.NEVER : table.seconds("release_after", Rule.UNSET, spans),
                new Stub(table.size("stub", 0), table.size("stub_end", 0)));
    }

    private static int copies(RuleTable table) throws BadRulesException {
        String text = PastedText.strip(table.text("copies", "0"));
        int named = table.texts("stores").size();
        int copies = text.matches("\\d{1,2}") ? Integer.parseInt(text) : 0;
        if (table.has("copies") && (copies < 1 || copies > ArchiveSettings.MAX_STORES)) {
            throw table.error("copies", "expected a number from 1 to " + ArchiveSettings.MAX_STORES);
        }
        if (named > 0 && copies > named) {
            throw table.error("copies", "the rule names only " + Counted.of(named, "store"));
        }
        return copies;
    }

    private @Nullable Set<Long> stores(RuleTable table) throws BadRulesException {
        Set<Long> ids = new HashSet<>();
        for (String text : table.texts("stores")) {
            Long id = names.store(PastedText.strip(text));
            if (id == null) {
                throw table.error("stores", "'" + text + "' is no store of the volume: see 'scoutfs status'");
            }
            ids.add(id);
        }
        return ids.isEmpty() ? null : Rule.remaining(ids);
    }
}
