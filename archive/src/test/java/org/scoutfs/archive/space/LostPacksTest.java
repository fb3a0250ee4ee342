package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** A store loses a pack that was written after its last token, as after a failover to a replica. */
@Tag("slow")
class LostPacksTest {
    @Test
    void theNextAgentFindsEachLostCopyAmongSeveralBatches(@TempDir Path directory) throws Exception {
        RecallFixture f = new RecallFixture(directory);
        f.run(() -> {
            f.volume.sync();
            History first = new History(f.volume, f.store, f.node.host);
            first.begin();
            List<Long> lost = List.of();
            for (int files : new int[] {500, 3700}) {
                lost = f.files(f.directory("d" + files), files, 10);
                f.volume.sync();
                try (Archiver archiver =
                        new Archiver(f.staging, f.store, first, new CopyOptions(0, true, 1), new SameThread())) {
                    assertThat(archiver.pass(true)).isZero();
                }
            }
            f.volume.sync();
            Files.delete(TestStores.path(f.store, f.place(lost.getFirst())));

            History next = new History(f.volume, f.store, f.node.host);
            next.begin();

            assertThat(next.dropped()).isEqualTo(lost.size());
        });
    }

    @Test
    void aFileThatCannotBeReadIsHandedToTheArchiver(@TempDir Path directory) throws Exception {
        RecallFixture f = new RecallFixture(directory);
        f.run(() -> {
            new History(f.volume, f.store, f.node.host).begin();
            long ino = f.file(f.directory("d"), new byte[10]);
            f.volume.sync();
            VolumeIndexes unreadable = replacing(VolumeIndexes.class, f.indexes(), "facts", arguments -> {
                ((VolumeIndexes.Failed) arguments[2]).at(ino, new FsException(Errno.EIO, "unreadable"));
                return List.of();
            });

            History next =
                    new History(replacing(Volume.class, f.volume, "indexes", _ -> unreadable), f.store, f.node.host);
            next.begin();

            assertThat(next.position().again()).containsExactly(ino);
            assertThat(next.dropped()).isZero();
        });
    }

    private interface Answer {
        Object to(Object[] arguments) throws FsException;
    }

    private static <T> T replacing(Class<T> type, T real, String name, Answer answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) ->
                        method.getName().equals(name) ? answer.to(arguments) : method.invoke(real, arguments)));
    }
}
