package org.scoutfs.archive.backend;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.regex.Pattern;

/**
 * The registry of the kinds of remote storage. A place without a scheme is a directory, and does not need the registry.
 */
public final class StorageKinds {
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://");

    private StorageKinds() {}

    /** Whether a place begins with {@code SCHEME://}, even if the scheme is unknown. */
    public static boolean hasScheme(String place) {
        return SCHEME.matcher(place).lookingAt();
    }

    /**
     * Finds the kind of a place that has a scheme.
     *
     * @throws IOException if no kind has that scheme
     */
    public static StorageKind of(String place) throws IOException {
        String scheme = place.substring(0, place.indexOf("://"));
        List<String> known = new ArrayList<>();
        for (StorageKind kind : ServiceLoader.load(StorageKind.class, StorageKind.class.getClassLoader())) {
            if (kind.scheme().equals(scheme)) {
                return kind;
            }
            known.add(kind.scheme() + "://");
        }
        // The message leaves out the rest of the place, which may contain a password.
        throw new IOException("this program knows no storage of the kind " + scheme
                + "://; name a directory, or a place" + " that begins with " + String.join(" or ", known));
    }

    /** Returns a remote place without its options and trailing slashes. Returns a directory unchanged. */
    public static String withoutOptions(String place) {
        return hasScheme(place) ? place.split("\\?", 2)[0].replaceFirst("(?<![:/])/+$", "") : place;
    }
}
