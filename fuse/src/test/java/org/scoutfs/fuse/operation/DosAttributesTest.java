package org.scoutfs.fuse.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bit OFFLINE in each form of Samba's attribute. */
class DosAttributesTest {
    @ParameterizedTest
    @CsvSource({
        // Text alone.
        "3078323000, 30783130323000",
        // Versions 1, 3 and 5.
        "3078323000000100010000002000000000000000, 3078323000000100010000002010000000000000",
        "3078323000000300030000001100000020000000ff, 3078323000000300030000001100000020100000ff",
        "00000500050000001100000022000000ff, 00000500050000001100000022100000ff"
    })
    void itIsSetAndClearedAndNothingElseChanges(String online, String offline) {
        HexFormat hex = HexFormat.of();
        assertThat(DosAttributes.with(hex.parseHex(online), true)).isEqualTo(hex.parseHex(offline));
        assertThat(DosAttributes.with(hex.parseHex(offline), false)).isEqualTo(hex.parseHex(online));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00", "6869", "000005", "000005000500000011000000", "00000900090000001100000020000000"})
    void anUnknownFormStays(String value) {
        byte[] bytes = HexFormat.of().parseHex(value);
        assertThat(DosAttributes.with(bytes.clone(), true)).isEqualTo(bytes);
    }
}
