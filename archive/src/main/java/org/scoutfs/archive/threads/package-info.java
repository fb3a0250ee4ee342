/**
 * The thread pool of the archive. {@code Workers} starts its threads through the host, so it also runs in simulations.
 * {@code Tasks} waits for a result, and throws what the task has thrown.
 */
@NullMarked
package org.scoutfs.archive.threads;

import org.jspecify.annotations.NullMarked;
