package org.scoutfs.archive.copy;

/**
 * How files are archived.
 *
 * @param settleSeconds how long a small file must be unchanged; see {@link Settling}
 * @param once no file waits, neither to settle nor for others that share its pack
 * @param copies threads that copy
 */
public record CopyOptions(long settleSeconds, boolean once, int copies) {}
