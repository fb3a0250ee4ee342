package org.scoutfs.tape.sim;

/**
 * The speeds and times of a simulated drive. The sources of the figures are in docs/dev/cartridges.md.
 *
 * @param slowestBytesPerSecond the lowest rate at which the drive can match the host's speed; below it, the tape stops
 *     and starts
 * @param endToEndSeconds the time to wind the whole tape at search speed
 * @param turnSeconds the time to start or reverse the tape
 * @param flushSeconds the time from the last buffered block until a synchronous filemark is answered
 */
public record Timing(
        double bytesPerSecond,
        double slowestBytesPerSecond,
        long bufferBytes,
        int wraps,
        double endToEndSeconds,
        double turnSeconds,
        double flushSeconds,
        double loadSeconds,
        double unloadSeconds,
        double robotSeconds) {
    public static final Timing LTO9 = new Timing(400e6, 177e6, 1L << 30, 280, 124, 3, 1, 16, 56, 10);

    /** A timing in which nothing takes time, so no clock needs to advance. */
    public static final Timing NONE =
            new Timing(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, 1L << 30, 280, 0, 0, 0, 0, 0, 0);

    static long nanos(double seconds) {
        return Math.round(seconds * 1e9);
    }

    /** Returns the time to read or write a range of bytes, including the turns at the ends of the wraps. */
    long streamNanos(long fromBytes, long toBytes, long capacityBytes) {
        long turns = (long) wrap(toBytes, capacityBytes) - (long) wrap(fromBytes, capacityBytes);
        // Turns cost no time on a small cartridge, which stands for a part of a real one and has no time for 280 turns.
        boolean turning = capacityBytes / wraps > bufferBytes;
        return nanos((toBytes - fromBytes) / bytesPerSecond + (turning ? turns * turnSeconds : 0));
    }

    /**
     * Returns the time to seek between two byte offsets. Wraps run back and forth, so the distance along the tape
     * counts, not the distance in bytes.
     */
    long seekNanos(long fromBytes, long toBytes, long capacityBytes) {
        double distance = Math.abs(along(fromBytes, capacityBytes) - along(toBytes, capacityBytes));
        long seek = nanos(turnSeconds + distance * endToEndSeconds);
        return toBytes >= fromBytes ? Math.min(seek, streamNanos(fromBytes, toBytes, capacityBytes)) : seek;
    }

    /**
     * Returns the time to unload. After large transfers, LTO-9 runs the tape once or twice more before it ejects the
     * cartridge.
     */
    long unloadNanos(long transferredBytes) {
        int passes = transferredBytes < 5e9 ? 0 : transferredBytes < 50e9 ? 1 : 2;
        return nanos(unloadSeconds + passes * endToEndSeconds / 2);
    }

    private double wrap(long bytes, long capacityBytes) {
        return (double) bytes / capacityBytes * wraps;
    }

    private double along(long bytes, long capacityBytes) {
        double inPair = wrap(bytes, capacityBytes) % 2;
        return inPair <= 1 ? inPair : 2 - inPair;
    }
}
