package org.scoutfs.tape.device;

import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the answer to READ ELEMENT STATUS for one type of element.
 *
 * <pre>
 * header      0 first address (2)   2 elements (2)   5 bytes that follow (3)
 * page        0 type   1 tags: 80h primary, 40h alternate   2 length of a descriptor (2)   5 bytes that follow (3)
 * descriptor  0 address (2)   2 flags: 1 full, 4 exception, 8 access   9 80h source valid, medium type   10 source (2)
 *             12 tags (36 each), then: 0 code set   3 length   4 identifier
 * </pre>
 */
final class ElementStatus {
    private static final int HEADER_BYTES = 8;
    private static final int FIXED_BYTES = 12;
    private static final int TAG_BYTES = 36;
    private static final int BARCODE_BYTES = 32;
    private static final int CODE_SET_ASCII = 2;
    private static final int MEDIUM_CLEANING = 2;

    private ElementStatus() {}

    /**
     * Returns the elements whose descriptors are complete. The last one may be cut off, because an answer ends where
     * the buffer does.
     */
    static List<Element> parse(Answer answer, Element.Type type) throws TapeException {
        List<Element> elements = new ArrayList<>();
        int end = Math.min(answer.length(), HEADER_BYTES + answer.u24(5));
        for (int page = HEADER_BYTES; page + HEADER_BYTES <= end; page += HEADER_BYTES + answer.u24(page + 5)) {
            int tags = answer.u8(page + 1);
            int length = answer.u16(page + 2);
            if (answer.u8(page) != type.code || length < FIXED_BYTES) {
                throw answer.malformed("elements of type " + answer.u8(page) + " and " + length
                        + " bytes, asked for type " + type.code);
            }
            int pageEnd = Math.min(end, page + HEADER_BYTES + answer.u24(page + 5));
            for (int at = page + HEADER_BYTES; at + length <= pageEnd; at += length) {
                elements.add(element(answer.part(at, length), type, tags));
            }
        }
        return elements;
    }

    private static Element element(Answer descriptor, Element.Type type, int tags) throws TapeException {
        int flags = descriptor.u8(2);
        boolean full = (flags & 1) != 0;
        String barcode = full && (tags & 0x80) != 0 ? descriptor.text(FIXED_BYTES, BARCODE_BYTES) : "";
        int name = FIXED_BYTES + TAG_BYTES * Integer.bitCount(tags & 0xc0);
        boolean named = type == Element.Type.DRIVE
                && name + 4 < descriptor.length()
                && (descriptor.u8(name) & 0xf) == CODE_SET_ASCII;
        return new Element(
                type,
                descriptor.u16(0),
                full,
                type == Element.Type.ROBOT || (flags & 8) != 0,
                (flags & 4) != 0,
                barcode,
                full && (barcode.startsWith("CLN") || (descriptor.u8(9) & 7) == MEDIUM_CLEANING),
                full && (descriptor.u8(9) & 0x80) != 0 ? descriptor.u16(10) : Element.NOWHERE,
                named ? descriptor.text(name + 4, descriptor.u8(name + 3)) : "");
    }
}
