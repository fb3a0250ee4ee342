package org.scoutfs.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexMarkTest {
    @Test
    void aNameGivesItsMarkBack() {
        for (IndexMark.Kind kind : IndexMark.Kind.values()) {
            IndexMark mark = new IndexMark(kind, IndexMark.MAX_NUMBER, 7);
            assertThat(IndexMark.parse(mark.name())).isEqualTo(mark);
        }
        for (long minor : new long[] {0, -1}) {
            IndexMark mark = IndexMark.of(IndexMark.Kind.PIN, minor);
            assertThat(IndexMark.parse(mark.name())).isEqualTo(mark);
        }
        assertThat(new IndexMark(IndexMark.Kind.PIN, 1, 2).name())
                .isEqualTo("scoutfs.hide.indx.mark.pin.242.4294967298");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pin.242.",
                "pin.242.+1",
                "pin.242.01",
                "pin.242.1x",
                "pin.242.100000000000000000000",
                "pin.240.1",
                "pin.242.18446744073709551616"
            })
    void otherNamesAreNoMarks(String rest) {
        assertThat(IndexMark.parse(Marks.INDEX + rest)).isNull();
    }
}
