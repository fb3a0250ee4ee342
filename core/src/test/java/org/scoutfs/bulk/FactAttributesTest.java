package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.IndexMark.Kind;
import org.scoutfs.format.Marks;

class FactAttributesTest {
    @Test
    void itIsAnImmutableMap() {
        Map<String, String> plain = Map.of("a", "1", "b", "");
        FactAttributes attributes = FactAttributes.of(plain);

        assertThat(attributes.with("a", "2").with("c", "3")).isEqualTo(Map.of("a", "2", "b", "", "c", "3"));
        assertThat(attributes).isEqualTo(plain).hasSameHashCodeAs(plain);
        assertThat(attributes.get("1")).isNull();
        assertThatThrownBy(() -> attributes.put("c", "3")).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void theMarksOfEachIndexComeInItsOrder() {
        IndexMark early = new IndexMark(Kind.PIN, 5, 1);
        IndexMark late = new IndexMark(Kind.PIN, IndexMark.MAX_NUMBER, 0);
        IndexMark request = new IndexMark(Kind.STAGE, 7, 7);
        Map<String, String> plain = new LinkedHashMap<>();
        for (String name :
                new String[] {late.name(), request.name(), Marks.INDEX, Marks.INDEX + "pin.1", early.name()}) {
            plain.put(name, "");
        }
        FactAttributes attributes = FactAttributes.of(plain);

        assertThat(attributes.marks(Kind.PIN)).containsExactly(early, late);
        assertThat(attributes.marks(Kind.STAGE)).containsExactly(request);
        assertThat(attributes.marks(Kind.ONLINE)).isEmpty();
    }

    @Test
    void anImpossibleCountTakesNoMemory() {
        assertThatThrownBy(() -> FactAttributes.read(ByteBuffer.allocate(100), 1 << 29))
                .isInstanceOf(BufferUnderflowException.class);
    }
}
