package org.scoutfs.archive.storage;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Leases} need of a remote storage: small objects with a tag that changes with their contents. Requests go
 * through {@link RetriedRequests#brief}, since a lease is renewed only 13 seconds before it is lost. All threads may
 * call these methods.
 */
public interface TaggedObjects {
    /** @param age how long ago it was written, by the server's clock alone; null if the server does not say */
    record Tagged(byte[] bytes, String tag, @Nullable Duration age) {}

    /** Returns null if there is no such object. */
    @Nullable
    Tagged read(String name) throws IOException;

    /**
     * Writes an object if it is as expected. The server may ignore that condition: {@link Leases} find that out.
     *
     * @param expectedTag null if the object must not exist
     * @return the new tag; null if the server has refused, because the object is not as expected
     */
    @Nullable
    String write(String name, byte[] bytes, @Nullable String expectedTag) throws IOException;

    /**
     * Is called when {@link #write} was refused although the object still has the expected tag. A storage that knows
     * another way to state the condition tries that one.
     *
     * @return as {@link #write}
     */
    default @Nullable String writeAfterWrongRefusal(String name, byte[] bytes, String expectedTag) throws IOException {
        return null;
    }

    /** Returns false once {@link #write} leaves out conditions, because the server takes no request that has one. */
    default boolean sendsConditions() {
        return true;
    }
}
