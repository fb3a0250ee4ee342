/** Releasing: files whose copies are durable and sound give up their space on the data device. */
@NullMarked
package org.scoutfs.archive.release;

import org.jspecify.annotations.NullMarked;
