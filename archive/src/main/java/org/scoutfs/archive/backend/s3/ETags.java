package org.scoutfs.archive.backend.s3;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Normalizes ETags so that they can serve as checksums of objects. */
final class ETags {
    private ETags() {}

    /**
     * Returns an ETag in one form without spaces, whether it came from a header, a listing or a proxy that weakens
     * ETags. Returns an empty string for null.
     */
    static String normalize(@Nullable String etag) {
        return etag == null ? "" : etag.replaceAll("^W/|[^!#-~]", "").toLowerCase(Locale.ROOT);
    }
}
