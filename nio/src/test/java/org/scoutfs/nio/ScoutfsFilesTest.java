package org.scoutfs.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.LookupCounts;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** What only files of a ScoutFS volume have, and what a program can rely on here. */
class ScoutfsFilesTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();

    private final Vfs vfs = TestVolume.Shared.MOUNT.vfs();
    private Path dir;

    @BeforeEach
    void makeDirectory() throws IOException {
        dir = Tested.SCOUTFS.directory();
    }

    @AfterEach
    void deleteDirectory() throws IOException {
        Tested.delete(dir);
    }

    private static long ino(Path path) throws IOException {
        return (long) Files.getAttribute(path, "unix:ino");
    }

    @Test
    void namesThatAreNotUtf8Survive() throws IOException, FsException {
        byte[] name = {(byte) 0xff, 'a', (byte) 0xc3};
        vfs.forget(vfs.mkdir(ROOT, ino(dir), name, 0755).ino(), 1);
        Path odd;
        try (Stream<Path> list = Files.list(dir)) {
            odd = list.findFirst().orElseThrow();
        }
        Files.writeString(odd.resolve("f"), "x");
        assertThat(dir.resolve(odd.getFileName().toString())).isEqualTo(odd);
        assertThat(Path.of(odd.toUri())).isEqualTo(odd);
        assertThat(odd.toUri().toString()).endsWith("/%FFa%C3");
        Path copy = Files.copy(odd, dir.resolve("x" + odd.getFileName()));
        vfs.forget(
                vfs.lookup(ROOT, ino(dir), new byte[] {'x', name[0], name[1], name[2]})
                        .ino(),
                1);
        assertThat(copy).isDirectory();
        assertThatThrownBy(() -> dir.resolve("\ud800")).isInstanceOf(InvalidPathException.class);
    }

    @Test
    void readingMakesNoObjectsForEachBlock() throws IOException {
        Path file = dir.resolve("f");
        Files.write(file, new byte[16 << 20]);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (FileChannel channel = FileChannel.open(file)) {
            for (ByteBuffer buffer :
                    new ByteBuffer[] {ByteBuffer.allocate(1 << 20), ByteBuffer.allocateDirect(1 << 20)}) {
                readAll(channel, buffer);
                long before = threads.getCurrentThreadAllocatedBytes();
                int reads = readAll(channel, buffer);
                long allocated = threads.getCurrentThreadAllocatedBytes() - before;
                assertThat(reads).isEqualTo(16);
                // a few objects for a read of 256 blocks; the smallest object for each block would be 4096 bytes
                assertThat(allocated / reads).as("bytes for each read").isLessThan(1024);
            }
        }
    }

    private static int readAll(FileChannel channel, ByteBuffer buffer) throws IOException {
        channel.position(0);
        int reads = 0;
        while (channel.read(buffer.clear()) > 0) {
            reads++;
        }
        return reads;
    }

    @Test
    void aNameThatIsRenamedOverIsNeverMissing() throws Exception {
        Path file = Files.writeString(dir.resolve("f"), "0");
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            try {
                for (int i = 0; i < 500; i++) {
                    Path next = Files.writeString(dir.resolve("next"), "1");
                    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
                }
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        int reads = 0;
        while (!writer.isDone() || reads == 0) {
            assertThat(Files.readString(file)).hasSize(1);
            assertThat(Files.exists(file)).isTrue();
            reads++;
        }
        writer.get();
    }

    private void release(Path path) throws IOException, FsException {
        long ino = ino(path);
        Attributes now = vfs.getVersions(ino);
        OpenFile file = vfs.open(ROOT, ino, Modes.O_WRONLY);
        try {
            vfs.archiveFiles().release(file, 0, now.size(), now.dataVersion());
        } finally {
            vfs.release(file);
        }
    }

    @Test
    void closingEndsTheWaitForArchivedContents() throws Exception {
        Path path = dir.resolve("f");
        Files.write(path, new byte[8192]);
        release(path);
        ScoutfsFileAttributes attributes = Files.readAttributes(path, ScoutfsFileAttributes.class);
        assertThat(attributes.offlineBlocks()).isEqualTo(2);
        assertThat(attributes.onlineBlocks()).isZero();
        FileChannel channel = FileChannel.open(path);
        CompletableFuture<Boolean> interruptedAfterwards = new CompletableFuture<>();
        CompletableFuture<Integer> reader = CompletableFuture.supplyAsync(() -> {
            try {
                return channel.read(ByteBuffer.allocate(1));
            } catch (IOException e) {
                interruptedAfterwards.complete(Thread.currentThread().isInterrupted());
                throw new IllegalStateException(e);
            }
        });
        Awaitility.await()
                .until(() -> !vfs.archiveFiles().dataWaiting(0, 0, 0, 9).isEmpty());
        channel.close();
        assertThatThrownBy(reader::join).cause().cause().isExactlyInstanceOf(AsynchronousCloseException.class);
        assertThat(interruptedAfterwards.get()).isFalse();
    }

    @Test
    void tellsAndSetsWhatTheVolumeKnows() throws IOException {
        Path file = Files.writeString(dir.resolve("f"), "x");
        ScoutfsFileAttributeView view = Files.getFileAttributeView(file, ScoutfsFileAttributeView.class);
        assertThat(view.name()).isEqualTo("scoutfs");
        ScoutfsFileAttributes before = view.readAttributes();
        assertThat(before.onlineBlocks()).isEqualTo(1);
        Files.writeString(file, "y");
        assertThat(view.readAttributes().dataVersion()).isGreaterThan(before.dataVersion());
        view.setProject(77);
        assertThat(Files.getAttribute(file, "scoutfs:project")).isEqualTo(77L);
        Files.setAttribute(file, "scoutfs:isRetained", true);
        assertThatThrownBy(() -> Files.delete(file)).isInstanceOf(IOException.class);
        view.setRetained(false);
        assertThat(Files.readAttributes(file, "scoutfs:*").keySet())
                .isEqualTo(Set.of(
                        "dataVersion",
                        "dataSequence",
                        "metaSequence",
                        "onlineBlocks",
                        "offlineBlocks",
                        "project",
                        "isRetained"));
        Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(-5, 7)));
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(FileTime.from(Instant.ofEpochSecond(-5, 7)));
    }

    @Test
    void takesOwnersOfOtherProvidersByName() throws IOException {
        Path file = Files.createFile(dir.resolve("f"));
        UserPrincipal other =
                FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("daemon");
        Files.setOwner(file, other);
        assertThat(Files.getOwner(file)).hasToString("daemon");
        assertThat((int) Files.getAttribute(file, "unix:uid")).isPositive();
    }

    @Test
    void mountsSeeEachOthersChangesAtOnce() throws Exception {
        URI uri = URI.create("scoutfs://second/");
        try (Mount second = TestVolume.mountAgain("item_cache=64M");
                FileSystem fs = FileSystems.newFileSystem(uri, Map.of("mount", second));
                WatchService service = fs.newWatchService()) {
            Path there = fs.getPath(dir.toString());
            WatchKey key = there.register(service, StandardWatchEventKinds.ENTRY_CREATE);
            for (int i = 0; i < 20; i++) {
                Files.writeString(dir.resolve("f"), "here " + i);
                assertThat(Files.readString(there.resolve("f"))).isEqualTo("here " + i);
                Files.writeString(there.resolve("f"), "there " + i);
                assertThat(Files.readString(dir.resolve("f"))).isEqualTo("there " + i);
            }
            assertThat(service.poll(20, TimeUnit.SECONDS)).isSameAs(key);
            assertThat(key.pollEvents())
                    .first()
                    .satisfies(event -> assertThat(event.context()).isEqualTo(fs.getPath("f")));
        }
    }

    /** Its names are asked for at once, and what becomes of its files when they are in the change index. */
    @Test
    @Tag("slow")
    void watchesLargeDirectoriesWithoutListingThem() throws Exception {
        for (int i = 0; i < 1100; i++) {
            Files.createFile(dir.resolve("f" + i));
        }
        FileSystem fs = dir.getFileSystem();
        try (WatchService service = fs.newWatchService()) {
            WatchKey key =
                    dir.register(service, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_MODIFY);
            for (Path changed : List.of(dir.resolve("new"), dir.resolve("f1050"))) {
                Files.writeString(changed, "x");
                assertThat(service.poll(60, TimeUnit.SECONDS)).isSameAs(key);
                assertThat(key.pollEvents())
                        .extracting(event -> (Object) event.context())
                        .contains(changed.getFileName());
                assertThat(key.reset()).isTrue();
            }
        }
    }

    /** A lookup that is not given back would keep a deleted file's space for as long as the volume is mounted. */
    @Test
    void everyLookupIsGivenBack() throws IOException {
        LookupCounts lookups =
                TestVolume.Shared.MOUNT.vfs().fileSystem().context().inodes().lookups();
        Path sub = Files.createDirectories(dir.resolve("a/sub"));
        Path file = Files.writeString(sub.resolve("f"), "x");
        Path link = Files.createSymbolicLink(
                dir.resolve("link"), dir.relativize(sub).resolve("../sub/"));
        Path hard = Files.createLink(dir.resolve("hard"), file);
        Path copy = Files.copy(link.resolve("f"), dir.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
        List<Long> inos = List.of(ino(dir), ino(sub.getParent()), ino(sub), ino(file), ino(copy), Vfs.ROOT_INO);
        assertThat(link.resolve("../sub/f").toRealPath()).isEqualTo(file);
        assertThat(dir.resolve("../..").toRealPath()).isEqualTo(dir.getRoot());
        try (Stream<Path> walk = Files.walk(dir, FileVisitOption.FOLLOW_LINKS)) {
            assertThat(walk.count()).isEqualTo(8);
        }
        assertThatThrownBy(() -> Files.readString(file.resolve("below"))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> Files.readString(sub.resolve("none/below"))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> Files.createFile(hard)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> Files.copy(file, copy)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> Files.delete(sub)).isInstanceOf(IOException.class);
        Files.move(copy, sub.resolve("moved"));
        Files.move(sub.resolve("moved"), hard, StandardCopyOption.REPLACE_EXISTING);
        assertThat(inos)
                .allSatisfy(ino ->
                        assertThat(lookups.get(ino)).as("lookups of " + ino).isZero());
    }

    @Test
    void rightsAreThoseOfTheCredentials() throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), "x");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        Map<String, Object> options = Map.of(
                "mount", TestVolume.Shared.MOUNT, "credentials", SimpleCredentials.user(4321, 4321, Set.of(), 077));
        try (FileSystem guest = FileSystems.newFileSystem(URI.create("scoutfs://guest/"), options)) {
            Path seen = guest.getPath(secret.toString());
            assertThat(Files.exists(seen)).isTrue();
            assertThat(Files.isReadable(seen)).isFalse();
            assertThatThrownBy(() -> Files.readString(seen)).isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> Files.delete(seen)).isInstanceOf(AccessDeniedException.class);
            // to delete it on close is an attempt, and no condition for opening it
            Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw----r--"));
            Files.newByteChannel(seen, Set.of(StandardOpenOption.READ, StandardOpenOption.DELETE_ON_CLOSE))
                    .close();
            assertThat(secret).exists();
            Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
            Path own = Files.createFile(seen.resolveSibling("own"));
            assertThat(Files.getOwner(own)).hasToString("4321");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(own)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void whatIsNotThereSaysSo() {
        assertThatThrownBy(() -> dir.toFile()).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> {
                    try (FileChannel channel = FileChannel.open(
                            dir.resolve("f"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE)) {
                        channel.map(FileChannel.MapMode.READ_WRITE, 0, 1);
                    }
                })
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void mapsNoMoreThanThereIsInTheFileAndRoomInMemory() throws IOException {
        long far = 1L << 45;
        try (FileChannel channel = FileChannel.open(
                        dir.resolve("f"),
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
                Arena arena = Arena.ofConfined()) {
            channel.write(ByteBuffer.wrap(new byte[] {1}), far);
            assertThatThrownBy(() -> channel.map(FileChannel.MapMode.READ_ONLY, far, 2))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("the file ends at " + (far + 1));
            assertThatThrownBy(() -> channel.map(FileChannel.MapMode.READ_ONLY, 0, far, arena))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("read the file instead");
        }
    }
}
