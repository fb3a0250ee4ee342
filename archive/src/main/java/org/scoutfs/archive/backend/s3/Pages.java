package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;

/** Reads the pages of one listing, of any kind. It fails instead of looping, or of ending early. Not thread-safe. */
final class Pages<P> {
    private static final int FULL_PAGE_ENTRIES = 1000;

    private final S3Bucket bucket;
    private final String what;
    private final BiFunction<S3Client, @Nullable P, P> request;
    private final Function<P, Shape> shapes;

    private @Nullable P last;
    private long count;

    /** The markers of the last page whose number is a power of two. Any circle of pages comes back to one of those. */
    private List<@Nullable Object> milestone = List.of();

    /**
     * What a page says about its place in the listing.
     *
     * @param bucket the name that the page gives, which tells an empty listing from an empty answer
     * @param markers where the next page begins; only the first one is required
     */
    record Shape(
            @Nullable String bucket,
            List<?> entries,
            @Nullable Boolean truncated,
            List<@Nullable Object> markers) {
        static Shape of(
                @Nullable String bucket, List<?> entries, @Nullable Boolean truncated, @Nullable Object... markers) {
            return new Shape(bucket, entries, truncated, Arrays.<@Nullable Object>asList(markers));
        }

        private boolean hasMarker() {
            Object first = markers.getFirst();
            return first != null && !first.equals("") && !first.equals(0);
        }

        /** Some servers leave out the flag if it is false. */
        private boolean isLast() {
            if (truncated != null) {
                return !truncated;
            }
            return entries.isEmpty() ? bucket != null : !hasMarker() && entries.size() < FULL_PAGE_ENTRIES;
        }
    }

    /**
     * Prepares a listing.
     *
     * @param what the action, as words that complete "cannot ..."
     * @param request asks for the page after the given one, or for the first page if that is null
     */
    Pages(S3Bucket bucket, String what, BiFunction<S3Client, @Nullable P, P> request, Function<P, Shape> shapes) {
        this.bucket = bucket;
        this.what = what;
        this.request = request;
        this.shapes = shapes;
    }

    /** Returns the next page; null after the last one. */
    @Nullable
    P next() throws IOException {
        P former = last;
        Shape before = former == null ? null : shapes.apply(former);
        if (before != null && before.isLast()) {
            return null;
        }
        if (before != null && !before.hasMarker()) {
            throw stuck("neither ends the listing nor names the next page");
        }
        P page = bucket.send(what, s3 -> request.apply(s3, former));
        Shape now = shapes.apply(page);
        if (before != null
                && (!now.entries.isEmpty() && now.entries.equals(before.entries)
                        || !now.isLast() && now.markers.equals(milestone))) {
            throw stuck("repeats a page");
        }
        if (Long.bitCount(++count) == 1) {
            milestone = now.markers;
        }
        last = page;
        return page;
    }

    private IOException stuck(String how) {
        return new IOException("cannot " + what + ": the server " + how
                + "; ask its vendor for listings like those of Amazon S3, or use another server");
    }
}
