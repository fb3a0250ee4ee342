/**
 * Archiving: changed files are copied into a store, and get their records.
 *
 * <pre>
 *   Archiver       follows the index of changes, and saves how far it is
 *   OldWork        gives it, between new changes, the old files that a store lacks or that need a check
 *   CopyPlanner    decides for a batch of files which need a copy now
 *   StoreWriter    copies them: ObjectsWriter for directories and buckets
 *   Records        gives the files whose copies are durable their records
 * </pre>
 */
@NullMarked
package org.scoutfs.archive.copy;

import org.jspecify.annotations.NullMarked;
