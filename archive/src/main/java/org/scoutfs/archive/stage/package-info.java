/** Staging: contents go from a store back into the volume, for programs that wait (a recall) or for a command. */
@NullMarked
package org.scoutfs.archive.stage;

import org.jspecify.annotations.NullMarked;
