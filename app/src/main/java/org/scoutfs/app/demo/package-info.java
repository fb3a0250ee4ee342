/**
 * {@code scoutfs demo}: a volume from nothing, more contents than its disk holds, a file archived, released and
 * recalled, a real tree copied into it, verified after a second mount, and what it took.
 *
 * <p>{@link org.scoutfs.app.demo.TreeDemo} tells that story, on a {@link org.scoutfs.app.demo.Stage}: a FUSE mount
 * served by a daemon, or the engine in this process. {@link org.scoutfs.app.demo.ClusterDemo} shows a failover.
 */
@NullMarked
package org.scoutfs.app.demo;

import org.jspecify.annotations.NullMarked;
