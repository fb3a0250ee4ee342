package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What every storage does. */
abstract class ObjectStorageContract {
    /** Another process's view of the same, empty at the beginning of each test. */
    abstract ObjectStorage storage() throws IOException;

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void whatIsWrittenIsThereForOthers() throws IOException {
        byte[] contents = new byte[20_000_001];
        new Random(7).nextBytes(contents);
        try (ObjectStorage writer = storage();
                ObjectStorage reader = storage();
                ObjectStorage.Upload upload = writer.create("packs/00/one", contents.length)) {
            for (int at = 0; at < contents.length; at += 3_000_000) {
                upload.write(ByteBuffer.wrap(contents, at, Math.min(3_000_000, contents.length - at)));
            }
            assertThat(reader.info("packs/00/one")).isNull();
            upload.finish();
            ObjectStorage.Info info = reader.info("packs/00/one");
            assertThat(info).isNotNull();
            assertThat(info.bytes()).isEqualTo(contents.length);
            assertThat(info.checksum()).isEqualTo(upload.checksum());
            assertThat(info.cold()).isFalse();
            ByteBuffer end = ByteBuffer.allocate(5);
            reader.read("packs/00/one", contents.length - 5, end);
            assertThat(end.array())
                    .isEqualTo(java.util.Arrays.copyOfRange(contents, contents.length - 5, contents.length));
            assertThatThrownBy(() -> reader.read("packs/00/one", contents.length - 4, ByteBuffer.allocate(5)))
                    .isInstanceOf(EOFException.class);
        }
    }

    @Test
    void aSmallObjectKeepsTheChecksumOfItsUpload() throws IOException {
        try (ObjectStorage storage = storage();
                ObjectStorage.Upload upload = storage.create("packs/a", 3)) {
            upload.write(ByteBuffer.wrap(text("abc")));
            upload.finish();
            storage.makeDurable("packs/a");
            List<ObjectStorage.Info> infos = new ArrayList<>();
            storage.forEach("packs/", infos::add);
            infos.add(storage.info("packs/a"));
            assertThat(infos)
                    .extracting(ObjectStorage.Info::checksum)
                    .containsExactly(upload.checksum(), upload.checksum());
        }
    }

    @Test
    void anUploadThatIsGivenUpLeavesNothing() throws IOException {
        try (ObjectStorage storage = storage()) {
            try (ObjectStorage.Upload upload = storage.create("a/b", 3)) {
                upload.write(ByteBuffer.wrap(text("abc")));
            }
            assertThat(storage.info("a/b")).isNull();
            assertThat(names(storage, "")).isEmpty();
        }
    }

    @Test
    void smallObjectsAreReplacedAsAWhole() throws IOException {
        try (ObjectStorage storage = storage()) {
            storage.put("position", text("first"));
            storage.put("position", text("2"));
            assertThat(storage.get("position")).isEqualTo(text("2"));
            storage.put("empty", new byte[0]);
            assertThat(storage.get("empty")).isEmpty();
        }
    }

    @Test
    void whatIsMissingIsSaidToBeMissing() throws IOException {
        try (ObjectStorage storage = storage()) {
            assertThat(storage.info("a/b")).isNull();
            assertThatThrownBy(() -> storage.get("a/b")).isInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> storage.read("a/b", 0, ByteBuffer.allocate(1)))
                    .isInstanceOf(NoSuchFileException.class);
            storage.delete(List.of("a/b"));
        }
    }

    @Test
    void objectsAreListedInTheOrderOfTheirNames() throws IOException {
        try (ObjectStorage storage = storage()) {
            List<String> all = List.of("a-c", "a.b", "a/b", "a/c/d", "a0", "b");
            for (String name : all.reversed()) {
                storage.put(name, text(name));
            }
            assertThat(names(storage, "")).isEqualTo(all);
            assertThat(names(storage, "a/")).containsExactly("a/b", "a/c/d");
            assertThat(names(storage, "c/")).isEmpty();
            storage.delete(List.of("a/b", "a0"));
            assertThat(names(storage, "")).containsExactly("a-c", "a.b", "a/c/d", "b");
        }
    }

    @Test
    void aLockHasOneHolder() throws IOException {
        try (ObjectStorage one = storage();
                ObjectStorage other = storage()) {
            assertThat(other.isLocked("lock")).isFalse();
            try (ObjectStorage.Held held = one.tryLock("lock")) {
                assertThat(held).isNotNull();
                assertThat(held.isHeld()).isTrue();
                assertThat(other.isLocked("lock")).isTrue();
                assertThat(other.tryLock("lock")).isNull();
            }
            assertThat(other.isLocked("lock")).isFalse();
            try (ObjectStorage.Held held = other.tryLock("lock")) {
                assertThat(held).isNotNull();
            }
        }
    }

    /** Without what a storage needs for itself. */
    static List<String> names(ObjectStorage storage, String prefix) throws IOException {
        List<String> names = new ArrayList<>();
        storage.forEach(prefix, info -> info.name().equals("lock") || names.add(info.name()));
        return names;
    }
}
