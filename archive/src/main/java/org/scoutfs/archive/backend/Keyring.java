package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * The secret keys in a file of age-keygen, or in the files of a directory. Each call reads them anew, so a key that is
 * installed late needs no restart.
 */
public record Keyring(Path path) {
    /** The system property that overrides the variable {@code SCOUTFS_KEYS}. */
    public static final String PROPERTY = "scoutfs.keys";

    /** Each message about a missing key has these words. */
    public static final String NEEDS_KEY = " needs the key ";

    private static final int MAX_FILE_BYTES = 64 << 10;

    /** Returns the keys of this host. */
    public static Keyring ofHost() {
        String named = System.getProperty(PROPERTY, System.getenv().getOrDefault("SCOUTFS_KEYS", ""));
        return new Keyring(NameText.path(named.isEmpty() ? "/etc/scoutfs/keys" : named));
    }

    /**
     * Returns the secret key that belongs to a public key.
     *
     * @param store the place of the store that needs it, for the message
     */
    public AgeKey find(String publicKey, String store) throws IOException {
        String problem = "";
        for (Path file : files()) {
            try {
                for (AgeKey key : read(file)) {
                    if (key.publicKey().equals(publicKey)) {
                        return key;
                    }
                }
            } catch (IOException e) {
                problem = " (" + Reason.of(e) + ")";
            }
        }
        if (!AgeKey.isPublicKey(publicKey)) {
            throw new IOException("the header of " + store
                    + " is damaged, since it names a key that cannot exist: move the object 'store' away, and"
                    + " run 'scoutfs archive verify --all --repair'");
        }
        throw new IOException("the encrypted store " + store + NEEDS_KEY + publicKey + ", which is not in "
                + NameText.of(path) + problem
                + ": copy its key file there, from another host or from your second copy");
    }

    private List<Path> files() throws IOException {
        if (!Files.isDirectory(path)) {
            return Files.notExists(path) ? List.of() : List.of(path);
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (AccessDeniedException e) {
            throw new IOException("only root can read the keys of encrypted stores in " + NameText.of(path), e);
        }
    }

    /** Returns the keys in a file, which are at least one. */
    public static List<AgeKey> read(Path file) throws IOException {
        if (AgeKey.SECRET.matcher(file.toString()).lookingAt() && !Files.exists(file)) {
            throw new IOException(
                    "name the file that has the key, and not the key itself. Other users may have seen it in the list"
                            + " of processes");
        }
        byte[] bytes;
        try {
            bytes = LimitedInput.read(file, MAX_FILE_BYTES);
        } catch (IOException e) {
            // To callers, a NoSuchFileException would mean that an object of the store is missing.
            throw new IOException("cannot read the key file: " + Reason.of(e), e);
        }
        List<AgeKey> keys = PastedText.decode(bytes)
                .lines()
                .map(PastedText::strip)
                .map(AgeKey::parse)
                .filter(Objects::nonNull)
                .toList();
        if (keys.isEmpty()) {
            throw new IOException(NameText.of(file) + " " + whyNoKey(PastedText.decode(bytes)));
        }
        return keys;
    }

    private static String whyNoKey(String text) {
        if (text.startsWith("age-encryption.org/") || text.contains("BEGIN AGE ENCRYPTED FILE")) {
            return "is itself encrypted with age: decrypt it with 'age -d', and give the result";
        }
        String kind = text.contains("AGE-SECRET-KEY-PQ-")
                ? "a post-quantum key"
                : text.contains("AGE-PLUGIN-")
                        ? "the key of a plugin of age"
                        : text.contains("PRIVATE KEY-----") ? "an SSH or TLS key" : null;
        return kind == null
                ? "has no key as age-keygen writes it, or the key has a typing error"
                : "has " + kind + ", but stores take only the X25519 keys that age-keygen makes without options";
    }
}
