/** Tests of what long runs say. */
@NullMarked
package org.scoutfs.cli.progress;

import org.jspecify.annotations.NullMarked;
