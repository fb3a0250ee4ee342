package org.scoutfs.archive.prune;

/**
 * What a {@link Prune} may remove.
 *
 * @param minAgeSeconds younger objects stay
 * @param keepStatesSeconds for how long states of the catalog stay, with the contents that they need
 * @param dryRun only prints what would be done
 */
public record PruneOptions(long minAgeSeconds, long keepStatesSeconds, boolean dryRun) {}
