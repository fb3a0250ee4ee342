/** The agent, {@code scoutfs archive run}: the threads that archive, release, stage and keep the catalog. */
@NullMarked
package org.scoutfs.archive.agent;

import org.jspecify.annotations.NullMarked;
