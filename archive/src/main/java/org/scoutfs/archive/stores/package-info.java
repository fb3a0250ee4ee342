/**
 * The stores of one volume, taken together.
 *
 * <p>{@link org.scoutfs.archive.stores.ArchiveSettings} is what the volume knows of them. A
 * {@link org.scoutfs.archive.stores.StoreSet} has them open. It knows which of them answer, and it is the only way to
 * read a copy ({@link org.scoutfs.archive.stores.CopyReader}) or to choose a catalog
 * ({@link org.scoutfs.archive.stores.Catalogs}).
 *
 * <p>A store may hang for ever, as a directory on a lost file server does. So a thread that works for one store may
 * call it directly, while a thread that works for several goes through the set, which runs the call on another thread
 * and stops waiting. Only reads are abandoned in this way, since a late write could replace a newer one.
 */
@NullMarked
package org.scoutfs.archive.stores;

import org.jspecify.annotations.NullMarked;
