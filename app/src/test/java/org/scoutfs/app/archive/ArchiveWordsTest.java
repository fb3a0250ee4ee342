package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.format.Timespec;

/** Words that attributes give. */
class ArchiveWordsTest {
    private static final ObjectName OBJECT = new ObjectName(-2L, 3, "ab".repeat(32));

    @Test
    void recordsReadBack() {
        ArchiveRecord record = new ArchiveRecord(-1L, new CopyLocation(OBJECT, null), 5, new Timespec(-7, 8), 9);
        assertThat(ArchiveRecord.parse(record.text())).isEqualTo(record);
        assertThat(ArchiveRecord.parse(record.text() + " later=words of another version"))
                .isEqualTo(record);
        assertThat(record.text())
                .isEqualTo("v=1 store=ffffffffffffffff object=18446744073709551614.3." + "ab".repeat(32)
                        + " size=5 mtime=-7.000000008 archived=9");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "v=2 store=1 object=1.2.D size=1 mtime=1.1 archived=1",
                "v=1 store=x object=1.2.D size=1 mtime=1.1 archived=1",
                "v=1 store=1 object=../1.2.D size=1 mtime=1.1 archived=1",
                "v=1 store=1 object=1.2.D size=1 mtime=1 archived=1",
                "v=1 store=1 object=1.2.D size= mtime=1.1 archived=1",
                "v=1 store=1 object=1.2.D size=1 mtime=1.1"
            })
    void otherTextsAreNoRecords(String text) {
        assertThat(ArchiveRecord.parse(text.replace("D", "ab".repeat(32)))).isNull();
    }

    @Test
    void noTextIsNoRecord() {
        assertThat(ArchiveRecord.parse(null)).isNull();
    }
}
