package org.scoutfs.archive.prune;

/**
 * What a {@link Prune} may remove.
 *
 * @param minAgeSeconds objects younger than this stay
 * @param keepStatesSeconds how long states of the catalog stay, with the contents that they need
 * @param dryRun whether to only print what would be done
 */
public record PruneOptions(long minAgeSeconds, long keepStatesSeconds, boolean dryRun) {}
