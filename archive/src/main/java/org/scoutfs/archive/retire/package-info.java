/**
 * Retiring a store: another one, its heir, gets all that the volume and the kept states need of it.
 *
 * <p>The order makes an end at any moment harmless. The store is marked as retiring, and its agent confirms that. Then
 * the catalog is copied, then the contents, each read back before a list or a record names it. Only then does the store
 * count as retired. Both stores are locked against prune meanwhile.
 */
@NullMarked
package org.scoutfs.archive.retire;

import org.jspecify.annotations.NullMarked;
