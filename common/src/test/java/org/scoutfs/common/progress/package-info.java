/** Tests of what long runs say. */
@NullMarked
package org.scoutfs.common.progress;

import org.jspecify.annotations.NullMarked;
