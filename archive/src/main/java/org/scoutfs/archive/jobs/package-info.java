/**
 * How a command reaches the drives of a tape store. {@link org.scoutfs.archive.jobs.JobClient} writes a request into
 * the warm place and follows its report. {@link org.scoutfs.archive.jobs.JobRunner}, in the process that has the
 * store's lock, runs a {@link org.scoutfs.archive.jobs.TapeJob} for it. See docs/dev/tape-store.md.
 */
@NullMarked
package org.scoutfs.archive.jobs;

import org.jspecify.annotations.NullMarked;
