package org.scoutfs.archive.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which new rules are refused or warned of, on a volume that is mounted at /mnt/v. */
class RulesCheckTest {
    @TempDir
    private Path root;

    private List<String> check(String text) throws BadRulesException {
        String lines = text.replace("+", "[[rule]]\n").replace(';', '\n');
        Rules rules = StoredRules.decode(StoredRules.encode(lines, new StoredRules.Names(_ -> null, _ -> null), 1));
        return new RulesCheck(root, List.of(Path.of("/mnt/v"))).check(rules);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        +name = 'a';path = '/mnt/v/db'              | line 3: path: it begins with the mount point
        +path = '/mnt/v/*/tmp'                      | leave out '/mnt/v'
        +path = '/mnt/v'                            | leave out '/mnt/v'
        +name = 'a';files = '*.idx, *.bai'          | line 3: files: '*.idx, *.bai' is taken for one name
        +files = '*.idx,*.bai'                      | is taken for one name
        +files = '*.idx *.bai'                      | is taken for one name
        +name = 'all';+files = 'a'                  | line 3: 'rule 2' can never apply, because 'all' in line 1
        +path = '/*';+path = '/a/b';owner = 7       | can never apply
        +files = ['*.[ch]', 'x?'];+files = '{a*.c,x[1-3]}' | can never apply
        +min_size = 1;owner = [1, 2];+min_size = 2;owner = 2 | can never apply
        """)
    void aRuleThatCannotFitIsRefused(String text, String message) {
        assertThatThrownBy(() -> check(text))
                .isInstanceOf(BadRulesException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        +files = ['Screenshot *.png', '*,v', '{*.a,*.b}', 'a,? b']
        +files = 'a?';+files = 'a*';+
        +files = '[ab]';+files = '{a,c}'
        +path = '/*/b';+path = '/*'
        +owner = 1;+owner = [1, 2];+project = 1;+max_size = 5;+min_size = 5;+
        """)
    void aRuleThatCanFitIsAccepted(String text) throws Exception {
        assertThat(check(text)).isEmpty();
    }

    @Test
    void aPathThatLeadsNowhereGetsAWarning() throws Exception {
        Files.createDirectories(root.resolve("mnt/v/db"));
        Files.createSymbolicLink(root.resolve("link"), Path.of("mnt"));

        assertThat(check("+path = '/mnt/v/db';+path = '/mnt/vv/*';+path = '/link/v'"))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("line 4: path: the volume has no '/mnt/vv'"),
                        second -> assertThat(second).startsWith("line 6: path: '/link' is a symbolic link"));
    }
}
