package org.scoutfs.app.mounted;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import org.junit.jupiter.api.Test;
import org.scoutfs.common.ioctl.StatMore;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.vfs.ArchiveFiles.AttrX;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;

/** Lines of spec/interfaces/command-output.md, byte for byte. */
class FileRowsTest {
    private static final AttrX ATTRIBUTES = new AttrX(
            0x3ff, 0, 2, 2, 1, 1, 0, new Timespec(1795356487, 788000000), new Timespec(1795356487, 5), 6, false, 0);

    @Test
    void allAttributesHaveTheirNames() throws FsException {
        assertThat(AttributeCommands.GetAttrX.row(ATTRIBUTES, EnumSet.allOf(AttributeCommands.Attribute.class))
                        .text())
                .isEqualTo("""
                    meta_seq: 2
                    data_seq: 2
                    data_version: 1
                    online_blocks: 1
                    offline_blocks: 0
                    ctime: 1795356487.788000000
                    crtime: 1795356487.5
                    size: 6
                    retention: 0
                    project_id: 0
                    """);
    }

    @Test
    void oneAttributeIsBare() throws FsException {
        assertThat(AttributeCommands.GetAttrX.row(ATTRIBUTES, EnumSet.of(AttributeCommands.Attribute.DATA_VERSION))
                        .text())
                .isEqualTo("1\n");
    }

    @Test
    void twoAttributesHaveTheirNames() throws FsException {
        assertThat(AttributeCommands.GetAttrX.row(
                                ATTRIBUTES,
                                EnumSet.of(AttributeCommands.Attribute.SIZE, AttributeCommands.Attribute.CRTIME))
                        .text())
                .isEqualTo("crtime: 1795356487.5\nsize: 6\n");
    }

    @Test
    void hiddenNamesShowOnlyWhatPrints() {
        byte[] name = "scoutfs.hide.a%\nb\u00e9".getBytes(UTF_8);

        assertThat(AttributeCommands.HiddenXattrs.row(name).text()).isEqualTo("scoutfs.hide.a%?b??\n");
    }

    @Test
    void statPadsNanoseconds() throws FsException {
        StatMore stat = new StatMore(2, 2, 256, 256, 0, new Timespec(1795356487, 5));

        assertThat(AttributeCommands.Stat.row(stat).only("crtime").text()).isEqualTo("1795356487.000000005\n");
    }

    @Test
    void extentsShowPlacesAndFlags() {
        var offline = new MappedExtent(0, 0, 16384, true, false, false);
        var unwritten = new MappedExtent(4096, 66 * 4096, 15 * 4096, false, true, true);
        var both = new ContentsCommands.GetFiemap.Form(true, true, 4096);

        assertThat(both.row(0, offline).text()).isEqualTo("0: offset: 0 0 length: 4 flags: O..\n");
        assertThat(both.row(1, unwritten).text()).isEqualTo("1: offset: 1 66 length: 15 flags: .UL\n");

        var big = new MappedExtent(0, 65 * 4096, 1 << 20, false, false, true);
        assertThat(new ContentsCommands.GetFiemap.Form(false, true, 4096)
                        .row(0, big)
                        .text())
                .isEqualTo("0: offset: 65 length: 256 flags: ..L\n");
        assertThat(new ContentsCommands.GetFiemap.Form(true, false, 1)
                        .row(0, big)
                        .text())
                .isEqualTo("0: offset: 0 length: 1048576 flags: ..L\n");
    }
}
