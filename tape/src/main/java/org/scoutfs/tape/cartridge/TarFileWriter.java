package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes one tar file into a {@link BlockRing}. Until {@link #finish}, only the hashing tasks may use its lists of
 * members and checksums.
 */
final class TarFileWriter {
    private static final int MAX_REASON_CHARS = 200;

    /** The script that completes an extraction with plain tar. The first tar file of each cartridge contains it. */
    private static final String SCRIPT = "finish.sh";

    private final BlockRing ring;
    private final Label label;
    private final Header header;
    private final long position;
    private final List<Member> members = new ArrayList<>();
    private long indexBytes;

    TarFileWriter(BlockRing ring, Label label, Header header) throws IOException {
        this.ring = ring;
        this.label = label;
        this.header = header;
        this.position = ring.nextPosition();
        ring.put(header.member(label));
        if (header.fileNumber() == 1) {
            ring.put(Tar.textMember(header.nameOf(SCRIPT), script(), header.written()));
        }
    }

    private static String script() throws IOException {
        try (InputStream text = Objects.requireNonNull(TarFileWriter.class.getResourceAsStream(SCRIPT))) {
            return new String(text.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    /** Returns the estimated size of the index so far. */
    long indexBytes() {
        return indexBytes;
    }

    /**
     * Writes one piece as a member. If the source fails, the member is padded and made void, and the transfer keeps the
     * failure.
     */
    void add(Transfer transfer, Piece piece) throws IOException {
        ring.put(Tar.headers(piece));
        long offset = ring.offset();
        Address origin = transfer.origin;
        if (origin == null) {
            transfer.origin = new Address(label.barcode(), header.labelling(), header.fileNumber(), offset);
        }
        List<Member.Part> parts = new ArrayList<>(piece.parts().size());
        for (long part : piece.parts()) {
            if (!copyPart(transfer, piece, part)) {
                break;
            }
            ring.hashLater(() -> parts.add(new Member.Part(part, transfer.sums.endPart())));
        }
        ring.putZeros(offset + piece.storedBytes() + Tar.padding(piece.storedBytes()) - ring.offset());
        String voidReason = voidReason(transfer);
        indexBytes += Index.bytesFor(piece) + (voidReason == null ? 0 : 9L * voidReason.length());
        ring.hashLater(() -> members.add(new Member(
                piece.file(),
                piece.number(),
                piece.from(),
                piece.to(),
                offset,
                piece.partBytes(),
                voidReason == null ? parts : List.of(),
                voidReason == null && piece.isLast() ? transfer.endFile(piece.to()) : null,
                origin,
                voidReason)));
    }

    TarFile finish(BlockRing.Filemark filemark) throws IOException {
        long crc = ring.finishHashing();
        Index index = new Index(header, members, crc);
        String text = index.text(label);
        ring.put(Tar.textMember(header.nameOf(Index.NAME), text, header.written()));
        ring.put(Tar.textMember(header.nameOf("SHA256SUMS"), index.sums(text), header.written()));
        ring.putZeros(Tar.END_BYTES);
        long blocks = Math.ceilDiv(ring.offset(), label.blockBytes());
        ring.endFile(filemark);
        TarLocation location = new TarLocation(header.labelling(), header.fileNumber(), header.id(), position, blocks);
        return new TarFile(location, header.writer(), header.written(), members);
    }

    private boolean copyPart(Transfer transfer, Piece piece, long part) throws IOException {
        long start = part * piece.partBytes();
        long end = start + piece.bytesOf(part);
        ring.hashLater(() -> transfer.sums.beginPart(start));
        for (long at = start; at < end; ) {
            MemorySegment room = ring.next(end - at);
            try {
                transfer.readFully(at, room);
            } catch (IOException e) {
                // Zeroes the reused buffer, because it still holds bytes of other users' files.
                room.fill((byte) 0);
                transfer.failure = e;
                return false;
            }
            ring.hashLater(() -> transfer.sums.add(room));
            at += room.byteSize();
        }
        return true;
    }

    private static @Nullable String voidReason(Transfer transfer) {
        if (transfer.failure == null) {
            try {
                transfer.contents.checkUnchanged();
                return null;
            } catch (IOException e) {
                transfer.failure = e;
            }
        }
        String reason = String.valueOf(transfer.failure.getMessage());
        return reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    }
}
