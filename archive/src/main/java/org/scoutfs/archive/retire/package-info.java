/**
 * Retires a store: another store, its heir, gets everything from it that the volume and the kept states need.
 *
 * <p>The order of the steps makes an interruption at any moment harmless. First the store's state is set to retiring,
 * and its agent confirms that. Then the catalog is copied, and then the contents. Each copy is read back before a list
 * or a record refers to it. Only then does the store count as retired. Both stores are locked against prune meanwhile.
 */
@NullMarked
package org.scoutfs.archive.retire;

import org.jspecify.annotations.NullMarked;
