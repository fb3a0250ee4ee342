package org.scoutfs.archive.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.format.PinLimits;
import org.scoutfs.format.Timespec;

/** Files of rules: what they mean, how they may be saved, and how they are refused. */
class StoredRulesTest {
    private static final StoredRules.Names NAMES =
            new StoredRules.Names(Map.of("alice", 1000L)::get, Map.of("/mnt/my tape", -7L)::get);

    private static final String TEXT = """
        # größe
        [pins]
        size = "1T"
        time = "2w"

        [[rule]]
        name = "scratch"
        path = "/projects/*/tmp/"
        archive = false

        [[rule]]
        name = "videos"
        files = ["*.mov", "clip-?"]
        min_size = "10M"
        stores = "/mnt/my tape"
        settle = "1h"
        release_after = "7d"
        stub = "1M"

        [[rule]]
        owner = ["alice", 7]
        project = 42
        max_size = 4096
        release = false
        """;

    private static Rules parse(String text) throws BadRulesException {
        return StoredRules.decode(StoredRules.encode(text, NAMES, 1));
    }

    private static Rule of(Rules rules, String path, long size, int uid, long project) {
        PathState directory = rules.root();
        List<String> steps = List.of(path.substring(1).split("/"));
        for (String step : steps.subList(0, steps.size() - 1)) {
            directory = directory.below(step);
        }
        FileStat file = new FileStat(0100644, uid, 0, 0, Timespec.ZERO, Timespec.ZERO, 1, size, 9, 0, 0, project);
        return rules.get(rules.firstMatch(file, directory, steps.getLast()));
    }

    @ParameterizedTest
    @CsvSource({
        "/projects/a/tmp/b/big.mov, 99999999, 0, 0, scratch",
        "/projects/a/tmp, 1, 0, 0, scratch",
        "/projects/a/tmp2/f, 1, 0, 0, default",
        "/projects/tmp/f, 1, 0, 0, default",
        "/x/projects/a/tmp/f, 1, 0, 0, default",
        "/a.mov, 10485760, 0, 0, videos",
        "/a.mov, 10485759, 0, 0, default",
        "/a.MOV, 10485760, 0, 0, default",
        "/a.mov/f, 10485760, 0, 0, default",
        "/clip-🎬, 10485760, 0, 0, videos",
        "/clip-12, 10485760, 0, 0, default",
        "/f, 4096, 1000, 42, rule 3",
        "/f, 4096, 7, 42, rule 3",
        "/f, 4097, 1000, 42, default",
        "/f, 4096, 1001, 42, default",
        "/f, 4096, 1000, 41, default"
    })
    void theFirstRuleThatFitsHolds(String path, long size, int uid, long project, String rule) throws Exception {
        assertThat(of(parse(TEXT), path, size, uid, project).name()).isEqualTo(rule);
    }

    static Stream<byte[]> savedFiles() {
        return Stream.of(
                TEXT.getBytes(UTF_8),
                ("\ufeff" + TEXT.replace("\n", "\r\n")).getBytes(UTF_8),
                TEXT.replace('\n', '\r').getBytes(UTF_8),
                ("\ufeff" + TEXT.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE),
                TEXT.getBytes(StandardCharsets.ISO_8859_1),
                TEXT.replace(" = ", "\u00a0=\u202f")
                        .replace("\n", " \u200b\n\u00a0\u00a0")
                        .replace("\"1h\"", "\"1h\u00a0\"")
                        .getBytes(UTF_8));
    }

    @ParameterizedTest
    @MethodSource("savedFiles")
    void howTheFileWasSavedDoesNotMatter(byte[] file) throws Exception {
        String value = StoredRules.encode(PastedText.decode(file), NAMES, 1);
        Rules rules = StoredRules.decode(value);

        assertThat(rules.all())
                .containsExactly(
                        new Rule("scratch", Set.of(), false, 0, false, Rule.UNSET, Rule.UNSET, Stub.NONE),
                        new Rule("videos", Set.of(-7L), true, 0, true, 3600, 7 * 86400, new Stub(1 << 20, 0)),
                        new Rule("rule 3", null, false, 0, false, Rule.UNSET, Rule.UNSET, Stub.NONE));
        assertThat(rules.pins()).isEqualTo(new PinLimits(1L << 40, 14 * 86400)).isEqualTo(PinLimits.parse(value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        pth = "/a"                      | line 3: pth: unknown key; there are name, path
        path = /a                       | line 3: Unexpected
        path = “/a”                     | U+201C
        path = "a"                      | line 3: path: 'a' has to begin with /
        path = "/a/**/b"                | line 3: path: '**' is not possible
        path = "/a "                    | line 3: path: 'a ' begins or ends with a blank
        path = ["/a", "/b"]             | line 3: path: expected one value
        files = "a/b"                   | line 3: files:
        files = "a[b"                   | line 3: files: 'a[b' has a [ without a ]
        files = "[]"                    | has a [ without a ]
        files = "[z-a]"                 | ends before it begins
        files = "[[:digit:]]"           | write ranges such as
        files = "*.{a, b}"              | has a blank after a comma
        files = "f{1..3}"               | has braces without a comma
        files = 'a\\'                    | ends with a backslash
        files = "a\\[b"                  | between single quotes
        files = "{{{{{{{{{{{{{{{{{{"    | braces within each other
        files = "{a,b,c,d,e}{a,b,c,d}{a,b,c,d}{a,b,c,d}" | more than 256 alternatives
        path = "/{a/b,c}"               | line 3: path: '{a' has a { without a } in the same name
        owner = "bob"                   | line 3: owner: there is no user 'bob'
        stores = ["/mnt/other"]         | line 3: stores: '/mnt/other' is no store of the volume
        stores = []                     | line 3: stores: the list is empty
        archive = "no"                  | line 3: archive: expected true or false
        release_after = "3M"            | line 3: release_after:
        stub = "1 parsec"               | line 3: stub:
        stub = -1                       | line 3: stub:
        name = "again"                  | line 3:
        stub = 1;release = false        | line 3: stub: it has no effect beside release = false
        min_size = 2;max_size = 1       | line 4: max_size: it is less than min_size
        [rules]                         | line 3: rules: unknown key
        """)
    void errorsHaveLineAndCause(String lines, String message) {
        assertThatExceptionOfType(BadRulesException.class)
                .isThrownBy(() -> parse("[[rule]]\nname = 'a'\n" + lines.replace(';', '\n') + "\n"))
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        *.[ch]          | a.c b.h          | a.o a.ch a.[ch]
        [a-cx]1         | a1 b1 c1 x1      | d1 -1 A1
        [!x]            | y 🎬             | x yy
        [^0-9]*         | a1               | 1a
        []a-]           | ] a -            | b
        *.{db,sqlite}   | a.db a.sqlite    | a.dbsqlite a.{db,sqlite}
        a{,.{b,[,}]}}   | a a.b a., a.}    | a. ab
        \\[a]\\*\\\\    | [a]*\\           | a*\\ [a]x\\
        [[]a][{]b,c}    | [a]{b,c}         | ab
        """)
    void patternsFitAsInAShell(String pattern, String fitting, String others) throws Exception {
        for (String key : List.of("files = '", "path = '/")) {
            Rules rules = parse("[[rule]]\n" + key + pattern + "'\n");
            assertThat(fitting.split(" ")).allMatch(name -> fits(rules, name));
            assertThat(others.split(" ")).noneMatch(name -> fits(rules, name));
        }
    }

    private static boolean fits(Rules rules, String name) {
        return !of(rules, "/" + name, 1, 0, 0).equals(Rule.DEFAULT);
    }

    @Test
    void patternsThatAreStoredWithTheSimpleSyntaxKeepTheirMeaning() throws Exception {
        String value = """
            pin_bytes=1 pin_seconds=1 id=0000000000000001
            [[rule]]
            files = ['*.[ch]', '{a', 'b\\', 'c, d']
            """;
        Rules rules = StoredRules.decode(value);

        assertThat(List.of("a.[ch]", "{a", "b\\", "c, d")).allMatch(name -> fits(rules, name));
        assertThat(fits(rules, "a.c")).isFalse();
        assertThat(StoredRules.hasOutdatedPatterns(value)).isTrue();
    }

    @Test
    void rulesThatAreStoredAsCommentsAreRead() throws Exception {
        String text = "# it's\r\n[pins]\rsize = '1T'\n\n#\n[[rule]]\nfiles = '*.[ch]'\nstub = 1";
        String value = """
            pin_bytes=1099511627776 pin_seconds=1 id=0000000000000001 patterns=shell
            [[rule]]
            name = "the rules need a later release of the agent"
            release = false
            ## it's\r
            #[pins]\r#size = '1T'
            #
            ##
            #[[rule]]
            #files = '*.[ch]'
            #stub = 1\
            """;

        assertThat(StoredRules.text(value)).isEqualTo(text);
        assertThat(fits(StoredRules.decode(value), "a.c")).isTrue();
        assertThat(fits(StoredRules.decode(value), "a.x")).isFalse();
        assertThat(StoredRules.hasOutdatedPatterns(value)).isFalse();
        String again = StoredRules.encode(text, NAMES, 1);
        assertThat(again).endsWith(" patterns=shell\n" + text);
        assertThat(PinLimits.parse(again).bytes()).isEqualTo(1L << 40);
    }

    @Test
    void deepNestingIsRefused() {
        assertThatExceptionOfType(BadRulesException.class)
                .isThrownBy(() -> parse("a = " + "[".repeat(20_000) + "]".repeat(20_000)));
    }

    @Test
    void aNameCannotMakeAPatternSlow() throws Exception {
        assertThat(PatternParser.parse("*a".repeat(40) + "b", PatternParser.Syntax.SHELL)
                        .matches("a".repeat(255)))
                .isFalse();
    }

    @Test
    void stubsAreWholeBlocks() {
        assertThat(new Stub(1, 1).released(5 * 4096 + 7)).isEqualTo(new VolumeFile.Range(4096, 5 * 4096));
        assertThat(new Stub(0, 8).released(5 * 4096 + 7)).isEqualTo(new VolumeFile.Range(0, 4 * 4096));
        assertThat(new Stub(8192, 8192).released(100)).isEqualTo(new VolumeFile.Range(8192, 8192));
    }
}
