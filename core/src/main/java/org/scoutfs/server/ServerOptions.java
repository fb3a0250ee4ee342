package org.scoutfs.server;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Endpoint;

/**
 * Mount options that the server obeys; those that change at run time are asked for at each use.
 *
 * @param keepaliveMs mount option tcp_keepalive_timeout_ms, above 3000
 * @param logMergeWaitMs mount option log_merge_wait_timeout_ms, 100 to 60000
 * @param serves whether a host is in the networks of the mount option networks
 * @param slowOperationMs mount option slow_operation_ms
 * @param sole null without the mount option exclusive
 * @param maxFileLocks mount option max_file_locks
 */
public record ServerOptions(
        IntSupplier keepaliveMs,
        IntSupplier logMergeWaitMs,
        Predicate<Endpoint> serves,
        LongSupplier slowOperationMs,
        @Nullable SoleMount sole,
        LongSupplier maxFileLocks) {
    public static final long DEFAULT_MAX_FILE_LOCKS = 500_000;

    /** The defaults, which do not change. */
    public static final ServerOptions DEFAULTS = new ServerOptions(() -> 24_000, () -> 500);

    /** With the default limit of file locks. */
    public ServerOptions(
            IntSupplier keepaliveMs,
            IntSupplier logMergeWaitMs,
            Predicate<Endpoint> serves,
            LongSupplier slowOperationMs,
            @Nullable SoleMount sole) {
        this(keepaliveMs, logMergeWaitMs, serves, slowOperationMs, sole, () -> DEFAULT_MAX_FILE_LOCKS);
    }

    /** Of a mount that shares its volume. */
    public ServerOptions(
            IntSupplier keepaliveMs,
            IntSupplier logMergeWaitMs,
            Predicate<Endpoint> serves,
            LongSupplier slowOperationMs) {
        this(keepaliveMs, logMergeWaitMs, serves, slowOperationMs, null);
    }

    /** Serves every host, and logs no slow ones. */
    public ServerOptions(IntSupplier keepaliveMs, IntSupplier logMergeWaitMs) {
        this(keepaliveMs, logMergeWaitMs, anybody -> true, () -> 0);
    }

    long logMergeWaitNanos() {
        return TimeUnit.MILLISECONDS.toNanos(logMergeWaitMs.getAsInt());
    }
}
