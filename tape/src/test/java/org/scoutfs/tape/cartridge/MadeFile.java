package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Random;
import org.scoutfs.host.WallTime;

/** A file in memory, whose runs of zeros are holes, and which can fail in each way. */
final class MadeFile implements Contents {
    static final WallTime TIME = new WallTime(1_700_000_000, 123_456_789);

    final SourceFile file;
    final byte[] bytes;
    long failsAt = Long.MAX_VALUE;
    long endsAt = Long.MAX_VALUE;
    boolean changed;

    MadeFile(SourceFile file, byte[] bytes) {
        this.file = file;
        this.bytes = bytes;
    }

    static MadeFile of(long inode, String latin1, int size) {
        byte[] bytes = new byte[size];
        new Random(inode).nextBytes(bytes);
        return new MadeFile(described(inode, latin1, size), bytes);
    }

    static SourceFile described(long inode, String latin1, long size) {
        return new SourceFile(SourceFile.Kind.USER, new BytePath(latin1), inode, 7, size, 1234, 5678, 0640, TIME, TIME);
    }

    MadeFile withHole(int from, int to) {
        Arrays.fill(bytes, from, to, (byte) 0);
        return this;
    }

    Transfer transfer() {
        return new Transfer(file, this);
    }

    String sha256() {
        return Sha256.of(MemorySegment.ofArray(bytes));
    }

    @Override
    public int read(long offset, MemorySegment into) throws IOException {
        if (offset + into.byteSize() > failsAt) {
            throw new IOException("Input/output error");
        }
        int count = Math.clamp(Math.min(bytes.length, endsAt) - offset, 0, (int) into.byteSize());
        MemorySegment.copy(MemorySegment.ofArray(bytes), offset, into, 0, count);
        return count;
    }

    @Override
    public long nextData(long offset) {
        int at = (int) offset;
        while (at < bytes.length && bytes[at] == 0) {
            at++;
        }
        return at;
    }

    @Override
    public void checkUnchanged() throws IOException {
        if (changed) {
            throw new IOException("it has changed");
        }
    }
}
