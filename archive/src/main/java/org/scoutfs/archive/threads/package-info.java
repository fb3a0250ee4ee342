/**
 * The thread pool of the archive. {@code Workers} starts its threads through the host, so it also runs in simulations.
 * {@code Tasks} waits for the result of a task, and passes on its failure.
 */
@NullMarked
package org.scoutfs.archive.threads;

import org.jspecify.annotations.NullMarked;
