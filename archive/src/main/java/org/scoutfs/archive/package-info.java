/**
 * The archive: an agent copies the changed files of a volume into stores, releases their space, and stages them when
 * programs need them. The commands are in {@code org.scoutfs.app.archive}; docs/dev/archive-design.md has the design,
 * and docs/dev/archive-store.md the formats and races.
 *
 * <pre>
 * migrate   the stores of earlier versions
 * tape      stores whose contents are on cartridges
 * agent     the loops of the agent, and the status of the archive
 * upkeep    verifying, repairing, counting, pruning, purging and retiring stores, and the gate before each deletion
 * past      earlier files and volumes: listing and restoring them
 * copy      copying files from the volume into a store
 * space     releasing files, and staging them again
 * rules     which rule applies to a file, which copies it needs, and the marks that say so
 * hosts     the roster of the agents, the work that they share, and the journal
 * store     the stores of a volume: their settings and objects, the records that lead there, and the reader
 * catalog   names and attributes at many moments
 * volume    access to files by inode number, and the mailbox
 * backend   objects in directories and in buckets (backend.s3), their encryption, and transfers
 * </pre>
 *
 * <p>A package imports only from those below it in this list. This package is below all of them. It has the log and the
 * counters ({@code AgentLog}), what an administrator must act on ({@code AgentTroubles}), and the thread pool
 * ({@code Workers}), which starts its threads through the host and so also runs in simulations.
 *
 * <h2>What is true at any moment</h2>
 *
 * <ol>
 *   <li>Contents are found by the digest in a file's own record, never by number, version, size or time. No object is
 *       replaced by other contents, and no byte is staged or restored whose checksum was not compared.
 *   <li>An object is durable before a record names it. A record is durable before the store's position in the index of
 *       changes has passed its file. A passed file without a record is listed in the position for a retry.
 *   <li>A position or a state counts only for a volume that has the store's token. Any other volume begins a new
 *       history, and the earlier states stay. States are ordered by number, not by time.
 *   <li>A file is released only at the version of its records, after each copy was found durable, sound and equal to
 *       it. A copy in a bucket also counts as sound if it was staged within the last hour or, if a setting allows it,
 *       by the server's checksum. An unchanged file that was staged needs only the copy that it came from. What an
 *       offline block holds does not change until it is staged.
 *   <li>A copy counts only if its store is active or retiring, and it is not known to be damaged. A file needs a copy
 *       in each store of its rule, also in one that cannot be opened now. New changes are copied before the old files
 *       that a store lacks.
 *   <li>Prune removes nothing that a file or a kept state names, unless a store was told to give up its past. It
 *       deletes only what an earlier run has condemned, unless it is told not to wait. It moves contents, and changes
 *       no record.
 *   <li>The volume has one catalog. Each store gets all its states, and one store is enough for a restore.
 *   <li>Only contents are ever cold, and only staging, verifying, restoring and copying between stores order their
 *       restore.
 *   <li>An {@code FsException} from a working mount is the failure of one file. An {@code ObjectException} is the
 *       failure of one object: cold, damaged, unreadable or rejected. It is counted and reported, and work continues.
 *       Any other {@code IOException} means that the store is down: nothing counts as missing, and programs keep
 *       waiting.
 *   <li>Nothing is copied, released or deleted on the strength of a store that lacks the volume's latest stamp.
 *   <li>A store that hangs holds up only the files that need it.
 *   <li>Staging leaves a reserve of the data device to writers. If writers are waiting for space, they leave a reserve
 *       to recalls instead. No demand for space overrides a pin, a rule or the check of a copy.
 *   <li>A file that a store lacks because of a rule has a mark that says so, before the position passes it. An entry of
 *       an index is only a candidate: nothing is released or staged by it before the file's attributes confirm it.
 * </ol>
 */
@NullMarked
package org.scoutfs.archive;

import org.jspecify.annotations.NullMarked;
