package org.scoutfs.tape.cartridge;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.WallTime;

/** The first member of a tar file, which identifies it. The same line is also the first line of the index. */
record Header(long labelling, int fileNumber, long id, String writer, WallTime written) {
    /** The maximum length of a writer's name. Even when escaped, such a name fits into the smallest block. */
    static final int MAX_WRITER_CHARS = 200;

    private static final String WORD = "scoutfs-archive";

    String nameOf(String ownMember) {
        return MemberNames.ofOwn(labelling, fileNumber, ownMember);
    }

    String line(Label label) {
        return WORD + " version=" + Label.VERSION + " store=" + Line.ofText(label.store()) + " barcode="
                + Line.ofText(label.barcode()) + " labelling=" + Line.ofId(labelling) + " file=" + fileNumber + " id="
                + Line.ofId(id) + " writer=" + Line.ofText(writer) + " written=" + Line.ofTime(written) + "\n";
    }

    byte[] member(Label label) {
        return Tar.textMember(nameOf("header"), line(label), written);
    }

    /**
     * Parses the header in a block. Returns null unless the block is the first one of the given tape file and
     * labelling.
     */
    static @Nullable Header parse(MemorySegment block, long labelling, int fileNumber) {
        String text = Tar.firstText(block, MemberNames.ofOwn(labelling, fileNumber, "header"));
        try {
            return text == null ? null : parse(new Line(text.strip()), labelling, fileNumber);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    static Header parse(Line line, long labelling, int fileNumber) {
        if (!line.is(WORD) || line.id("labelling") != labelling || line.number("file") != fileNumber) {
            throw new IllegalArgumentException("not the header of tape file " + fileNumber);
        }
        return new Header(labelling, fileNumber, line.id("id"), line.text("writer"), line.time("written"));
    }
}
