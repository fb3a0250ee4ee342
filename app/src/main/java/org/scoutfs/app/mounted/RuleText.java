package org.scoutfs.app.mounted;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.QuotaRule.Name;

/**
 * Quota rules as text (spec/interfaces/commands.md#quota-rules-as-text).
 *
 * <pre>PRIO V1,S1,F1 V2,S2,F2 V3,S3,F3 OP LIMIT FLAG</pre>
 *
 * Values and limits are shown in decimal. S is L literal, P project, U uid, G gid; F is S select or -; OP is I creation
 * of inodes or D data; FLAG is C count or -.
 */
final class RuleText {
    private static final String SOURCES = "LPUG";
    /** The same for {@code --json}. */
    private static final List<String> SOURCE_WORDS = List.of("literal", "project", "uid", "gid");

    private static final String NAME_FLAGS = "-S";
    private static final String OPS = "ID";
    private static final String FLAGS = "-C";
    private static final int FIELDS = 7;
    private static final int PRIO_MAX = 255;
    private static final Pattern BLANK_AFTER_COMMA = Pattern.compile(" *, *");
    private static final String EXPECTED =
            "PRIO V1,S1,F1 V2,S2,F2 V3,S3,F3 OP LIMIT FLAG, such as 7 13,L,- 15,P,S 0,U,- I 1000 C";

    private RuleText() {}

    static String format(QuotaRule rule) {
        StringBuilder text = new StringBuilder("%3s".formatted(rule.prio()));
        for (Name name : rule.names()) {
            text.append(" %s,%c,%c"
                    .formatted(
                            Long.toUnsignedString(name.value()),
                            letter(SOURCES, name.source()),
                            letter(NAME_FLAGS, name.flags())));
        }
        String limit = Long.toUnsignedString(rule.limit());
        return text + " %c %s %c".formatted(letter(OPS, rule.op()), limit, letter(FLAGS, rule.flags()));
    }

    /** A rule on a line. */
    static Row row(QuotaRule rule) {
        return NamedValues.shownAs(format(rule) + "\n")
                .unsigned("priority", rule.prio())
                .rows("names", rule.names().stream().map(RuleText::row).toList())
                .text("op", rule.op() == QuotaRule.OP_INODE ? "inode" : "data")
                .unsigned("limit", rule.limit())
                .flag("count", (rule.flags() & QuotaRule.FLAG_COUNT) != 0);
    }

    private static Row row(Name name) {
        int source = name.source();
        return new NamedValues("")
                .unsigned("value", name.value())
                .text("source", source < SOURCE_WORDS.size() ? SOURCE_WORDS.get(source) : Integer.toString(source))
                .flag("select", (name.flags() & QuotaRule.NAME_FLAG_SELECT) != 0);
    }

    private static char letter(String letters, int code) {
        return code < letters.length() ? letters.charAt(code) : '?';
    }

    /** @throws FsException EINVAL with a message that shows the rule */
    static QuotaRule parse(String text) throws FsException {
        // nothing but ASCII means anything here
        String plain = BLANK_AFTER_COMMA
                .matcher(PastedText.withPlainBlanks(text).strip())
                .replaceAll(",")
                .replace('\u2013', '-')
                .replace('\u2212', '-');
        String[] fields = plain.split(" +");
        if (fields.length != FIELDS) {
            throw invalid(
                    "invalid rule, " + (fields.length < FIELDS ? "missing" : "too many") + " fields: " + text,
                    EXPECTED);
        }
        long prio = number(fields[0], "priority", text);
        if (Long.compareUnsigned(prio, PRIO_MAX) > 0) {
            throw invalid(
                    "invalid priority '" + fields[0] + "', must be between 0 and 255, in rule:\t" + text, EXPECTED);
        }
        List<Name> names = new ArrayList<>();
        for (int i = 0; i < QuotaRule.NAMES; i++) {
            names.add(name(fields[1 + i], i + 1, text));
        }
        return new QuotaRule(
                (int) prio,
                names,
                code(OPS, fields[4], "op", "", text),
                number(fields[5], "limit", text),
                code(FLAGS, fields[6], "flag", "", text));
    }

    /** One a line; empty lines do not count. */
    static List<QuotaRule> parseAll(String text) throws FsException {
        List<QuotaRule> rules = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (!PastedText.strip(line).isEmpty()) {
                try {
                    rules.add(parse(line));
                } catch (FsException e) {
                    throw new FsException(e.errno(), e.getMessage() + " (line " + number + ")", e);
                }
            }
        }
        return rules;
    }

    private static Name name(String field, int number, String text) throws FsException {
        String[] parts = field.split(",", -1);
        if (parts.length != 3) {
            throw invalid("invalid rule, missing fields: " + text, EXPECTED);
        }
        String where = " in name #" + number;
        return new Name(
                number(parts[0], "value", text),
                code(SOURCES, parts[1], "name source", where, text),
                code(NAME_FLAGS, parts[2], "name flag", where, text));
    }

    private static int code(String letters, String field, String what, String where, String text) throws FsException {
        int code = field.length() == 1 ? letters.indexOf(Character.toUpperCase(field.charAt(0))) : -1;
        if (code < 0) {
            throw invalid(
                    "invalid " + what + " '" + field + "'" + where + " in rule:\t" + text,
                    "one of " + String.join(" ", letters.split("")));
        }
        return code;
    }

    /** Decimal, also with zeros in front, as the reference reads it; hexadecimal after 0x. */
    private static long number(String field, String what, String text) throws FsException {
        boolean hexadecimal = field.regionMatches(true, 0, "0x", 0, 2);
        try {
            return Long.parseUnsignedLong(hexadecimal ? field.substring(2) : field, hexadecimal ? 16 : 10);
        } catch (NumberFormatException e) {
            throw invalid("invalid " + what + " '" + field + "' in rule:\t" + text, "a whole number");
        }
    }

    private static FsException invalid(String message, String expected) {
        return new FsException(Errno.EINVAL, message, new BadValue(message, expected));
    }
}
