/**
 * What the commands and the metrics say of an archive.
 *
 * <p>{@code ArchiveProgress} asks one store whether an agent archives into it, and what is in its way.
 * {@code ArchiveBacklog} asks the volume what that store still lacks. {@code Explainer} answers {@code archive explain}
 * with the {@code Plan} for one file, to which a kind of store may add an {@code Outlook}. {@code StrandedSearch} finds
 * the released files that only unusable stores have. Only this search writes: it keeps its result in a mark of the root
 * directory.
 */
@NullMarked
package org.scoutfs.archive.status;

import org.jspecify.annotations.NullMarked;
