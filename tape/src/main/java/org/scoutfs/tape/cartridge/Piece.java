package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The range of a file that its next member will cover. The tar header needs this before the contents are read.
 *
 * @param parts the numbers of the parts that hold data
 */
record Piece(SourceFile file, int number, long from, long to, int partBytes, List<Long> parts) {
    /**
     * Plans the next piece of a file. Holes do not count towards its size, so a file with little data stays in one
     * piece however long it is.
     */
    static Piece plan(SourceFile file, Contents contents, int number, long from, Limits limits) throws IOException {
        int partBytes = limits.partBytes();
        List<Long> parts = new ArrayList<>();
        long size = file.sizeBytes();
        long at = from;
        while (at < size) {
            long data = Math.max(at, contents.nextData(at));
            if (data >= size) {
                break;
            }
            long start = data - data % partBytes;
            if (parts.size() == limits.pieceBytes() / partBytes) {
                return new Piece(file, number, from, start, partBytes, parts);
            }
            parts.add(start / partBytes);
            at = start + Math.min(partBytes, size - start);
        }
        return new Piece(file, number, from, size, partBytes, parts);
    }

    boolean isLast() {
        return to == file.sizeBytes();
    }

    String name() {
        return MemberNames.ofPiece(file, number, isLast());
    }

    int bytesOf(long part) {
        return (int) Math.min(partBytes, to - part * partBytes);
    }

    long storedBytes() {
        return parts.isEmpty() ? 0 : (parts.size() - 1L) * partBytes + bytesOf(parts.getLast());
    }
}
