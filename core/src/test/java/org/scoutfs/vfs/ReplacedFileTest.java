package org.scoutfs.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.TestClient;
import org.scoutfs.fs.TestVolume;
import org.scoutfs.libc.NameText;

/**
 * Threads of one mount rename files over one name: it is there at every moment, whichever way a program asks for it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplacedFileTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final int REPLACEMENTS = 10_000;

    private TestVolume volume;
    private TestClient mount;
    private LocalVfs vfs;
    private PathFiles files;

    @BeforeAll
    void mount() throws Exception {
        volume = TestVolume.create();
        mount = volume.mount();
        vfs = mount.vfs;
        files = new PathFiles(vfs, ROOT);
    }

    @AfterAll
    void unmount() {
        mount.close();
        volume.close();
    }

    private void make(String path) throws FsException {
        vfs.release(files.open(path, Modes.O_CREAT | Modes.O_RDWR));
    }

    /** Both paths name a file of the root directory. */
    private void rename(String from, String to) throws FsException {
        byte[] name = NameText.encode(from.substring(1));
        vfs.rename(ROOT, Vfs.ROOT_INO, name, Vfs.ROOT_INO, NameText.encode(to.substring(1)), 0);
    }

    private int replace(String temporary, String target) throws FsException {
        for (int i = 0; i < REPLACEMENTS; i++) {
            make(temporary);
            rename(temporary, target);
        }
        return REPLACEMENTS;
    }

    @Test
    void isOpenedAndReplacedByOthersMeanwhile() throws Exception {
        make("/target");
        AtomicBoolean replacing = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
            List<Future<Integer>> replacers = new ArrayList<>();
            for (String temporary : List.of("/a", "/b")) {
                replacers.add(threads.submit(() -> replace(temporary, "/target")));
            }
            Future<Integer> reader = threads.submit(() -> {
                int looks = 0;
                while (replacing.get()) {
                    vfs.release(files.open("/target", 0));
                    files.stat("/target");
                    looks++;
                }
                return looks;
            });
            try {
                for (Future<Integer> replacer : replacers) {
                    assertThat(replacer.get()).isEqualTo(REPLACEMENTS);
                }
            } finally {
                replacing.set(false);
            }
            assertThat(reader.get()).isPositive();
        }
    }

    @Test
    void renameOverANameThatIsBeingDeletedFindsItsSource() throws Exception {
        AtomicBoolean replacing = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            Future<Integer> deleter = threads.submit(() -> {
                int deleted = 0;
                while (replacing.get()) {
                    try {
                        files.remove("/deleted");
                        deleted++;
                    } catch (FsException e) {
                        assertThat(e.errno()).isEqualTo(Errno.ENOENT);
                    }
                }
                return deleted;
            });
            try {
                assertThat(replace("/c", "/deleted")).isEqualTo(REPLACEMENTS);
            } finally {
                replacing.set(false);
            }
            assertThat(deleter.get()).isPositive();
        }
    }

    @Test
    void lookupBeginsAnewIfWhatItFoundIsGone() throws FsException {
        FileSystem fs = vfs.fileSystem();
        make("/old");
        make("/new");
        long expected = files.stat("/new").ino();
        byte[] name = NameText.encode("old");
        List<Long> asked = new ArrayList<>();
        Attributes found = new NameLookup(fs).find(Vfs.ROOT_INO, name, ino -> {
            if (asked.isEmpty()) {
                rename("/new", "/old");
            }
            asked.add(ino);
            return fs.getattr(ino);
        });
        assertThat(found).isNotNull();
        assertThat(found.ino()).isEqualTo(expected);
        assertThat(asked).hasSize(2);
        files.remove("/old");
        assertThat(new NameLookup(fs).find(Vfs.ROOT_INO, name, fs::getattr)).isNull();
    }
}
