/**
 * What a volume notes about its stores in hidden attributes: where the copies of each file are ({@code ArchiveRecord}),
 * which copies are damaged ({@code DamagedCopies}), which history a store follows ({@code History}), and which stores
 * the volume may use ({@code Ownership}). The package also checks files and stores against the records.
 */
@NullMarked
package org.scoutfs.archive.record;

import org.jspecify.annotations.NullMarked;
