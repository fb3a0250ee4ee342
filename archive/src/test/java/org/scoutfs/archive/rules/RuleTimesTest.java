package org.scoutfs.archive.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuleTimesTest {
    private static final StoredRules.Names NONE = new StoredRules.Names(_ -> null, _ -> null);

    @ParameterizedTest
    @ValueSource(strings = {"6m", "360"})
    void aTimeThatCanBeMisreadIsRefusedUnlessItIsStored(String time) throws Exception {
        String text = "[pins]\ntime = '6min'\n";
        assertThatThrownBy(() -> StoredRules.encode(text.replace("6min", time), NONE, 1))
                .hasMessageContainingAll("line 2", "expected");
        assertThatThrownBy(() -> StoredRules.encode("[[rule]]\nrelease_after = '" + time + "'", NONE, 1))
                .hasMessageContainingAll("line 2", "expected");
        String stored = StoredRules.encode(text, NONE, 1).replace("6min", time);
        assertThat(StoredRules.decode(stored).pins().seconds()).isEqualTo(360);
    }
}
