package org.scoutfs.archive.backend;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Leases} needs from a remote storage: small objects with a tag that changes with their contents. Requests
 * go through {@link RetriedRequests#withFewTries}, because a lease is renewed only 13 seconds before it expires.
 * Implementations are thread-safe.
 */
public interface TaggedObjects {
    /**
     * The contents of an object, with its tag.
     *
     * @param age how long ago it was written, by the server's clock alone; null if the server does not say
     */
    record Tagged(byte[] bytes, String tag, @Nullable Duration age) {}

    /** Reads an object with its tag. Returns null if there is no such object. */
    @Nullable
    Tagged read(String name) throws IOException;

    /**
     * Writes an object if it has the expected tag. The server may ignore that condition, which {@link Leases} detects.
     *
     * @param expectedTag null if the object must not exist
     * @return the new tag; null if the server has refused because the condition is false
     */
    @Nullable
    String write(String name, byte[] bytes, @Nullable String expectedTag) throws IOException;

    /**
     * Retries a {@link #write} that was refused although the object still has the expected tag. Only a storage that has
     * another way to state the condition overrides this.
     *
     * @return the new tag, or null if the write is refused again
     */
    default @Nullable String writeAfterWrongRefusal(String name, byte[] bytes, String expectedTag) throws IOException {
        return null;
    }

    /** Whether {@link #write} still sends conditions. It stops once the server has rejected them as unsupported. */
    default boolean sendsConditions() {
        return true;
    }
}
