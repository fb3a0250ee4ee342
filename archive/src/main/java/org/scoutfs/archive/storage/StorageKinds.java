package org.scoutfs.archive.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.regex.Pattern;

/** The registry of the kinds of remote storage. A place without a scheme is a directory, and needs no look into it. */
public final class StorageKinds {
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://");

    private StorageKinds() {}

    /** Whether a place begins with {@code SCHEME://}, be it of a known kind or not. */
    public static boolean hasScheme(String place) {
        return SCHEME.matcher(place).lookingAt();
    }

    /**
     * Finds the kind of a place that has a scheme.
     *
     * @throws IOException if there is none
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
        // The rest of the place is left out: it may have a password.
        throw new IOException("this program knows no storage of the kind " + scheme
                + "://; name a directory, or a place" + " that begins with " + String.join(" or ", known));
    }
}
