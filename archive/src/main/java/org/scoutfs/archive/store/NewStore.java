package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.PrivateFiles;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.libc.NameText;

/**
 * Creates a store for a volume in an empty place.
 *
 * @param id the random id of the new store
 * @param packs whether small files are stored together in packs
 * @param publicKey the key with which the store is encrypted; empty if it is not
 */
public record NewStore(long id, long fsid, boolean packs, String publicKey) {
    /** The name of the header, the object that makes a place a store. It is written last. */
    public static final String HEADER = StoreHeader.NAME;

    /** Describes a store without encryption. */
    public NewStore(long id, long fsid, boolean packs) {
        this(id, fsid, packs, "");
    }

    /** Creates a store that has contents and control data in one place. Creates its directory if that is missing. */
    public void create(ObjectStorage storage) throws IOException {
        requireEmpty(storage);
        prepare(storage);
        header("").write(storage);
    }

    /** Writes the settings of a new tape store's drives into its control data. */
    @FunctionalInterface
    public interface DriveSettings {
        void write(ObjectStorage control) throws IOException;
    }

    /** Creates a store that keeps the contents of files on tape. */
    public void create(ObjectStorage control, DriveSettings settings) throws IOException {
        if (!publicKey.isEmpty()) {
            throw new IllegalArgumentException("a store on tape cannot be encrypted");
        }
        requireEmpty(control);
        prepare(control);
        settings.write(control);
        new StoreHeader(ArchiveStore.VERSION, StoreHeader.Kind.TAPE, id, fsid, List.of(), false, "", "").write(control);
    }

    /** Creates a store that keeps the contents of files and the control data in separate places. */
    public void create(ObjectStorage control, ObjectStorage contents) throws IOException {
        Path one = control.directory();
        Path other = contents.directory();
        if (one != null && other != null
                ? one.normalize().startsWith(other.normalize())
                        || other.normalize().startsWith(one.normalize())
                : control.location().equals(contents.location())) {
            throw new PlaceInUseException(
                    "the place for the contents overlaps " + control.location() + ": choose a separate one");
        }
        requireEmpty(control);
        requireEmpty(contents);
        prepare(control);
        prepare(contents);
        StoreHeader header = header(contents.location());
        contents.put(header.contentsIdObject(), new byte[0]);
        header.write(control);
    }

    private StoreHeader header(String contents) {
        return new StoreHeader(
                ArchiveStore.VERSION, StoreHeader.Kind.OBJECTS, id, fsid, List.of(), packs, contents, publicKey);
    }

    /**
     * Checks that a text is the header of the tape store with the given id.
     *
     * @throws IOException if it is not
     */
    public static void requireTapeHeader(byte[] text, long id, String where) throws IOException {
        StoreHeader header = StoreHeader.parse(PastedText.strip(PastedText.decode(text)), where);
        if (header.kind() != StoreHeader.Kind.TAPE || header.id() != id) {
            throw new IOException(where + " is the header of another store");
        }
    }

    /**
     * Checks that a place is empty.
     *
     * @throws PlaceInUseException if it is not
     */
    public static void requireEmpty(ObjectStorage storage) throws IOException {
        Path root = storage.directory();
        if (root == null) {
            storage.forEach("", object -> {
                if (object.name().startsWith(ObjectStorage.PUBLIC_PROBE)) {
                    return true;
                }
                throw new PlaceInUseException(
                        storage.info(StoreHeader.NAME) != null
                                ? storage.location() + " is an archive store already"
                                : storage.location() + " holds " + object.name()
                                        + "; a new store needs an empty place");
            });
        } else if (Files.exists(root.resolve(StoreHeader.NAME))) {
            throw new PlaceInUseException(NameText.of(root) + " is an archive store already");
        } else if (Files.isDirectory(root)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
                for (Path entry : entries) {
                    if (!entry.endsWith("lost+found")) {
                        throw new PlaceInUseException(NameText.of(root) + " holds " + NameText.of(entry.getFileName())
                                + "; a new store needs an empty directory");
                    }
                }
            }
        }
    }

    /** Reads the history of a store whose header is lost, with the volume's copy of that header. */
    public static @Nullable StoreHistory history(String headerText, ObjectStorage control) throws IOException {
        return StoreHistory.read(
                StoreHeader.parse(headerText, "the volume's copy of a header").objectsIn(control, Keyring.ofHost()));
    }

    /** Creates the directories of a store. Does nothing for a bucket. */
    public static void prepare(ObjectStorage storage) throws IOException {
        Path root = storage.directory();
        if (root == null) {
            return;
        }
        Path parent = root.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        PrivateFiles.createDirectories(root);
        try {
            StoreAccess.restrict(root);
        } catch (IOException e) {
            // Some file systems have no permission bits. ArchiveStore.exposure() reports that.
        }
        DirectoryStorage.prepare(root);
        PrivateFiles.createDirectories(root.resolve(LargeName.PREFIX));
    }

    /**
     * Returns whether a header names a separate place for contents, and that place shows the id of the header's store.
     */
    public static boolean hasSeparateContents(String headerText, ArchiveStore.Places places) throws IOException {
        StoreHeader header = StoreHeader.parse(headerText, "the volume's copy of a header");
        if (header.contents().isEmpty()) {
            return false;
        }
        try (ObjectStorage contents = places.open(header.contents())) {
            return contents.info(header.contentsIdObject()) != null;
        }
    }
}
