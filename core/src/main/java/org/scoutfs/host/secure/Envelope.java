package org.scoutfs.host.secure;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Endpoint;

/**
 * A datagram of a secure volume (spec/cluster/security.md#datagrams), little-endian.
 *
 * <pre>
 * off len field
 *   0   4 kind         1 message, 2 challenge
 *   4   6 from         IPv4 address and port
 *  10   6 to
 *  16   8 incarnation  random, of the sender's socket
 *  24   8 number       message: counts the sender's to this receiver, first 1; challenge: of the message that it answers
 *  32   8 echo         message: the receiver's challenge, 0 if none is known; challenge: the receiver's incarnation
 *  40   8 challenge    what the receiver has to echo to begin a session with the sender
 *  48     payload
 *      32 tag          HMAC-SHA256 of all before it
 * </pre>
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Envelope(
        Kind kind,
        Endpoint from,
        Endpoint to,
        long incarnation,
        long number,
        long echo,
        long challenge,
        byte[] payload) {
    static final int HEADER_BYTES = 48;

    /** Longer datagrams are refused unread. */
    static final int MAX_PAYLOAD_BYTES = 256;

    enum Kind {
        MESSAGE(1),
        CHALLENGE(2);

        private final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    byte[] seal(Signer signer) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + payload.length + Signer.TAG_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(kind.number)
                .putInt(from.ipv4())
                .putShort((short) from.port())
                .putInt(to.ipv4())
                .putShort((short) to.port())
                .putLong(incarnation)
                .putLong(number)
                .putLong(echo)
                .putLong(challenge)
                .put(payload);
        return bytes.put(signer.tag(bytes.array(), bytes.position())).array();
    }

    /** Null unless it was sealed with the same key. Nothing is parsed before that is known. */
    static @Nullable Envelope open(byte[] datagram, Signer signer) {
        int signed = datagram.length - Signer.TAG_BYTES;
        if (signed < HEADER_BYTES
                || signed > HEADER_BYTES + MAX_PAYLOAD_BYTES
                || !MessageDigest.isEqual(
                        signer.tag(datagram, signed), Arrays.copyOfRange(datagram, signed, datagram.length))) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(datagram).order(ByteOrder.LITTLE_ENDIAN);
        int kind = bytes.getInt();
        if (kind != Kind.MESSAGE.number && kind != Kind.CHALLENGE.number) {
            return null;
        }
        return new Envelope(
                kind == Kind.MESSAGE.number ? Kind.MESSAGE : Kind.CHALLENGE,
                endpoint(bytes),
                endpoint(bytes),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                Arrays.copyOfRange(datagram, HEADER_BYTES, signed));
    }

    private static Endpoint endpoint(ByteBuffer bytes) {
        return new Endpoint(bytes.getInt(), Short.toUnsignedInt(bytes.getShort()));
    }
}
