/**
 * Verifying: copies and the catalog are read back and compared with their checksums, and damaged copies are repaired.
 *
 * <p>After the files come the copies that only earlier states need ({@code EarlierVerifier}). A repair also rebuilds
 * what can be derived from packs and objects: the lists in {@code moved/} ({@code LostMoves}) and {@code tables/}
 * ({@code TableRenewal}).
 *
 * <p>A batch only ever finds copies sound: a file that shows any fault in it is verified again alone, and only that
 * reports damage. Scheduled runs keep their position and the times of reading in the store (docs/dev/archive-store.md).
 */
@NullMarked
package org.scoutfs.archive.verify;

import org.jspecify.annotations.NullMarked;
