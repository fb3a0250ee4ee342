/**
 * {@code scoutfs scrub}: reads a volume that is in use, slowly, and remembers what came of it.
 * {@link org.scoutfs.check.VolumeScrub} looks at the metadata, {@link org.scoutfs.archive.upkeep.ContentsScrub} at
 * contents. {@link org.scoutfs.app.facts.ScrubFiles} keeps how far a scrub is, and the result of the last one for the
 * status page and the metrics.
 */
@NullMarked
package org.scoutfs.app.scrub;

import org.jspecify.annotations.NullMarked;
