package org.scoutfs.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.ClosedDirectoryStreamException;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.host.NewSecret;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.mount.Mount;

/** Mounting and unmounting through {@code FileSystems}, and what two volumes have to do with each other. */
class ScoutfsFileSystemTest {
    private static final URI PLAIN = URI.create("scoutfs:/");

    private static final byte[] LARGE = new byte[2_000_003];

    static {
        new Random(5).nextBytes(LARGE);
    }

    @TempDir
    static Path images;

    private static Map<String, Object> options() {
        return Map.of(
                "metadev_path", images.resolve("meta.img"),
                "datadev_path", images.resolve("data.img").toString(),
                "quorum_slot_nr", 0);
    }

    @Test
    void aSecureVolumeNeedsNoSetting(@TempDir Path dir) throws Exception {
        TestVolume.create(dir);
        Path meta = dir.resolve("meta.img");
        try (BlockDevice device = FileDevice.open(meta, Access.READ_WRITE, Sharing.EXCLUSIVE)) {
            SecureSwitch.on(device, NewSecret.generate());
        }
        Map<String, Object> options =
                Map.of("metadev_path", meta, "datadev_path", dir.resolve("data.img"), "quorum_slot_nr", 0);
        try (FileSystem volume = FileSystems.newFileSystem(PLAIN, options)) {
            assertThat(Files.readString(Files.writeString(volume.getPath("/f"), "kept")))
                    .isEqualTo("kept");
        }
    }

    @Test
    void mountsAndUnmounts() throws Exception {
        TestVolume.create(images);
        FileSystem volume = FileSystems.newFileSystem(PLAIN, options());
        assertThat(FileSystems.getFileSystem(PLAIN)).isSameAs(volume);
        assertThatThrownBy(() -> FileSystems.newFileSystem(PLAIN, options()))
                .isInstanceOf(FileSystemAlreadyExistsException.class);
        Path file = Files.writeString(volume.getPath("/f"), "kept");
        assertThat(file.toUri()).isEqualTo(URI.create("scoutfs:/f"));
        movesBetweenVolumes(volume);
        survivesInterrupts(volume);
        FileChannel channel = FileChannel.open(file);
        DirectoryStream<Path> listing = Files.newDirectoryStream(volume.getPath("/"));
        volume.close();
        volume.close();
        assertThat(volume.isOpen()).isFalse();
        assertThat(channel.isOpen()).isFalse();
        assertThatThrownBy(() -> channel.read(ByteBuffer.allocate(1))).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(listing::iterator).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> Files.readString(file)).isInstanceOf(ClosedFileSystemException.class);
        assertThatThrownBy(() -> Path.of(file.toUri())).isInstanceOf(FileSystemNotFoundException.class);
        opensByPath();
    }

    /** The volume that {@link #mountsAndUnmounts} has left. */
    private static void opensByPath() throws IOException {
        Map<String, Object> options =
                Map.of("metadev_path", images.resolve("meta.img"), "quorum_slot_nr", "0", "noacl", "");
        try (FileSystem again = FileSystems.newFileSystem(images.resolve("data.img"), options)) {
            Path file = again.getPath("/f");
            assertThat(Files.readString(file)).isEqualTo("kept");
            assertThat(Path.of(file.toUri())).isEqualTo(file);
            assertThat(FileSystems.getFileSystem(file.toUri())).isSameAs(again);
            mapsWhatIsNotInMemory(again.getPath("/large"));
        }
    }

    private static void mapsWhatIsNotInMemory(Path large) throws IOException {
        try (FileChannel channel = FileChannel.open(large);
                Arena arena = Arena.ofConfined()) {
            MemorySegment mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            assertThat(mapped.mismatch(MemorySegment.ofArray(LARGE))).isEqualTo(-1);
        }
    }

    /** Each closes the channel that is used, and nothing else. */
    private static void survivesInterrupts(FileSystem volume) throws Exception {
        Path large = volume.getPath("/large");
        Thread worker = Thread.currentThread();
        AtomicBoolean done = new AtomicBoolean();
        Thread interrupter = Thread.ofVirtual().start(() -> {
            while (!done.get()) {
                worker.interrupt();
                LockSupport.parkNanos(100_000);
            }
        });
        try {
            for (int interrupted = 0; interrupted < 100; ) {
                try {
                    Files.write(large, LARGE);
                    Files.readAllBytes(large);
                } catch (AsynchronousCloseException _) {
                    // ClosedByInterruptException, unless the engine was waiting: then the channel is just closed.
                    interrupted++;
                    Thread.interrupted();
                }
            }
        } finally {
            // It would interrupt all tests that come after this one.
            done.set(true);
            Uninterruptibly.await(interrupter::join);
            Thread.interrupted();
        }
        Files.write(large, LARGE);
        assertThat(Files.readAllBytes(large)).isEqualTo(LARGE);
    }

    private static void movesBetweenVolumes(FileSystem volume) throws IOException {
        Path there = Tested.SCOUTFS.directory();
        Path source = Files.writeString(volume.getPath("/source"), "x");
        Path target = there.resolve("target");
        assertThatThrownBy(() -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE))
                .isInstanceOf(AtomicMoveNotSupportedException.class);
        Files.move(source, target);
        assertThat(source).doesNotExist();
        assertThat(Files.readString(target)).isEqualTo("x");
        assertThatThrownBy(() -> Files.move(there, volume.getPath("/dir")))
                .isInstanceOf(DirectoryNotEmptyException.class);
        assertThatThrownBy(() -> Files.createLink(volume.getPath("/link"), target))
                .isInstanceOf(FileSystemException.class)
                .hasMessageContaining("Invalid cross-device link");
        Tested.delete(there);
    }

    @Test
    void saysWhatIsWrongWithTheOptions() {
        URI other = URI.create("scoutfs://other/");
        assertThatThrownBy(() -> FileSystems.newFileSystem(other, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("metadev_path");
        Map<String, String> unknown = Map.of("metadev_path", "m", "datadev_path", "d", "colour", "red");
        assertThatThrownBy(() -> FileSystems.newFileSystem(other, unknown))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("colour");
        Map<String, String> missing = Map.of("metadev_path", "/none/m", "datadev_path", "/none/d");
        assertThatThrownBy(() -> FileSystems.newFileSystem(other, missing)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> FileSystems.newFileSystem(URI.create("scoutfs:/a"), missing))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> FileSystems.getFileSystem(other)).isInstanceOf(FileSystemNotFoundException.class);
    }

    @Test
    void leavesAMountThatWasThere() throws IOException {
        URI uri = URI.create("scoutfs://door/");
        try (FileSystem door = FileSystems.newFileSystem(uri, Map.of("mount", TestVolume.Shared.MOUNT))) {
            assertThat(((ScoutfsFileSystem) door).mount()).isSameAs(TestVolume.Shared.MOUNT);
            ((ScoutfsFileSystem) door).sync();
        }
        assertThat(Files.isDirectory(Tested.SCOUTFS.fileSystem().getPath("/"))).isTrue();
        assertThatThrownBy(() -> FileSystems.getFileSystem(uri)).isInstanceOf(FileSystemNotFoundException.class);
    }

    /** What two file systems of one volume have in common, and what not. */
    @Test
    void tellsPathsOfSeveralFileSystemsApart() throws IOException {
        Path here = Files.createTempFile(Tested.SCOUTFS.fileSystem().getPath("/"), "both", "");
        try (FileSystem other =
                FileSystems.newFileSystem(URI.create("scoutfs://other/"), Map.of("mount", TestVolume.Shared.MOUNT))) {
            Path there = other.getPath(here.toString());
            assertThat(there).isNotEqualTo(here).isNotEqualByComparingTo(here);
            assertThat(Files.isSameFile(here, there)).isTrue();
            assertThatThrownBy(() -> here.relativize(there))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("different file systems");
        }
    }

    @Test
    void changesNothingIfItIsReadOnly() throws Exception {
        Path there = Tested.SCOUTFS.directory();
        Path file = Files.writeString(there.resolve("f"), "x");
        try (Mount mount = TestVolume.mountAgain("ro");
                FileSystem volume =
                        FileSystems.newFileSystem(URI.create("scoutfs://read-only/"), Map.of("mount", mount))) {
            Path dir = volume.getPath(there.toString());
            Path seen = dir.resolve("f");
            Path target = dir.resolve("target");
            assertThat(volume.isReadOnly()).isTrue();
            assertThat(Files.getFileStore(seen).isReadOnly()).isTrue();
            assertThat(Files.readString(Files.copy(seen, there.resolve("copy"))))
                    .isEqualTo("x");
            assertThat(Files.isReadable(seen)).isTrue();
            assertThat(Files.isWritable(seen)).isFalse();
            assertThat(Files.createDirectories(dir)).isDirectory();
            for (ThrowingCallable change : List.<ThrowingCallable>of(
                    () -> Files.writeString(seen, "y"),
                    () -> Files.createFile(target),
                    () -> Files.createDirectory(target),
                    () -> Files.createSymbolicLink(target, seen),
                    () -> Files.createLink(target, seen),
                    () -> Files.copy(seen, target),
                    () -> Files.copy(file, target),
                    () -> Files.move(seen, target),
                    () -> Files.delete(seen),
                    () -> Files.setLastModifiedTime(seen, FileTime.fromMillis(0)),
                    () -> Files.setAttribute(seen, "user:a", new byte[1]))) {
                assertThatThrownBy(change).isInstanceOf(ReadOnlyFileSystemException.class);
            }
            assertThatThrownBy(() -> Files.createFile(seen)).isInstanceOf(FileAlreadyExistsException.class);
            assertThatThrownBy(() -> Files.delete(target)).isInstanceOf(NoSuchFileException.class);
        }
        Tested.delete(there);
    }

    @Test
    void refusesQuestionsAfterItsEnd() throws IOException {
        FileSystem ended =
                FileSystems.newFileSystem(URI.create("scoutfs://ended/"), Map.of("mount", TestVolume.Shared.MOUNT));
        Path root = ended.getPath("/");
        WatchService watch = ended.newWatchService();
        ended.close();
        assertThatThrownBy(() -> Files.isHidden(root)).isInstanceOf(ClosedFileSystemException.class);
        assertThatThrownBy(() -> Files.getFileAttributeView(root, BasicFileAttributeView.class))
                .isInstanceOf(ClosedFileSystemException.class);
        assertThatThrownBy(() -> root.register(watch, StandardWatchEventKinds.ENTRY_CREATE))
                .isInstanceOf(ClosedWatchServiceException.class);
    }

    @Test
    void endsListingsWhenTheyAreClosed() throws IOException {
        Path dir = Tested.SCOUTFS.directory();
        Files.createFile(dir.resolve("a"));
        Files.createFile(dir.resolve("b"));
        DirectoryStream<Path> listing = Files.newDirectoryStream(dir);
        Iterator<Path> entries = listing.iterator();
        entries.next();
        listing.close();
        assertThat(entries.hasNext()).isFalse();
        assertThatThrownBy(listing::iterator).isInstanceOf(ClosedDirectoryStreamException.class);
        Tested.delete(dir);
    }
}
