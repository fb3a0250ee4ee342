package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.libc.NameText;

/**
 * Notes about the copies that an agent or a command has found damaged, which {@code status} shows until they are
 * repaired. Each note is an object {@code damaged/INO} with two lines: the location, and a description. Thread-safe.
 */
public final class DamageNotes {
    /** The number used for the note about a damaged catalog. No inode has this number. */
    public static final long CATALOG = 0;

    /**
     * The number used for the note that prune or repack was about to destroy a wanted copy. It is that of the root
     * directory, which has no copy.
     */
    public static final long DISAGREEMENT = 1;

    /** The number used for the note that states of a catalog are missing or damaged. */
    public static final long LOST_STATES = Long.MAX_VALUE;

    /** The lowest of the numbers that are no inodes. */
    private static final long SPECIAL = Long.MAX_VALUE - 2;

    /** The most notes that one process writes. A lost disk would otherwise cause millions. */
    public static final int MAX_NOTES = 1000;

    private static final String FOLDER = "damaged/";

    private final ObjectStorage storage;
    private final Set<Long> written = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Note last;

    /**
     * A note about one damaged copy.
     *
     * @param place the location of the copy, as {@link CopyLocation#toString} writes it
     * @param text the file's path, and what is wrong
     */
    public record Note(long ino, String place, String text) {}

    DamageNotes(ObjectStorage storage) {
        this.storage = storage;
    }

    private static String name(long ino) {
        return FOLDER + Long.toUnsignedString(ino);
    }

    /** Writes a note. Does nothing if the store cannot be written, because the caller reports the damage anyway. */
    public void add(Note note) {
        try {
            if (!isFull() && !(note.equals(last) && get(note.ino) != null)) {
                replace(note);
                written.add(note.ino);
            }
        } catch (IOException e) {
            // The caller reports the damage anyway.
        }
    }

    /** Whether this process has written the most notes. Those that another process has removed do not count. */
    private boolean isFull() throws IOException {
        Long one =
                written.size() < MAX_NOTES ? null : written.stream().findAny().orElse(null);
        if (one != null && get(one) == null) {
            written.retainAll(inos());
        }
        return written.size() >= MAX_NOTES;
    }

    /** Writes a note in place of an existing one. The limit on their number does not apply. */
    public void replace(Note note) throws IOException {
        storage.put(name(note.ino), NameText.encode(note.place + "\n" + note.text.replace('\n', ' ') + "\n"));
        last = note;
    }

    public static boolean isOfFile(long number) {
        return number != CATALOG && number != DISAGREEMENT && number < SPECIAL;
    }

    /**
     * Writes a note about the whole store, or removes it if the text is empty. Does nothing if the store cannot be
     * written.
     */
    public void set(long number, String text) {
        try {
            if (!text.isEmpty()) {
                add(new Note(number, "store", text));
            } else if (get(number) != null) {
                remove(number);
            }
        } catch (IOException e) {
            // The next run removes the note.
        }
    }

    public void remove(long ino) throws IOException {
        storage.delete(List.of(name(ino)));
        written.remove(ino);
        last = null;
    }

    /** Returns the inode numbers that have notes, in ascending order. */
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

    /** Returns the note for an inode, or null if there is none. */
    public @Nullable Note get(long ino) throws IOException {
        try {
            String[] lines = NameText.decode(storage.get(name(ino))).split("\n", 3);
            return new Note(ino, lines[0], lines[Math.min(1, lines.length - 1)]);
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
