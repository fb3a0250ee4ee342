package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.cartridge.Label;

/** The states of a cartridge survive in its stored record. */
class CartridgeRecordTest {
    private static final CartridgeRecord EMPTY =
            CartridgeRecord.of(new Label("store", "A0", 1, 4096, new WallTime(1, 0)));

    @Test
    void eachCombinationIsKept() {
        List<State> states = List.of(State.FULL, State.SUSPECT, State.DISABLED, State.UNSEEN, State.LOST);
        for (int bits = 0; bits < 1 << states.size(); bits++) {
            CartridgeRecord record = EMPTY;
            for (int i = 0; i < states.size(); i++) {
                record = record.with(states.get(i), (bits & (1 << i)) != 0);
            }
            assertThat(CartridgeRecord.decodeAll(CartridgeRecord.encodeAll(List.of(record))))
                    .containsExactly(record);
            assertThat(record.unseen().states())
                    .isEqualTo(record.with(State.UNSEEN).states());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "open,3,2,open",
        "full,3,2,full",
        "suspect,3,0,suspect",
        "disabled,3,0,disabled",
        "disabled,3,1,disabled suspect",
        "unseen,0,0,unseen",
        "unseen,0,1,unseen suspect",
        "lost,3,0,lost",
        "lost,0,0,lost unseen",
        "suspect,0,0,unseen suspect"
    })
    void aRecordWithASingleStateGetsTheStatesThatItMayHide(String state, int lastFile, int errors, String expected) {
        Fields fields = new Fields();
        new String(EMPTY.encode(), UTF_8)
                .lines()
                .map(line -> line.split(" ", 2))
                .filter(words -> !words[0].matches("error_count|crc32c"))
                .forEach(words -> fields.with(words[0], words[1]));
        fields.with("state", state)
                .with("last_file", lastFile)
                .with("errors", errors)
                .with("written", 5);

        assertThat(String.join(" ", CartridgeRecord.decode(fields.encode()).words()))
                .isEqualTo(expected);
    }
}
