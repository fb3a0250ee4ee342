package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoredObject;

/** A full pack is completed while the next one is filled. */
@Tag("slow")
class FullPacksTest {
    private static final int FILES_IN_PACK = (int) (PackWriter.FULL_BYTES / PackWriter.FILE_BYTES);

    private final List<Long> inos = new ArrayList<>();
    private final AtomicInteger packs = new AtomicInteger();
    private final CountDownLatch secondBegun = new CountDownLatch(2);
    private Hook beforeFinish = _ -> {};
    private AgentFixture f;
    private ArchiveStore store;

    @FunctionalInterface
    private interface Hook {
        void run(int pack) throws Exception;
    }

    /** Makes the files of a full pack, and three more. */
    private void fill(int filesInPack, int bytes) {
        byte[] contents = AgentFixture.bytes(1, bytes);
        for (int i = 0; i < filesInPack + 3; i++) {
            inos.add(f.volume.create(contents));
        }
    }

    @BeforeEach
    void make(@TempDir Path dir) throws IOException {
        f = new AgentFixture(dir, true);

        ObjectStorage directory = new DirectoryStorage(f.root, 1);
        ObjectStorage watched = (ObjectStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStorage.class}, (_, method, arguments) -> {
                    Object result = invoke(directory, method, arguments);
                    return result instanceof ObjectStorage.Upload upload ? watch(upload) : result;
                });
        store = ArchiveStore.open(watched, _ -> watched, 1, StoreLinks.of(f.host, new MemoryBudget(256 << 20)));
    }

    private Object watch(ObjectStorage.Upload upload) {
        int pack = packs.incrementAndGet();
        secondBegun.countDown();
        return Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStorage.Upload.class}, (_, method, arguments) -> {
                    if (method.getName().equals("finish")) {
                        beforeFinish.run(pack);
                    }
                    return invoke(upload, method, arguments);
                });
    }

    private static @Nullable Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** Reads the copy of each file that has a record, and returns their number. */
    private int soundRecords() throws IOException {
        int count = 0;
        for (long ino : inos) {
            if (f.isArchived(ino)) {
                try (StoredObject copy = store.open(f.record(ino).location())) {
                    copy.readAll();
                }
                count++;
            }
        }
        return count;
    }

    @Test
    void theNextPackBeginsWhileTheFullOneIsCompleted() throws Exception {
        fill(FILES_IN_PACK, PackWriter.FILE_BYTES);
        beforeFinish = _ -> assertThat(secondBegun.await(1, TimeUnit.MINUTES)).isTrue();

        assertThat(f.archiver(store).pass(true)).isZero();

        assertThat(packs).hasValue(2);
        assertThat(soundRecords()).isEqualTo(inos.size());
    }

    @Test
    void aRunningAgentIsWokenForTheRecordsOfAPackThatEndsAfterItsPass() throws Exception {
        // A pass would wait for the packs of more bytes.
        fill(16_000, 10);
        CountDownLatch passEnded = new CountDownLatch(1);
        CountDownLatch woken = new CountDownLatch(1);
        beforeFinish = _ -> assertThat(passEnded.await(1, TimeUnit.MINUTES)).isTrue();
        Archiver archiver = f.archiver(store, List.of(store), new CopyOptions(0, false, 1), woken::countDown);
        do {
            archiver.pass(false);
        } while (archiver.isBehind());
        assertThat(soundRecords()).isZero();
        assertThat(archiver.isDue()).isFalse();

        passEnded.countDown();

        assertThat(woken.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(archiver.isDue()).isTrue();
        archiver.pass(false);
        assertThat(soundRecords()).isEqualTo(16_000);
        assertThat(archiver.isDue()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theFilesOfAPackThatFailsGetNoRecordsAndComeAgain(int failing) throws Exception {
        fill(FILES_IN_PACK, PackWriter.FILE_BYTES);
        beforeFinish = pack -> {
            if (pack == failing) {
                throw new IOException("refused");
            }
        };
        Archiver archiver = f.archiver(store);

        assertThatThrownBy(() -> archiver.pass(true)).hasMessageContaining("refused");
        assertThat(soundRecords()).isLessThanOrEqualTo((failing - 1) * FILES_IN_PACK);

        assertThat(archiver.pass(true)).isZero();
        assertThat(soundRecords()).isEqualTo(inos.size());
    }
}
