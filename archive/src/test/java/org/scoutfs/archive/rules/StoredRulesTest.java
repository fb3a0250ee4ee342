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
import org.scoutfs.cli.value.PastedText;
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
        return rules.of(file, directory, steps.getLast());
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
                        new Rule("scratch", Set.of(), false, Rule.UNSET, Rule.UNSET, Stub.NONE),
                        new Rule("videos", Set.of(-7L), true, 3600, 7 * 86400, new Stub(1 << 20, 0)),
                        new Rule("rule 3", null, false, Rule.UNSET, Rule.UNSET, Stub.NONE));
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
        owner = "bob"                   | line 3: owner: there is no user 'bob'
        stores = ["/mnt/other"]         | line 3: stores: '/mnt/other' is none of the stores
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

    @Test
    void deepNestingIsRefused() {
        assertThatExceptionOfType(BadRulesException.class)
                .isThrownBy(() -> parse("a = " + "[".repeat(20_000) + "]".repeat(20_000)));
    }

    @Test
    void aNameCannotMakeAPatternSlow() {
        assertThat(new NamePattern("*a".repeat(40) + "b").matches("a".repeat(255)))
                .isFalse();
    }

    @Test
    void stubsAreWholeBlocks() {
        assertThat(new Stub(1, 1).released(5 * 4096 + 7)).isEqualTo(new VolumeFile.Range(4096, 5 * 4096));
        assertThat(new Stub(0, 8).released(5 * 4096 + 7)).isEqualTo(new VolumeFile.Range(0, 4 * 4096));
        assertThat(new Stub(8192, 8192).released(100)).isEqualTo(new VolumeFile.Range(8192, 8192));
    }
}
