package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.PrivateFiles;
import org.scoutfs.cli.value.PastedText;
import org.scoutfs.libc.NameText;

/**
 * Makes an empty place the store of a volume.
 *
 * @param id random
 * @param packs whether small files share objects
 */
public record NewStore(long id, long fsid, boolean packs) {
    /** The object that makes a place a store. It is written last. */
    public static final String MARK = StoreHeader.NAME;

    /** A directory may be missing. */
    public void create(ObjectStorage storage) throws IOException {
        requireEmpty(storage);
        prepare(storage);
        mark("").write(storage);
    }

    /** What a store knows of the drives for its contents. */
    @FunctionalInterface
    public interface DriveSettings {
        void write(ObjectStorage control) throws IOException;
    }

    /** With the contents of files on tape. */
    public void create(ObjectStorage control, DriveSettings settings) throws IOException {
        requireEmpty(control);
        prepare(control);
        settings.write(control);
        new StoreHeader(StoreHeader.TAPE, id, fsid, List.of(), false, "").write(control);
    }

    /** With the contents of files in another place than the control data. */
    public void create(ObjectStorage control, ObjectStorage contents) throws IOException {
        Path one = control.directory();
        Path other = contents.directory();
        if (one != null && other != null
                ? one.normalize().startsWith(other.normalize())
                        || other.normalize().startsWith(one.normalize())
                : control.location().equals(contents.location())) {
            throw new PlaceInUseException("the contents need a place outside of " + control.location());
        }
        requireEmpty(control);
        requireEmpty(contents);
        prepare(control);
        prepare(contents);
        StoreHeader mark = mark(contents.location());
        contents.put(mark.contentsMark(), new byte[0]);
        mark.write(control);
    }

    private StoreHeader mark(String contents) {
        return new StoreHeader(StoreHeader.CURRENT, id, fsid, List.of(), packs, contents);
    }

    /** @throws IOException unless it is the mark of that tape store */
    public static void requireTapeMark(byte[] text, long id, String where) throws IOException {
        StoreHeader mark = StoreHeader.parse(PastedText.strip(PastedText.decode(text)), where);
        if (mark.version() != StoreHeader.TAPE || mark.id() != id) {
            throw new IOException(where + " is that of another store");
        }
    }

    /** @throws PlaceInUseException if it is not */
    public static void requireEmpty(ObjectStorage storage) throws IOException {
        Path root = storage.directory();
        if (root == null) {
            storage.forEach("", object -> {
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

    /** Makes the directories of a store. */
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
            // some file systems have no modes; exposure() reports it
        }
        DirectoryStorage.prepare(root);
        PrivateFiles.createDirectories(root.resolve(LargeName.PREFIX));
    }
}
