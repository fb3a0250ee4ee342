package org.scoutfs.archive.storage.s3;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** ETags as checksums of objects. */
final class ETags {
    private ETags() {}

    /** One word, the same from headers, listings and proxies that weaken ETags; empty if there is none. */
    static String normal(@Nullable String etag) {
        return etag == null ? "" : etag.replaceAll("^W/|[^!#-~]", "").toLowerCase(Locale.ROOT);
    }
}
