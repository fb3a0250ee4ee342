/**
 * The log, the counters and the reported problems of an agent or a command. {@code AgentLog} prints the lines and keeps
 * the counts. {@code AgentTroubles} lists what an administrator must act on, by kind ({@code ArchiveTrouble}).
 * {@code FileRun} lets a command on many files continue after one file has failed.
 */
@NullMarked
package org.scoutfs.archive.report;

import org.jspecify.annotations.NullMarked;
