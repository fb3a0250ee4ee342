package org.scoutfs.app.mounted;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries.InoPath;
import org.scoutfs.vfs.ArchiveQueries.ReferringEntry;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import picocli.CommandLine.TypeConversionException;

/** Lines of spec/interfaces/command-output.md, byte for byte, and positions as text. */
class RowsTest {
    @Test
    void linesAreThoseOfTheReference() {
        assertThat(InodeCommands.WalkInodes.row(2, new SeqEntry(2, 11264)).text())
                .isEqualTo("2                    2                    0          11264               \n");
        assertThat(InodeCommands.ReferringEntries.row(
                                new ReferringEntry(1024, 3, 11264, 8, "hard".getBytes(UTF_8), true))
                        .text())
                .isEqualTo("dir 1024 pos 3 type 8 name hard\n");
        assertThat(InodeCommands.InoPaths.row(new InoPath(1024, 2, "d/f".getBytes(UTF_8)))
                        .text())
                .isEqualTo("d/f\n");
        assertThat(InodeCommands.ReadXattrTotals.row(new XattrTotal(1, 2, 3, 10, 1))
                        .text())
                .isEqualTo("1.2.3 = 10, 1\n");
        assertThat(InodeCommands.ReadXattrTotals.row(new XattrTotal(-1, 2, 3, -10, -1))
                        .text())
                .isEqualTo("18446744073709551615.2.3 = -10, -1\n");
        assertThat(InodeCommands.ReadXattrIndex.row(new XattrIndexEntry(5, 77, 11264))
                        .text())
                .isEqualTo("5.77 = 11264\n");
        assertThat(new NamedValues("%s\n").unsigned("ino", -1).text()).isEqualTo("18446744073709551615\n");
    }

    @Test
    void waitsShowTheirOperations() {
        assertThat(DataWaitCommands.Waits.row(new Waiting(11325, 0, 3)).text())
                .isEqualTo("ino 11325 iblock 0 ops read,write\n");
        assertThat(DataWaitCommands.Waits.row(new Waiting(1, 2, 4)).text())
                .isEqualTo("ino 1 iblock 2 ops change_size\n");
    }

    @Test
    void pathsKeepTheirBytes() {
        byte[] name = {'d', '/', (byte) 0xff, (byte) 0xc3, (byte) 0xa9, (byte) 0xc3};

        String text = InodeCommands.InoPaths.row(new InoPath(1, 2, name)).text();

        assertThat(NameText.encode(text)).containsExactly('d', '/', 0xff, 0xc3, 0xa9, 0xc3, '\n');
    }

    @Test
    void positionOfAWalkMayLackItsEnd() {
        assertThat(InodeCommands.IndexPosition.parseSeq("first", "7")).isEqualTo(new SeqEntry(7, 0));
        assertThat(InodeCommands.IndexPosition.parseSeq("first", "0x10.0.010")).isEqualTo(new SeqEntry(16, 8));
        assertThat(InodeCommands.IndexPosition.parseSeq("last", "-1")).isEqualTo(new SeqEntry(-1, -1));
        assertThatThrownBy(() -> InodeCommands.IndexPosition.parseSeq("first", "1.x.3"))
                .isInstanceOf(TypeConversionException.class)
                .hasMessage("bad index pos at 'x.3'\ninvalid first position '1.x.3', try '1.2.3' or '-1'");
        assertThatThrownBy(() -> InodeCommands.IndexPosition.parseSeq("last", "1.2.3.4"))
                .hasMessage("bad index pos at '4'\ninvalid last position '1.2.3.4', try '1.2.3' or '-1'");
    }

    @Test
    void positionOfAnXattrIndexIsWhole() {
        assertThat(InodeCommands.IndexPosition.parseXattr("255.-1.3")).isEqualTo(new XattrIndexEntry(255, -1, 3));
        assertThatThrownBy(() -> InodeCommands.IndexPosition.parseXattr("5.0"))
                .hasMessageStartingWith("bad index position entry argument '5.0', ");
        assertThatThrownBy(() -> InodeCommands.IndexPosition.parseXattr("300.0.0"))
                .hasMessage("initial major index position '300' must be between 0 and 255, inclusive.");
    }
}
