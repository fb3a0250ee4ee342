/**
 * What an agent or a command counts, logs, and reports as being in its way. {@code AgentLog} has the lines and the
 * counts, and {@code AgentTroubles} has what an administrator must act on, by its {@code ArchiveTrouble}.
 * {@code FileRun} lets a command on many files go on after one has failed. {@code Workers} and {@code Tasks} run work
 * on threads that a simulation can control.
 */
@NullMarked
package org.scoutfs.archive.report;

import org.jspecify.annotations.NullMarked;
