package org.scoutfs.tape.scsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SenseTest {
    private static Optional<Sense> parse(String hex) {
        return Sense.parse(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @Test
    void bothFormatsSayTheSame() {
        Sense expected = new Sense(Sense.Key.MEDIUM_ERROR, 0x1101, true, true, false, true, -2);
        assertThat(parse("f100a3 fffffffe 0a 00000000 1101 00000000")).contains(expected);
        assertThat(parse("73031101 00000014 8002ffff 000a8000 fffffffffffffffe 040200a0"))
                .contains(expected);
        assertThat(expected).hasToString("deferred medium error, sense 3/11/01");
    }

    @Test
    void ignoresWhatIsNotMarkedValid() {
        assertThat(parse("700040 00000007 00 00000000 1101"))
                .contains(new Sense(Sense.Key.NO_SENSE, 0, false, false, true, false, 0));
    }

    @Test
    void refusesWhatIsCutOffOrUnknown() {
        for (String hex :
                new String[] {"", "700003", "7f000300 00000000", "72000000 00000004 0402", "72000000 00000001 04"}) {
            assertThat(parse(hex)).as(hex).isEmpty();
        }
    }
}
