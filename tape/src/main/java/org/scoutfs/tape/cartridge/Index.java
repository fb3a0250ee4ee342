package org.scoutfs.tape.cartridge;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The last two members of a tar file: the index for the store, and the checksums for {@code sha256sum}.
 *
 * @param crc32c the checksum of all bytes of the tar file before the index
 */
record Index(Header header, List<Member> members, long crc32c) {
    static final String NAME = "index";

    /** A tar file is ended when the estimated size of its index reaches this value. */
    static final int FULL_BYTES = 8 << 20;

    /** The maximum size of an index: a full index plus the largest possible member. */
    static final int MAX_BYTES = 32 << 20;

    private static final String NO_SUM_MATCHES = "0".repeat(64);

    /** Estimates the bytes that a member adds to the index. */
    static long bytesFor(Piece piece) {
        return 450
                + 3L * piece.file().path().latin1().length()
                + 100L * piece.parts().size();
    }

    String text(Label label) {
        StringBuilder text = new StringBuilder(header.line(label));
        members.forEach(member -> append(text, member));
        text.append("before_index crc32c=").append(Line.ofId(crc32c)).append('\n');
        return text + endLine(text.toString());
    }

    private static String endLine(String before) {
        return "end sha256=" + Sha256.of(before) + "\n";
    }

    private static void append(StringBuilder text, Member member) {
        SourceFile file = member.file();
        text.append(file.kind() == SourceFile.Kind.USER ? "file" : "catalog");
        text.append(" path=").append(file.path());
        text.append(" inode=").append(Long.toUnsignedString(file.inode()));
        text.append(" data_version=").append(Long.toUnsignedString(file.dataVersion()));
        text.append(" size=").append(file.sizeBytes());
        text.append(" uid=").append(Integer.toUnsignedString(file.uid()));
        text.append(" gid=").append(Integer.toUnsignedString(file.gid()));
        text.append(" mode=").append(Integer.toOctalString(file.mode()));
        text.append(" mtime=").append(Line.ofTime(file.mtime()));
        text.append(" atime=").append(Line.ofTime(file.atime()));
        text.append(" piece=").append(member.piece());
        text.append(" from=").append(member.from()).append(" to=").append(member.to());
        text.append(" offset=").append(member.offset());
        text.append(" part_bytes=").append(member.partBytes());
        text.append(" parts=").append(member.parts().size());
        if (member.sha256() != null) {
            text.append(" sha256=").append(member.sha256());
        }
        if (member.origin() != null) {
            text.append(" origin=").append(Line.ofText(member.origin().toString()));
        }
        if (member.voidReason() != null) {
            text.append(" void=").append(Line.ofText(member.voidReason()));
        }
        text.append('\n');
        for (Member.Part part : member.parts()) {
            text.append("part number=").append(part.number());
            text.append(" sha256=").append(part.sha256()).append('\n');
        }
    }

    /**
     * Parses the text of an index.
     *
     * @throws IllegalArgumentException if the text is damaged, or is the index of another tape file
     */
    static Index parse(String text, long labelling, int fileNumber) {
        String before = text.substring(0, text.lastIndexOf('\n', text.length() - 2) + 1);
        if (!text.substring(before.length()).equals(endLine(before))) {
            throw new IllegalArgumentException("the checksum of the index is wrong");
        }
        Iterator<String> lines = before.lines().iterator();
        Header header = Header.parse(next(lines), labelling, fileNumber);
        List<Member> members = new ArrayList<>();
        while (true) {
            Line line = next(lines);
            if (line.is("before_index")) {
                return new Index(header, members, line.id("crc32c"));
            }
            members.add(member(line, lines));
        }
    }

    private static Line next(Iterator<String> lines) {
        if (!lines.hasNext()) {
            throw new IllegalArgumentException("the index ends early");
        }
        return new Line(lines.next());
    }

    private static Member member(Line line, Iterator<String> lines) {
        SourceFile file = new SourceFile(
                line.is("catalog") ? SourceFile.Kind.CATALOG : SourceFile.Kind.USER,
                new BytePath(line.bytes("path")),
                line.number("inode"),
                line.number("data_version"),
                line.number("size"),
                line.smallNumber("uid"),
                line.smallNumber("gid"),
                Integer.parseInt(line.bytes("mode"), 8),
                line.time("mtime"),
                line.time("atime"));
        List<Member.Part> parts = new ArrayList<>();
        for (int left = line.smallNumber("parts"); left > 0; left--) {
            Line part = next(lines);
            parts.add(new Member.Part(part.number("number"), part.text("sha256")));
        }
        return new Member(
                file,
                line.smallNumber("piece"),
                line.number("from"),
                line.number("to"),
                line.number("offset"),
                line.smallNumber("part_bytes"),
                parts,
                line.textOrNull("sha256"),
                line.has("origin") ? Address.parse(line.text("origin")) : null,
                line.textOrNull("void"));
    }

    /**
     * Returns the text for {@code sha256sum}. A file in several pieces has only one checksum, listed with its last or
     * void piece, under the name that the joined file has.
     */
    String sums(String indexText) {
        StringBuilder sums = new StringBuilder();
        for (Member member : members) {
            String name = MemberNames.ofFile(member.file());
            if (member.isVoid()) {
                appendSum(sums, NO_SUM_MATCHES, name);
            } else if (member.sha256() != null) {
                appendSum(sums, member.sha256(), name);
            } else if (member.isLastPiece()) {
                sums.append("# no sum: ").append(Line.escape(name)).append('\n');
            }
        }
        appendSum(sums, Sha256.of(indexText), header.nameOf(NAME));
        return sums.toString();
    }

    /**
     * Appends one line for {@code sha256sum}. A carriage return is escaped only where sha256sum would drop it, because
     * coreutils before 9.0 do not know that escape.
     */
    private static void appendSum(StringBuilder sums, String sum, String name) {
        String escaped = name.replace("\\", "\\\\").replace("\n", "\\n");
        if (escaped.endsWith("\r")) {
            escaped = escaped.substring(0, escaped.length() - 1) + "\\r";
        }
        sums.append(escaped.equals(name) ? "" : "\\");
        sums.append(sum).append("  ").append(escaped).append('\n');
    }
}
