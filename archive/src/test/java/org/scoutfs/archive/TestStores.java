package org.scoutfs.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.PrivateFiles;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.ObjectName;

/** Makes stores of each version, and finds their objects. */
public final class TestStores {
    private TestStores() {}

    /** As the first releases made it: no command does any more. */
    public static void createVersion1(Path root, long id, long fsid) throws IOException {
        createOld(1, root, id, fsid);
        PrivateFiles.createDirectories(root.resolve("status"));
    }

    /** With packs, as the release before version 4 made it. */
    public static void createVersion3(Path root, long id, long fsid) throws IOException {
        createOld(3, root, id, fsid);
    }

    private static void createOld(int version, Path root, long id, long fsid) throws IOException {
        DirectoryStorage storage = new DirectoryStorage(root, id);
        new NewStore(id, fsid, true).create(storage);
        storage.put(
                "store",
                "scoutfs-archive %d id=%016x fsid=%016x\n"
                        .formatted(version, id, fsid)
                        .getBytes(US_ASCII));
    }

    /** Of the present version. */
    public static void createPacked(Path root, long id, long fsid) throws IOException {
        new NewStore(id, fsid, true).create(new DirectoryStorage(root, id));
    }

    /** The file of an object in a store of version 1 or 2. */
    public static Path path(ArchiveStore store, ObjectName name) {
        return path(store, new CopyLocation(name, null));
    }

    /** The file that has some contents. */
    public static Path path(ArchiveStore store, CopyLocation location) {
        return store.directories().getLast().resolve(location.object());
    }

    /** What writers have begun in a directory. */
    public static List<Path> temporaries(ArchiveStore store) throws IOException {
        try (Stream<Path> all = Files.list(store.directories().getFirst().resolve("tmp"))) {
            return all.toList();
        }
    }
}
