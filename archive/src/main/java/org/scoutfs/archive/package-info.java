/**
 * The archive: an agent copies the changed files of a volume into stores, releases their space, and stages them when
 * programs need them. The commands are in {@code org.scoutfs.app.archive}; docs/dev/archive-design.md has the design,
 * and docs/dev/archive-store.md the formats and races.
 *
 * <pre>
 * agent     the sessions and tasks of "archive run"
 * migrate   the stores of earlier versions
 * upkeep    verifying, repairing, pruning and retiring stores
 * status    how far archiving is, and what happens next to a file
 * copy      copying files from the volume into a store
 * past      the past of a user's own files
 * stage     writing contents from the stores back into the volume
 * release   freeing the space of archived files
 * movers    letting the agents of other hosts move data
 * restore   turning a state of the catalog into a volume or into files
 * gate      the second witness before contents are destroyed
 * files     which copies a file has and needs
 * review    keeping the marks of files up to date
 * rules     which rule applies to a file
 * pool      all stores of a volume together: settings, health, reading a copy
 * roster    which agent has which role, and whether all hosts see the same stores
 * record    what the volume notes about each store
 * space     who lacks room on the data device
 * ask       questions from users to the agent
 * report    logs, counters and troubles
 * volume    access to files by inode number
 * catalog   names and attributes at many moments
 * store     the objects and control data of one store
 * segment   sorted records in immutable objects, and sorting
 * storage   objects in directories, and in buckets (storage.s3)
 * transfer  how many transfers are in flight, their memory and their rate
 * threads   the thread pool, which also runs in simulations
 * </pre>
 *
 * <p>A package imports only from those below it in this list. The packages in {@link org.scoutfs.archive.tape} are
 * above all of them: agent, cartridges, drives, jobs, kind, layout, maintenance, rebuild, recall, status and write.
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
