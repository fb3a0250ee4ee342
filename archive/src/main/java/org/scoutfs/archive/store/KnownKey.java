package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.backend.StorageKinds;

/**
 * What a volume knows about the key of a store.
 *
 * @param publicKey empty if the store is not encrypted
 * @param confirmed whether an administrator has shown a second copy of the secret key
 */
public record KnownKey(String publicKey, boolean confirmed) {
    public static final KnownKey NONE = new KnownKey("", false);

    private static final String KEY = "key=";
    private static final String CONFIRMED = "key-confirmed";

    /** Whether the store is encrypted, and the loss of the hosts may be the loss of its key. */
    public boolean lacksCopy() {
        return !publicKey.isEmpty() && !confirmed;
    }

    /** Returns what is known once the store has been opened. A key that was known before stays. */
    public KnownKey orThatOf(ArchiveStore store) {
        return publicKey.isEmpty() ? new KnownKey(store.publicKey(), false) : this;
    }

    /**
     * Throws if a store should be encrypted with this key, and is not. Its header is plain text, which its provider
     * could change.
     */
    public void requireOf(ArchiveStore store) throws IOException {
        if (!publicKey.isEmpty() && !publicKey.equals(store.publicKey())) {
            throw new IOException(
                    StorageKinds.withoutOptions(store.location()) + " should be encrypted with the key " + publicKey
                            + ", but its header names " + (store.publicKey().isEmpty() ? "no key" : store.publicKey())
                            + ": check the place and the key. If both are right, see intrusion.md");
        }
    }

    String encode() {
        return (publicKey.isEmpty() ? "" : " " + KEY + publicKey) + (confirmed ? " " + CONFIRMED : "");
    }

    static boolean isOwn(String word) {
        return word.startsWith(KEY) || word.equals(CONFIRMED);
    }

    static KnownKey decode(List<String> words) {
        return words.stream()
                .filter(word -> word.startsWith(KEY))
                .findFirst()
                .map(word -> new KnownKey(word.substring(KEY.length()), words.contains(CONFIRMED)))
                .orElse(NONE);
    }
}
