package org.scoutfs.archive.backend;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.exceptionfactory.jagged.RecipientStanza;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.format.StandardPayloadKeyReader;
import com.exceptionfactory.jagged.framework.format.StandardPayloadKeyWriter;
import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A secret key as age-keygen makes it. It writes and reads the headers of age files. Thread-safe. */
public final class AgeKey {
    /** The length of a header, with the nonce that follows it. */
    public static final int HEADER_BYTES = 241;

    /** Matches a secret key, or the beginning of one. */
    public static final Pattern SECRET = Pattern.compile("AGE-SECRET-KEY-[0-9A-Z-]*", Pattern.CASE_INSENSITIVE);

    /** The offsets of the X25519 stanza, its end, and the body of the stanza that proves the origin. */
    private static final int WRAPPED_AT = 22;

    private static final int WRAPPED_END = 120;
    private static final int PROOF_AT = 133;
    private static final Base64.Encoder BASE64 = Base64.getEncoder().withoutPadding();

    private final String secret;
    private final String publicKey;
    private final byte[] originKey;

    @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
    private record Stanza(String getType, List<String> getArguments, byte[] getBody) implements RecipientStanza {}

    private AgeKey(String secret) throws GeneralSecurityException {
        this.secret = secret;
        this.publicKey = new X25519KeyFactory()
                .translateKey(new SecretKeySpec(secret.getBytes(US_ASCII), "X25519"))
                .toString();
        this.originKey = hmac(secret.getBytes(US_ASCII), "scoutfs origin");
    }

    /** Parses the line of a secret key, in any letter case. Returns null if it is none, or its checksum is wrong. */
    public static @Nullable AgeKey parse(String line) {
        String upper = line.toUpperCase(Locale.ROOT);
        try {
            return upper.matches("AGE-SECRET-KEY-1[0-9A-Z]{58}") ? new AgeKey(upper) : null;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            // The library's message may quote the key.
            return null;
        }
    }

    /** Whether a text has the form and the checksum of a public key. */
    static boolean isPublicKey(String text) {
        try {
            RecipientStanzaWriter _ = X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(text);
            return true;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the public key, {@code age1...}, by which stores and volumes name this key. */
    public String publicKey() {
        return publicKey;
    }

    /**
     * Begins an age file with a new random key.
     *
     * @param subject says where the file belongs; it opens only with the same text
     * @param header receives {@link #HEADER_BYTES}
     */
    public AgeChunks begin(String subject, ByteBuffer header) throws IOException {
        RecipientStanzaWriter stanzas = fileKey -> {
            RecipientStanza wrapped = X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(publicKey)
                    .getRecipientStanzas(fileKey)
                    .iterator()
                    .next();
            String text = "-> X25519 " + wrapped.getArguments().getFirst() + "\n"
                    + BASE64.encodeToString(wrapped.getBody()) + "\n";
            return List.of(wrapped, new Stanza("scoutfs", List.of("1"), proof(subject, text)));
        };
        try {
            return new AgeChunks(new StandardPayloadKeyWriter()
                    .writeFileHeader(header, List.of(stanzas))
                    .getEncoded());
        } catch (GeneralSecurityException e) {
            throw AgeChunks.unavailable(e);
        }
    }

    /**
     * Opens an age file by its first bytes. Returns null unless a holder of this key has written that header for this
     * subject.
     */
    public @Nullable AgeChunks open(String subject, byte[] start) {
        if (start.length < HEADER_BYTES) {
            return null;
        }
        try {
            byte[] proof =
                    BASE64.encode(proof(subject, new String(start, WRAPPED_AT, WRAPPED_END - WRAPPED_AT, US_ASCII)));
            if (!MessageDigest.isEqual(proof, Arrays.copyOfRange(start, PROOF_AT, PROOF_AT + proof.length))) {
                return null;
            }
            return new AgeChunks(new StandardPayloadKeyReader()
                    .getPayloadKey(
                            ByteBuffer.wrap(start, 0, HEADER_BYTES),
                            List.of(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(secret)))
                    .getEncoded());
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            // The library reports some malformed headers with unchecked exceptions.
            return null;
        }
    }

    private byte[] proof(String subject, String wrappedKey) throws GeneralSecurityException {
        return hmac(originKey, subject + "\n" + wrappedKey);
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
