package org.scoutfs.host.secure;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.Greeting;
import org.scoutfs.format.wire.NetHeader;
import org.scoutfs.format.wire.WireError;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.SecretRefusedException;
import org.scoutfs.host.StreamConnection;

/**
 * The first bytes of a connection (spec/cluster/security.md#admission): the client answers a challenge. So a stranger
 * costs a server one HMAC, not the milliseconds and buffers of a TLS handshake, and a refused host learns why. It only
 * filters; TLS authenticates. Safe for all threads.
 */
final class Admission {
    private static final byte[] WISH = "scouttls".getBytes(US_ASCII);
    private static final int CHALLENGE_BYTES = 16;
    private static final byte ADMITTED = 1;
    private static final byte REFUSED = 2;

    private static final String OTHER_SECRET = "it has another secret";
    private static final String OTHER_PROTOCOL = "it speaks another protocol";
    private static final String NO_SECRET = "it has no secret";

    private final Signer signer;
    private final SecureRandom random;

    Admission(Signer signer, SecureRandom random) {
        this.signer = signer;
        this.random = random;
    }

    /** The client's side. Returns when TLS may begin. */
    void request(StreamConnection socket) throws IOException {
        socket.write(header(1, WISH.length, 0, WireError.NONE), WISH);
        NetHeader answer = readGreetingHeader(socket, true);
        if (answer.dataLen() != CHALLENGE_BYTES) {
            // The server of an open volume answers so to a greeting of this length.
            throw new SecretRefusedException(answer.error() == WireError.NONE ? OTHER_PROTOCOL : NO_SECRET);
        }
        socket.write(proof(read(socket, CHALLENGE_BYTES), socket.remote()));
        byte verdict = read(socket, 1)[0];
        if (verdict != ADMITTED) {
            throw new SecretRefusedException(verdict == REFUSED ? OTHER_SECRET : OTHER_PROTOCOL);
        }
    }

    /**
     * The server's side. Returns when TLS may begin.
     *
     * @throws SecretRefusedException after the client was told, if it can understand that
     * @throws EOFException if the client has ended first
     */
    void judge(StreamConnection socket) throws IOException {
        NetHeader request = readGreetingHeader(socket, false);
        if (!Arrays.equals(read(socket, request.dataLen()), WISH)) {
            socket.write(header(request.id(), 0, NetHeader.FLAG_RESPONSE, WireError.of(Greeting.NOT_SERVED)));
            throw new SecretRefusedException(NO_SECRET);
        }
        byte[] challenge = new byte[CHALLENGE_BYTES];
        random.nextBytes(challenge);
        socket.write(header(request.id(), CHALLENGE_BYTES, NetHeader.FLAG_RESPONSE, WireError.NONE), challenge);
        boolean right = MessageDigest.isEqual(read(socket, Signer.TAG_BYTES), proof(challenge, socket.local()));
        socket.write(new byte[] {right ? ADMITTED : REFUSED});
        if (!right) {
            throw new SecretRefusedException(OTHER_SECRET);
        }
    }

    /** With the server's address, or a process on the port of a former leader could pass challenges on to mounts. */
    private byte[] proof(byte[] challenge, Endpoint server) {
        ByteBuffer signed = ByteBuffer.allocate(CHALLENGE_BYTES + Integer.BYTES + Short.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(challenge)
                .putInt(server.ipv4())
                .putShort((short) server.port());
        return signer.tag(signed.array(), signed.capacity());
    }

    private static NetHeader readGreetingHeader(StreamConnection socket, boolean response) throws IOException {
        NetHeader header = NetHeader.read(MemorySegment.ofArray(read(socket, NetHeader.SIZE)), 0);
        if (header.violation() != null
                || header.command() != Command.GREETING.number()
                || header.isResponse() != response) {
            throw new SecretRefusedException(OTHER_PROTOCOL);
        }
        return header;
    }

    private static byte[] header(long id, int dataLen, int flags, int error) {
        byte[] bytes = new byte[NetHeader.SIZE];
        new NetHeader(1, 0, id, dataLen, Command.GREETING.number(), flags, error)
                .write(MemorySegment.ofArray(bytes), 0);
        return bytes;
    }

    private static byte[] read(StreamConnection socket, int lengthBytes) throws IOException {
        byte[] bytes = new byte[lengthBytes];
        socket.readFully(bytes, 0, lengthBytes);
        return bytes;
    }
}
