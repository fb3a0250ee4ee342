package org.scoutfs.archive;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.scoutfs.archive.backend.AgeKey;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.KnownStore;

/** The key of all encrypted stores in tests. This process has it installed. */
public final class TestKeys {
    public static final String SECRET = newSecret();
    public static final AgeKey KEY = AgeKey.parse(SECRET);
    public static final Path FILE = install();

    private TestKeys() {}

    public static String newSecret() {
        try {
            return new String(
                    new X25519KeyPairGenerator().generateKeyPair().getPrivate().getEncoded(),
                    StandardCharsets.US_ASCII);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Path install() {
        try {
            Path file = Files.writeString(Files.createTempFile("scoutfs-test", ".key"), SECRET + "\n");
            file.toFile().deleteOnExit();
            System.setProperty(Keyring.PROPERTY, file.toString());
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the entry that a volume has after {@code store add} and {@code store set --key-copy}. */
    public static KnownStore confirmed(ArchiveStore store, String name, String place) {
        return new KnownStore(store.id(), name, place, KnownStore.State.ACTIVE, 0, 0)
                .withKey(new KnownKey(store.publicKey(), !store.publicKey().isEmpty()));
    }
}
