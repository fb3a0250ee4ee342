/**
 * {@code scoutfs demo}: a volume from nothing, more contents than its disk holds, and a file that is archived, released
 * and recalled. On request the tour goes on with a failover, or with tape.
 *
 * <p>{@link org.scoutfs.app.demo.Tour} has the order of the steps. They play on a {@link org.scoutfs.app.demo.Stage}: a
 * FUSE mount that a daemon serves, or the engine in this process.
 */
@NullMarked
package org.scoutfs.app.demo;

import org.jspecify.annotations.NullMarked;
