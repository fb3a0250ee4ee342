package org.scoutfs.tape.device;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.scsi.ScsiDevice;

/** A device that gives the answers that were queued, then GOOD; and a clock on which sleeping takes no time. */
final class Script implements ScsiDevice, HostClock {
    static final int FILEMARK = 0x80;
    static final int EOM = 0x40;
    static final int ILI = 0x20;

    interface Reply {
        Result to(MemorySegment data) throws IOException;
    }

    /** Each command in hex, with its data if that is short. */
    final List<String> sent = new ArrayList<>();

    private final Deque<Reply> replies = new ArrayDeque<>();
    private long nanos;

    static Reply good() {
        return data -> new Result(Result.GOOD, new byte[0], (int) data.byteSize());
    }

    static Reply status(int status) {
        return _ -> new Result(status, new byte[0], 0);
    }

    static Reply data(String hex) {
        return data(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    static Reply data(byte[] bytes) {
        return data -> {
            int length = (int) Math.min(bytes.length, data.byteSize());
            MemorySegment.copy(MemorySegment.ofArray(bytes), 0, data, 0, length);
            return new Result(Result.GOOD, new byte[0], length);
        };
    }

    static Reply sense(int flagsAndKey, int code) {
        return sense(0x70, flagsAndKey, code, 0);
    }

    static Reply residue(int flagsAndKey, int code, int residue) {
        return sense(0xf0, flagsAndKey, code, residue);
    }

    static Reply deferred(int key, int code) {
        return sense(0x71, key, code, 0);
    }

    private static Reply sense(int response, int flagsAndKey, int code, int residue) {
        byte[] sense = ByteBuffer.allocate(18)
                .put(0, (byte) response)
                .put(2, (byte) flagsAndKey)
                .putInt(3, residue)
                .put(7, (byte) 10)
                .putChar(12, (char) code)
                .array();
        return data -> new Result(Result.CHECK_CONDITION, sense, (int) data.byteSize());
    }

    /** Also forgets what was sent. */
    void answer(Reply... next) {
        sent.clear();
        replies.clear();
        replies.addAll(List.of(next));
    }

    void repeat(int times, Reply reply) {
        for (int i = 0; i < times; i++) {
            replies.add(reply);
        }
    }

    @Override
    public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException {
        String text = HexFormat.of().formatHex(cdb);
        if (direction == Direction.TO_DEVICE && data.byteSize() < 20) {
            text += " " + HexFormat.of().formatHex(data.toArray(ValueLayout.JAVA_BYTE));
        }
        sent.add(text);
        return (replies.isEmpty() ? good() : replies.remove()).to(data);
    }

    @Override
    public String name() {
        return "/dev/sg9";
    }

    @Override
    public int maxTransferBytes() {
        return 512 << 10;
    }

    @Override
    public void close() {}

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public void sleep(long more) {
        nanos += more;
    }

    @Override
    public WallTime wallTime() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WallTime coarseWallTime() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long awaitNanos(Lock lock, Condition condition, long more) {
        throw new UnsupportedOperationException();
    }

    @Override
    public HostTimer schedule(String name, long delayNanos, Runnable task) {
        throw new UnsupportedOperationException();
    }
}
