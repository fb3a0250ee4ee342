package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;

class ArchiveRecordTest {
    private static final String OBJECT = "7.3." + "ab".repeat(32);
    private static final String TEXT = "v=1 store=00000000000000ff object=" + OBJECT
            + " size=100 mtime=5.000000042 archived=9 in=packs/1/2-3@64+100 sha256=cd earlier=ef";

    @ParameterizedTest
    @CsvSource({"000000042, 42", "000000000, 0", "999999999, 999999999", "2000000000, 2000000000", "-00000005, -5"})
    void aRecordIsWrittenAsItWasRead(String digits, int nanos) {
        String text = TEXT.replace("000000042", digits);

        ArchiveRecord record = Objects.requireNonNull(ArchiveRecord.parse(text));

        assertThat(record.mtime()).isEqualTo(new Timespec(5, nanos));
        assertThat(record.text()).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "size=100, size=9223372036854775807",
        "mtime=5, mtime=-5",
        "=7.3., =18446744073709551615.0.",
        "=ef, =é😀",
        "=cd, =😀😀\ud800c"
    })
    void extremeValuesAreKept(String usual, String extreme) {
        String text = TEXT.replace(usual, extreme);
        assertThat(Objects.requireNonNull(ArchiveRecord.parse(text)).text()).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "size=100, size=9223372036854775808",
        "size=100, size=",
        "size=100, size=1x",
        "5.000000042, 5",
        "000000042, 4294967296",
        "=7.3., =07.3.",
        "=7.3., =7..",
        "=7.3., =7.3.1.",
        "=7.3., =18446744073709551616.3.",
        ".ab, .aš"
    })
    void aTextWithAMalformedValueIsNoRecord(String right, String wrong) {
        assertThat(ArchiveRecord.parse(TEXT.replace(right, wrong))).isNull();
    }

    @Test
    void unknownWordsAreSkippedAndTheLastOfTwoCounts() {
        assertThat(ArchiveRecord.parse(
                        "size=1 " + TEXT + " \0size=2 archivedx=1 oversize=2 origin=x=size=3 rev=2 bare"))
                .isNotNull()
                .isEqualTo(ArchiveRecord.parse(TEXT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"v=1", "object=", "size=", "mtime=", "archived="})
    void aTextWithoutANecessaryWordIsNoRecord(String word) {
        assertThat(ArchiveRecord.parse(TEXT.replace(word, "x" + word))).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 1",
        ".interim, 1",
        ".00000000000000fF, 1",
        ".00000000000000ff.interim, 1",
        ".00000000000000fg, 0",
        ".0ff, 0",
        "_00000000000000ff, 0"
    })
    void onlySomeAttributesAreRecords(String suffix, int records) {
        CatalogInode.Xattr attribute =
                new CatalogInode.Xattr(NameText.encode(ArchiveStore.RECORD + suffix), NameText.encode(TEXT));

        assertThat(ArchiveRecord.all(7, CatalogInode.of(new InodeItem()).withXattrs(List.of(attribute))))
                .hasSize(records);
    }
}
