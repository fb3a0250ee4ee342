package org.scoutfs.tape.cartridge;

import java.util.List;
import org.scoutfs.host.WallTime;

/**
 * A tar file on a cartridge (any tape file after the label), as its header and index describe it. The members include
 * void ones.
 */
public record TarFile(TarLocation location, String writer, WallTime written, List<Member> members) {
    public TarFile {
        members = List.copyOf(members);
    }

    /** Returns the text that the caller stores: a line with position and length, followed by the index. */
    public String text(Label label) {
        Header header = new Header(location.labelling(), location.fileNumber(), location.id(), writer, written);
        return "scoutfs-place position=" + location.position() + " blocks=" + location.blocks() + "\n"
                + new Index(header, members, 0).text(label);
    }

    /**
     * Parses the result of {@link #text}.
     *
     * @throws IllegalArgumentException if the text is damaged, or belongs to another tar file
     */
    public static TarFile parse(String text, long labelling, int fileNumber) {
        int end = text.indexOf('\n') + 1;
        Line first = new Line(text.substring(0, end).strip());
        Index index = Index.parse(text.substring(end), labelling, fileNumber);
        Header header = index.header();
        TarLocation location = new TarLocation(
                labelling, fileNumber, header.id(), Long.parseLong(first.bytes("position")), first.number("blocks"));
        return new TarFile(location, header.writer(), header.written(), index.members());
    }
}
