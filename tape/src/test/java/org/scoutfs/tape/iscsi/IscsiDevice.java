package org.scoutfs.tape.iscsi;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.scoutfs.tape.scsi.ScsiDevice;

/** The least of an iSCSI initiator (RFC 7143): one session for one unit, one command at a time, no digests. */
final class IscsiDevice implements ScsiDevice {
    private static final int HEADER_BYTES = 48;
    private static final int SEGMENT_BYTES = 8192;
    private static final int FINAL = 0x80;
    private static final int COMMAND = 0x01;
    private static final int DATA_OUT = 0x05;
    private static final int IMMEDIATE_LOGIN = 0x43;
    private static final int RESPONSE = 0x21;
    private static final int DATA_IN = 0x25;
    private static final int READY_TO_TRANSFER = 0x31;
    private static final AtomicInteger SESSIONS = new AtomicInteger();

    private record Pdu(ByteBuffer header, byte[] data) {}

    private final Socket socket;
    private final DataInputStream in;
    private final int lun;
    private int commandNumber;
    private int statusNumber;

    IscsiDevice(Socket socket, String target, int lun) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        this.lun = lun;
        socket.setTcpNoDelay(true);
        // Whatever the command's timeout: a test must not hang for hours.
        socket.setSoTimeout(60_000);
        String keys = "InitiatorName=iqn.2026-01.test:tape TargetName=" + target
                + " SessionType=Normal HeaderDigest=None DataDigest=None InitialR2T=Yes ImmediateData=No"
                + " MaxRecvDataSegmentLength=262144 ";
        // from the operational stage straight to full features
        ByteBuffer login = header(IMMEDIATE_LOGIN, FINAL | 1 << 2 | 3);
        login.putInt(8, 0x8000_0000 | SESSIONS.incrementAndGet());
        send(login, keys.replace(' ', '\0').getBytes(StandardCharsets.US_ASCII));
        ByteBuffer answer = receive().header;
        if (answer.getChar(36) != 0 || (answer.get(1) & FINAL) == 0) {
            throw new IOException("login refused with status " + Integer.toHexString(answer.getChar(36)));
        }
        statusNumber = answer.getInt(24) + 1;
    }

    @Override
    public String name() {
        return "lun" + lun;
    }

    @Override
    public int maxTransferBytes() {
        return 1 << 20;
    }

    @Override
    public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException {
        int way = switch (direction) {
            case NONE -> 0;
            case FROM_DEVICE -> 0x40;
            case TO_DEVICE -> 0x20;
        };
        commandNumber++;
        send(
                header(COMMAND, FINAL | way | 1)
                        .putInt(20, (int) data.byteSize())
                        .putInt(24, commandNumber - 1)
                        .put(32, cdb),
                new byte[0]);
        int transferred = 0;
        while (true) {
            Pdu pdu = receive();
            ByteBuffer header = pdu.header;
            switch (header.get(0) & 0x3f) {
                case READY_TO_TRANSFER -> transferred += sendData(header, data);
                case DATA_IN -> {
                    MemorySegment.copy(pdu.data, 0, data, JAVA_BYTE, header.getInt(40), pdu.data.length);
                    transferred += pdu.data.length;
                    if ((header.get(1) & 1) != 0) {
                        return finish(header, new byte[0], transferred);
                    }
                }
                case RESPONSE -> {
                    if (header.get(2) != 0) {
                        throw new IOException("target failure " + header.get(2));
                    }
                    int end = pdu.data.length < 2
                            ? 0
                            : 2 + ByteBuffer.wrap(pdu.data).getChar();
                    return finish(header, Arrays.copyOfRange(pdu.data, Math.min(2, end), end), transferred);
                }
                default -> throw new IOException("unexpected PDU " + Integer.toHexString(header.get(0)));
            }
        }
    }

    private Result finish(ByteBuffer header, byte[] sense, int transferred) {
        statusNumber = header.getInt(24) + 1;
        return new Result(header.get(3) & 0xff, sense, transferred);
    }

    private int sendData(ByteBuffer request, MemorySegment data) throws IOException {
        int offset = request.getInt(40);
        int length = request.getInt(44);
        for (int done = 0; done < length; done += SEGMENT_BYTES) {
            int bytes = Math.min(SEGMENT_BYTES, length - done);
            send(
                    header(DATA_OUT, done + bytes == length ? FINAL : 0)
                            .putInt(20, request.getInt(20))
                            .putInt(36, done / SEGMENT_BYTES)
                            .putInt(40, offset + done),
                    data.asSlice(offset + done, bytes).toArray(JAVA_BYTE));
        }
        return length;
    }

    private ByteBuffer header(int opcode, int flags) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .put(0, (byte) opcode)
                .put(1, (byte) flags)
                .put(9, (byte) lun)
                .putInt(16, commandNumber)
                .putInt(28, statusNumber);
    }

    private void send(ByteBuffer header, byte[] data) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(HEADER_BYTES + (data.length + 3 & ~3))
                        .put(header.putInt(4, data.length))
                        .put(data)
                        .array());
    }

    private Pdu receive() throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        in.readFully(header.array());
        byte[] data = new byte[header.getInt(4) & 0xff_ffff];
        in.readFully(data);
        in.skipNBytes(-data.length & 3);
        return new Pdu(header, data);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
