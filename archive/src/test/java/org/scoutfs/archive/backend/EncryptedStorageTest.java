package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestKeys;
import org.scoutfs.archive.store.EncryptedStorage;
import org.scoutfs.testing.Needs;

class EncryptedStorageTest extends ObjectStorageContract {
    private static final int CHUNK = AgeChunks.PLAIN_BYTES;

    @TempDir
    private Path directory;

    private final AtomicLong processes = new AtomicLong();

    @Override
    ObjectStorage storage() throws IOException {
        return new EncryptedStorage(bare(), TestKeys.KEY, 1);
    }

    private ObjectStorage bare() throws IOException {
        DirectoryStorage.prepare(directory);
        return new DirectoryStorage(directory, processes.incrementAndGet());
    }

    private byte[] putRandom(String name, int length) throws IOException {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        storage().put(name, bytes);
        return bytes;
    }

    private static byte[] range(ObjectStorage storage, String name, int from, int end) throws IOException {
        ByteBuffer to = ByteBuffer.allocate(end - from);
        storage.read(name, from, to);
        return to.array();
    }

    private byte[] age(String... words) throws Exception {
        Needs.programs("age");
        Process age = new ProcessBuilder(
                        Stream.concat(Stream.of("age"), Stream.of(words)).toList())
                .directory(directory.toFile())
                .start();
        byte[] output = age.getInputStream().readAllBytes();
        assertThat(age.waitFor()).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, CHUNK - 1, CHUNK, CHUNK + 1, 3 * CHUNK})
    void ageDecryptsEachObject(int length) throws Exception {
        byte[] bytes = putRandom("a", length);

        assertThat(age("-d", "-i", TestKeys.FILE.toString(), "a")).isEqualTo(bytes);
        assertThat(storage().info("a").bytes()).isEqualTo(length);
    }

    @Test
    void refusesObjectsOfThePublicKeyOfOtherNamesAndOfOtherStores() throws Exception {
        putRandom("a", 1000);
        bare().put("forged", age("-r", TestKeys.KEY.publicKey(), "a"));
        bare().put("swapped", bare().get("a"));
        new EncryptedStorage(bare(), TestKeys.KEY, 2).put("foreign", new byte[1000]);

        for (String name : List.of("forged", "swapped", "foreign")) {
            assertThat(storage().get(name)).isEmpty();
            assertThatThrownBy(() -> range(storage(), name, 5, 6)).isInstanceOf(DamagedObjectException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-AgeChunks.STORED_BYTES, -1, 1, 16, 17, AgeChunks.STORED_BYTES})
    void theLastByteOfACutOrExtendedObjectFails(int more) throws IOException {
        putRandom("a", 3 * CHUNK);
        bare().put("a", Arrays.copyOf(bare().get("a"), (int) AgeChunks.offset(3) + more));
        int length = (int) storage().info("a").bytes();

        assertThat(storage().get("a")).isEmpty();
        assertThatThrownBy(() -> range(storage(), "a", length - 1, length)).isInstanceOf(DamagedObjectException.class);
    }

    @Test
    void noChangedObjectGivesWrongBytesOrAnUncheckedException() throws IOException {
        byte[] bytes = putRandom("a", 40);
        byte[] sound = bare().get("a");
        ObjectStorage storage = storage();
        for (int seed = 0; seed < 1500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] wrong = Arrays.copyOf(sound, seed % 4 == 0 ? random.nextInt(1, 2 * sound.length) : sound.length);
            wrong[seed % wrong.length] ^= (byte) random.nextInt(1, 256);
            Files.write(directory.resolve("a"), wrong);

            assertThat(storage.get("a")).as("seed %d", seed).isEmpty();
        }
        Files.write(directory.resolve("a"), sound);
        assertThat(storage.get("a")).isEqualTo(bytes);
    }

    @Test
    void eachWriteHasANewKeyAndReadersFollow() throws IOException {
        byte[] bytes = putRandom("a", 2 * CHUNK);
        byte[] first = range(bare(), "a", 1000, 1032);
        ObjectStorage reader = storage();
        range(reader, "a", 0, 1);

        putRandom("a", 2 * CHUNK);

        assertThat(range(bare(), "a", 1000, 1032)).isNotEqualTo(first);
        assertThat(range(reader, "a", 0, bytes.length)).isEqualTo(bytes);
    }

    @Test
    void aReleaseReadsTheHeaderAgain() throws IOException {
        putRandom("packs/a", 2 * CHUNK);
        ObjectStorage reader = storage();
        range(reader, "packs/a", CHUNK, CHUNK + 1);
        byte[] stored = bare().get("packs/a");
        stored[50]++;
        bare().put("packs/a", stored);

        assertThatThrownBy(() -> reader.makeDurable("packs/a")).isInstanceOf(DamagedObjectException.class);
    }

    @Test
    void manyThreadsReadRanges() throws Exception {
        byte[] bytes = putRandom("a", 5 * CHUNK + 7);
        ObjectStorage reader = storage();
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            for (Future<Boolean> right : new Random(1)
                    .ints(100, 0, bytes.length - 999)
                    .mapToObj(at -> threads.submit(() ->
                            Arrays.equals(range(reader, "a", at, at + 999), Arrays.copyOfRange(bytes, at, at + 999))))
                    .toList()) {
                assertThat(right.get()).isTrue();
            }
        }
    }

    @Test
    void onlyTheFirstRangeCostsMoreRequestsAndNoneReads128KibMore() throws IOException {
        putRandom("a", 5 * CHUNK);
        ObjectStorage bare = bare();
        List<Integer> requests = new ArrayList<>();
        ObjectStorage counted = (ObjectStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStorage.class}, (_, method, arguments) -> {
                    requests.add(arguments[arguments.length - 1] instanceof ByteBuffer to ? to.remaining() : 0);
                    return method.invoke(bare, arguments);
                });
        ObjectStorage reader = new EncryptedStorage(counted, TestKeys.KEY, 1);

        range(reader, "a", 2 * CHUNK - 1, 2 * CHUNK + 4095);
        assertThat(requests).hasSize(3);
        assertThat(requests.stream().mapToInt(Integer::intValue).sum()).isLessThan(4096 + (128 << 10));

        range(reader, "a", 3 * CHUNK, 4 * CHUNK);
        assertThat(requests).hasSize(4).endsWith(AgeChunks.STORED_BYTES);
    }
}
