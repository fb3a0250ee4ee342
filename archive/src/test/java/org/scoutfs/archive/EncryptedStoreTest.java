package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.AgeKey;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Checked;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.Table;
import org.scoutfs.host.Host;

class EncryptedStoreTest {
    @TempDir
    private Path dir;

    private ArchiveStore create(String publicKey) throws IOException {
        new NewStore(1, 2, true, publicKey).create(new DirectoryStorage(dir, 1));
        return ArchiveStore.open(dir, 1);
    }

    @Test
    void aMissingKeyIsNoDamageAndNoMissingObject() {
        String other = AgeKey.parse(TestKeys.newSecret()).publicKey();

        assertThatThrownBy(() -> create(other))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("needs the key " + other)
                .hasMessageNotContaining("damage");
    }

    @Test
    void aDamagedHeaderIsNoMissingKey() {
        assertThatThrownBy(() -> create("age1" + "q".repeat(58)))
                .hasMessageContaining("is damaged")
                .hasMessageNotContaining("needs the key");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 9})
    void aHeaderThatDeniesTheEncryptionIsRefused(long claimedId) throws Exception {
        ArchiveStore store = create(TestKeys.KEY.publicKey());
        ArchiveSettings settings = ArchiveSettings.NONE.with(TestKeys.confirmed(store, "far", store.location()));
        Files.writeString(dir.resolve("store"), "scoutfs-archive 4 id=%016x fsid=%016x\n".formatted(claimedId, 2));

        assertThatThrownBy(() -> store.check(Need.READ)).hasMessageContaining("different store");
        try (Host host = Host.system()) {
            StoreOpener opener = new StoreOpener(_ -> ArchiveStore.open(dir, 1), host, 0)
                    .openNamed(List.of(store.location()), settings);
            assertThat(opener.opened()).isEmpty();
            assertThat(opener.missing().getFirst().why()).hasMessageContaining("should be encrypted");
        }
    }

    @Test
    void aKeyCountsAsUncopiedUnlessTheVolumeKnowsBetter() throws IOException {
        ArchiveStore store = create(TestKeys.KEY.publicKey());

        assertThatThrownBy(() -> ArchiveSettings.NONE.requireKeyCopy(store)).hasMessageContaining("--key-copy");
        ArchiveSettings.NONE.with(TestKeys.confirmed(store, "far", "/far")).requireKeyCopy(store);
    }

    @Test
    void aDamagedChunkOfAPackCostsOnlyItsOwnCopies() throws IOException {
        ArchiveStore store = create(TestKeys.KEY.publicKey());
        Map<CopyLocation, PackWriter.Encoded> copies = new LinkedHashMap<>();
        try (PackWriter pack = store.newPack(1)) {
            for (int ino = 1; ino <= 8; ino++) {
                PackWriter.Encoded object = PackWriter.encode(
                        new ObjectName(ino, 1, ""),
                        MemorySegment.ofArray(new byte[30_000]).fill((byte) ino));
                copies.put(pack.add(object), object);
            }
            pack.finish();
        }
        List<CopyLocation> all = List.copyOf(copies.keySet());
        Path pack = dir.resolve(all.getFirst().object());
        byte[] bytes = Files.readAllBytes(pack);
        bytes[100_000]++;
        Files.write(pack, bytes);

        for (CopyLocation damaged : all.subList(2, 5)) {
            assertThatThrownBy(() -> store.open(damaged)).isInstanceOf(DamagedObjectException.class);
            try (PackWriter other = store.newPack(2);
                    Table.Rows rows = new Table.Rows()) {
                rows.add(damaged.name(), other.add(copies.get(damaged)));
                other.finish();
                store.table().add(rows, 0);
            }
        }

        for (CopyLocation location : all) {
            try (StoredObject object = store.open(location)) {
                object.readAll();
            }
        }
        try (Host host = Host.system()) {
            assertThat(Checked.read(StoreSet.of(List.of(store), host), store, all, CopyAccess.EXACT, _ -> false)
                            .values())
                    .filteredOn(copy -> copy.failure() == null)
                    .hasSize(5);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsKeysAsEditorsSaveThem(String encoding) throws IOException {
        Path file = Files.writeString(
                dir.resolve("key"),
                "\ufeff# a key\r\n " + TestKeys.SECRET.toLowerCase(Locale.ROOT) + " \r\n",
                Charset.forName(encoding));

        assertThat(Keyring.read(file)).map(AgeKey::publicKey).containsExactly(TestKeys.KEY.publicKey());
    }

    @Test
    void aKeyOfAnotherKindIsNamed() throws IOException {
        Path file = Files.writeString(dir.resolve("key"), "age-encryption.org/v1\n-> scrypt");
        assertThatThrownBy(() -> Keyring.read(file)).hasMessageContaining("'age -d'");
        Files.writeString(file, "AGE-SECRET-KEY-PQ-1ABC\n");
        assertThatThrownBy(() -> Keyring.read(file)).hasMessageContaining("post-quantum");
    }

    @Test
    void aMistypedKeyIsRefusedAndNotQuoted() throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            byte[] text = TestKeys.SECRET.getBytes(StandardCharsets.US_ASCII);
            text[seed % text.length] ^= (byte) new SplittableRandom(seed).nextInt(1, 32);
            Path file = Files.write(dir.resolve("key"), text);

            assertThatThrownBy(() -> Keyring.read(file), "seed %d", seed)
                    .hasMessage(file + " has no key as age-keygen writes it, or the key has a typing error");
        }
    }
}
