package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.libc.NameText;

/**
 * The copies in a store that an agent or a command has found damaged, so that {@code status} shows them until they are
 * repaired: {@code damaged/INO}, a line with the place and a line for people. All threads.
 */
public final class DamageNotes {
    /** The note about the catalog has this number, which no inode has. */
    public static final long CATALOG = 0;

    /** A process writes no more: a lost disk would make millions. */
    public static final int MAX_NOTES = 1000;

    private static final String FOLDER = "damaged/";

    private final ObjectStorage storage;
    private final Set<Long> written = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Note last;

    /**
     * One damaged copy.
     *
     * @param place as {@link CopyLocation#toString}
     * @param text the file's path, and what is wrong
     */
    public record Note(long ino, String place, String text) {}

    DamageNotes(ObjectStorage storage) {
        this.storage = storage;
    }

    private static String name(long ino) {
        return FOLDER + Long.toUnsignedString(ino);
    }

    /** Does nothing in a store that cannot be written: the caller reports the damage anyway. */
    public void add(Note note) {
        if (written.size() >= MAX_NOTES || note.equals(last)) {
            return;
        }
        try {
            storage.put(name(note.ino), NameText.encode(note.place + "\n" + note.text.replace('\n', ' ') + "\n"));
            written.add(note.ino);
            last = note;
        } catch (IOException e) {
            // see above
        }
    }

    public void remove(long ino) throws IOException {
        storage.delete(List.of(name(ino)));
        written.remove(ino);
        last = null;
    }

    /** The inode numbers that have notes, ascending. */
    public SortedSet<Long> inos() throws IOException {
        SortedSet<Long> inos = new TreeSet<>();
        storage.forEach(FOLDER, object -> {
            String number = object.name().substring(FOLDER.length());
            if (number.matches("\\d{1,19}")) {
                inos.add(Long.parseUnsignedLong(number));
            }
            return true;
        });
        return inos;
    }

    /** Null if there is none. */
    public @Nullable Note get(long ino) throws IOException {
        try {
            String[] lines = NameText.decode(storage.get(name(ino))).split("\n", 3);
            return new Note(ino, lines[0], lines[Math.min(1, lines.length - 1)]);
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
