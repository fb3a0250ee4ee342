/** What a store still lacks and what is in its agents' way, for status and metrics. */
@NullMarked
package org.scoutfs.archive.status;

import org.jspecify.annotations.NullMarked;
