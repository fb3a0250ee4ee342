/**
 * Migrates the stores of versions 1 to 8, and alone knows their catalogs and lists. No other package imports it:
 * {@link org.scoutfs.archive.store.ArchiveStore} loads {@link org.scoutfs.archive.migrate.Migration} as a service.
 *
 * <pre>
 * catalog/states/, catalog/ended/   the store's own states; "history" has the numbers with which histories begin
 * expected/latest, expected/kept    the numbers of the states that should be there
 * retired/ID/                       the catalog and "history" of a retired store; expected/retired/ID/ has its notes
 * retired/ID/places/GROUP           lines "copy.N NAME RECORD": the heir's record for contents of the retired store
 * moved/PACK                        lines "OFFSET NAME&#64;OFFSET+BYTES": where the copies of a pack have gone
 * catalog/given-up.NAME             prune has removed this object from a full store; "=" stands for a slash
 * verification                      lines of a name and a value; only the last complete round is kept
 * moves/, verified/                 copies of the lists in moved/, and the times of verifications
 * </pre>
 *
 * <p>{@link org.scoutfs.archive.migrate.FormerStore} shows such a store as the present version has it. The migration
 * copies what that view shows. It only adds objects, so it can be repeated after a kill, and works in a locked bucket.
 * Contents, records and the segments of the store's own catalog stay as they are. Prune later removes the former
 * folders. The single notes stay, and mean nothing once those are gone.
 */
@NullMarked
package org.scoutfs.archive.migrate;

import org.jspecify.annotations.NullMarked;
