/**
 * {@code scoutfs locks}. A daemon of this host collects the list, and decides what the caller may see
 * ({@link org.scoutfs.common.mounts.ClusterLocks}); here it is only narrowed to a path and shown.
 */
@NullMarked
package org.scoutfs.app.locks;

import org.jspecify.annotations.NullMarked;
