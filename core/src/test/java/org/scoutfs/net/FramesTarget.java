package org.scoutfs.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.counter.Counters;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.NetHeader;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.fuzz.Message;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.StreamConnection;

/**
 * The frame reader gives the messages of a stream, however it is segmented. Input: a byte for the size of segments,
 * then the stream.
 */
public final class FramesTarget implements FuzzTarget {
    /** Comes first, so that the input crosses the end of the reader's buffer. */
    private static final byte[] FILLER = Message.stream(
            Collections.nCopies(15, Message.response(Command.ACTIVITY).with(new byte[1040])));

    @Override
    public List<byte[]> seeds() {
        return Stream.of(Command.values())
                .map(command -> Message.stream(List.of(Message.request(command), Message.response(command))))
                .map(stream -> ByteBuffer.allocate(1 + stream.length)
                        .put((byte) stream.length)
                        .put(stream)
                        .array())
                .toList();
    }

    @Override
    public boolean run(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        byte[] stream = ByteBuffer.allocate(FILLER.length + input.length - 1)
                .put(FILLER)
                .put(input, 1, input.length - 1)
                .array();
        NetCounters counters = new NetCounters(new Counters());
        FrameReader reader = new FrameReader(new Segments(ByteBuffer.wrap(stream), 1 + (input[0] & 0xff)), counters);
        for (int at = 0; at < stream.length; ) {
            NetHeader header =
                    stream.length - at < NetHeader.SIZE ? null : NetHeader.read(MemorySegment.ofArray(stream), at);
            boolean impossible = header != null && Message.isImpossible(header);
            int end = at + NetHeader.SIZE + (header == null ? 0 : header.dataLen());
            if (impossible || end > stream.length) {
                assertThatThrownBy(reader::read)
                        .isInstanceOf(impossible ? ProtocolException.class : EOFException.class);
                return false;
            }
            byte[] payload = Arrays.copyOfRange(stream, at + NetHeader.SIZE, end);
            boolean valid = Message.isDecodable(header, payload);
            try {
                Frame frame = reader.read();
                if (!frame.header().equals(header) || !Arrays.equals(frame.payload(), payload)) {
                    throw new AssertionError(header + " was read as " + frame.header() + ", or with other bytes");
                }
            } catch (ProtocolException e) {
                assertThat(valid).as("%s is valid", header).isFalse();
                return false;
            }
            Command command = Command.of(header.command());
            boolean closes = header.isResponse() ? command.wrongResponseCloses() : command.wrongRequestCloses();
            if (!valid && (closes || header.error() != 0)) {
                throw new AssertionError(header + " was let through");
            }
            at = end;
        }
        return true;
    }

    private record Segments(ByteBuffer stream, int segmentBytes) implements StreamConnection {
        @Override
        public int read(byte[] buffer, int offset, int lengthBytes) {
            int segment = stream.position() < FILLER.length ? FILLER.length : segmentBytes;
            int n = Math.min(Math.min(lengthBytes, segment), stream.remaining());
            stream.get(buffer, offset, n);
            return n == 0 ? -1 : n;
        }

        @Override
        public Endpoint local() {
            return new Endpoint(1, 1);
        }

        @Override
        public Endpoint remote() {
            return new Endpoint(2, 2);
        }

        @Override
        public void write(byte[]... parts) {}

        @Override
        public void noDelay(boolean on) {}

        @Override
        public void keepAlive(int idleSeconds, int intervalSeconds, int probes) {}

        @Override
        public boolean userTimeout(long millis) {
            return false;
        }

        @Override
        public void close() {}
    }
}
