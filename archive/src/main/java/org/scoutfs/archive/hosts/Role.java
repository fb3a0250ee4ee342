package org.scoutfs.archive.hosts;

import java.util.HexFormat;

/**
 * Work that one agent does for the whole volume.
 *
 * @param store the id of the store to archive into; 0 for {@link #RELEASE}
 */
public record Role(long store) implements Comparable<Role> {
    /** Releasing files, reviewing their marks, and serving the requests of users. */
    public static final Role RELEASE = new Role(0);

    public static Role archiving(long store) {
        return new Role(store);
    }

    String word() {
        return store == 0 ? "release" : HexFormat.of().toHexDigits(store);
    }

    static Role parse(String word) {
        return word.equals("release") ? RELEASE : new Role(HexFormat.fromHexDigitsToLong(word));
    }

    @Override
    public int compareTo(Role other) {
        return Long.compare(store, other.store);
    }
}
