package org.scoutfs.tape.sim;

/**
 * How long a drive takes. The sources of the figures are in docs/dev/cartridges.md.
 *
 * @param slowestBytesPerSecond down to this the drive matches the host's speed; below, the tape stops and starts
 * @param endToEndSeconds at the speed of searching
 * @param turnSeconds to start or reverse the tape
 * @param flushSeconds from the last buffered block to the answer to a synchronous filemark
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

    /** Nothing takes time, so no clock needs to move. */
    public static final Timing NONE =
            new Timing(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, 1L << 30, 280, 0, 0, 0, 0, 0, 0);

    static long nanos(double seconds) {
        return Math.round(seconds * 1e9);
    }

    /** With the turns at the ends of the wraps between. */
    long streamNanos(long fromBytes, long toBytes, long capacityBytes) {
        long turns = (long) wrap(toBytes, capacityBytes) - (long) wrap(fromBytes, capacityBytes);
        // A small cartridge stands for a part of a real one, and has no time for 280 turns.
        boolean turning = capacityBytes / wraps > bufferBytes;
        return nanos((toBytes - fromBytes) / bytesPerSecond + (turning ? turns * turnSeconds : 0));
    }

    /** Wraps run to and fro, so what counts is the distance along the tape, and not that in bytes. */
    long seekNanos(long fromBytes, long toBytes, long capacityBytes) {
        double distance = Math.abs(along(fromBytes, capacityBytes) - along(toBytes, capacityBytes));
        long seek = nanos(turnSeconds + distance * endToEndSeconds);
        return toBytes >= fromBytes ? Math.min(seek, streamNanos(fromBytes, toBytes, capacityBytes)) : seek;
    }

    /** After much work, LTO-9 runs the tape once or twice more before it ejects it. */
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
