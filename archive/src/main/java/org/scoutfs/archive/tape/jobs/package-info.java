/**
 * How a command reaches the drives of a tape store. {@link org.scoutfs.archive.tape.jobs.JobClient} writes a request
 * into the warm place and follows its report. {@link org.scoutfs.archive.tape.jobs.JobRunner}, in the process that has
 * the store's lock, runs a {@link org.scoutfs.archive.tape.jobs.TapeJob} for it. See docs/dev/tape-store.md.
 */
@NullMarked
package org.scoutfs.archive.tape.jobs;

import org.jspecify.annotations.NullMarked;
