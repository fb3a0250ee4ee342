package org.scoutfs.app.mounted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.QuotaRule.Name;

/** Rules as text, spec/interfaces/commands.md#quota-rules-as-text. */
class RuleTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "200 1,G,S 0,L,- 0,L,- D 18446744073709551615 -",
                "  7 13,L,- 15,P,S 0,U,- D 1000 C",
                "  1 15,L,- 0,L,- 0,L,- I 33 -"
            })
    void comesBackAsItWas(String text) throws FsException {
        assertThat(RuleText.format(RuleText.parse(text))).isEqualTo(text);
    }

    @Test
    void hasAllFields() throws FsException {
        assertThat(RuleText.parse("7 13,L,- 15,P,S 0,U,- D 1000 C"))
                .isEqualTo(new QuotaRule(
                        7, List.of(new Name(13, 0, 0), new Name(15, 1, 1), new Name(0, 2, 0)), 1, 1000, 1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1 15,L,- 0,L,- 0,L,- I 33       | invalid rule, missing fields: @
        1 15,L 0,L,- 0,L,- I 33 -       | invalid rule, missing fields: @
        1 15,X,- 0,L,- 0,L,- I 33 -     | invalid name source 'X' in name #1 in rule:~@
        1 15,L,- 0,L,- 0,L,x I 33 -     | invalid name flag 'x' in name #3 in rule:~@
        1 15,L,- 0,L,- 0,L,- Z 33 -     | invalid op 'Z' in rule:~@
        1 15,L,- 0,L,- 0,L,- I 33 X     | invalid flag 'X' in rule:~@
        1 15,L,- 0,L,- 0,L,- I x -      | invalid limit 'x' in rule:~@
        256 15,L,- 0,L,- 0,L,- I 33 -   | invalid priority '256', must be between 0 and 255, in rule:~@
        """)
    void mistakesAreNamed(String text, String message) {
        assertThatThrownBy(() -> RuleText.parse(text))
                .hasMessage(message.replace('~', '\t').replace("@", text))
                .satisfies(e -> assertThat(Advice.of(e)).isNotEmpty());
    }

    private static final String RULE = "  7 13,L,- 15,P,S 0,U,- D 1000 C";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7 13,L,- 15,P,S 0,U,- D 1000 C\r",
                "\ufeff7\u00a013,L,- 15,P,S\t0,U,- D  1000 C\u00a0",
                "7 13,l,- 15,p,s 0,u,- d 1000 c",
                "7 13, L, - 15,P,S 0 ,U,\u2013 D 1000 C",
                "007 013,L,- 0xf,P,S 0,U,- D 0x3E8 C"
            })
    void meansTheSameHoweverItWasTyped(String text) throws FsException {
        assertThat(RuleText.format(RuleText.parse(text))).isEqualTo(RULE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\n\n \n", "\r\n\u00a0\r\n"})
    void restoreTakesOneRuleALine(String end) throws FsException {
        String text = "\ufeff" + RULE + end + "200 1,G,S 0,L,- 0,L,- D 5 -" + end;
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(RuleText.parseAll(PastedText.decode(text.getBytes(charset))))
                    .extracting(QuotaRule::prio)
                    .containsExactly(7, 200);
        }
    }

    @Test
    void restoreNamesTheLine() {
        assertThatThrownBy(() -> RuleText.parseAll(RULE + "\n\n" + RULE + " x\n"))
                .hasMessageStartingWith("invalid rule, too many fields: ")
                .hasMessageEndingWith("(line 3)");
    }
}
