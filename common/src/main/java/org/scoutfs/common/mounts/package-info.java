/**
 * The mounts of this host: which there are, what their files in {@code /run/scoutfs} say, and where their devices are.
 */
@NullMarked
package org.scoutfs.common.mounts;

import org.jspecify.annotations.NullMarked;
