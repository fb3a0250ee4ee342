package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.StorageKind;
import org.scoutfs.archive.storage.StorageOptions;
import org.scoutfs.host.Host;

/** Opens places of the form {@code s3://BUCKET/PREFIX}. This class loads without Amazon's library. */
public final class S3Kind implements StorageKind {
    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public ObjectStorage open(String place, StorageOptions options, Host host) throws IOException {
        try {
            return S3Storage.open(
                    place, options, S3Environment.ofProcess(options.mountPoint()), host.clock(), host.random());
        } catch (NoClassDefFoundError e) {
            throw withoutLibrary(place, e);
        }
    }

    @Override
    public String fullPlace(String place, StorageOptions options) throws IOException {
        try {
            return FullPlace.of(place, options, S3Environment.ofProcess(options.mountPoint()));
        } catch (NoClassDefFoundError e) {
            throw withoutLibrary(place, e);
        }
    }

    private static IOException withoutLibrary(String place, NoClassDefFoundError cause) {
        return new IOException(
                "cannot reach " + place + ", since the library for S3 is not on the class path of this command:"
                        + " start it with the script 'scoutfs', and check that lib/s3 is installed",
                cause);
    }
}
