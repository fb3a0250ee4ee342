/**
 * The only entry point from the rest of the archive to tape. {@link org.scoutfs.archive.tape.kind.TapeKind} is found as
 * a service, and gives a store of store version 5 its layout, its way of pruning, and its part of {@code explain}.
 */
@NullMarked
package org.scoutfs.archive.tape.kind;

import org.jspecify.annotations.NullMarked;
