package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.util.regex.Pattern;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StorageKind;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.host.Host;

/** Opens places of the form {@code s3://BUCKET/PREFIX}. This class loads without Amazon's library. */
public final class S3Kind implements StorageKind {
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)http://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?(/.*)?");

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public ObjectStorage open(String place, StorageOptions options, Host host) throws IOException {
        return S3Storage.open(
                place, options, S3Environment.ofProcess(options.mountPoint()), host.clock(), host.random());
    }

    @Override
    public String fullPlace(String place, StorageOptions options) throws IOException {
        return FullPlace.of(place, options, S3Environment.ofProcess(options.mountPoint()));
    }

    /**
     * Returns the server that a place reaches over a network without TLS; empty if there is none. Only
     * {@code localhost} and addresses count as loopback, because other hosts may resolve another name differently.
     *
     * @param fullPlace of any kind of storage, as from {@link #fullPlace}
     */
    public static String plainServer(String fullPlace) {
        String endpoint = fullPlace.startsWith("s3://")
                ? S3Name.parse(fullPlace).options().getOrDefault(S3Settings.ENDPOINT, "")
                : "";
        return endpoint.startsWith("http://") && !LOOPBACK.matcher(endpoint).matches() ? endpoint : "";
    }
}
