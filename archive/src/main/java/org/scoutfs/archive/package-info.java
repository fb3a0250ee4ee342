/**
 * The archive: an agent copies the changed files of a volume into stores, releases their space, and stages them when
 * programs need them. The commands are in {@code org.scoutfs.app.archive}; formats and races are in
 * docs/dev/archive-store.md.
 *
 * <pre>
 * agent     the sessions and tasks of "archive run"
 * verify    reading copies back, and repairing them
 * retire    giving another store all that one store has
 * copy      from the volume into a store
 * history   the past of a user's own files
 * stage     from the stores into the volume
 * release   freeing the space of archived files
 * status    how far it all is, and what happens next to a file
 * restore   from a state to a volume or to files
 * files     which copies a file has and needs
 * review    keeping the marks of files true
 * prune     freeing space in a store
 * rules     which rule a file has
 * stores    the stores of a volume together: settings, health, reading a copy
 * record    what the volume notes of each store
 * space     who lacks room on the data device
 * ask       questions of users to the agent
 * report    logs, counts and troubles
 * volume    files by inode number
 * catalog   names and attributes at many moments
 * store     the objects and control data of one store
 * storage   directories, and buckets in storage.s3
 * transfer  how many transfers are in flight, their memory and their rate
 * </pre>
 *
 * <p>A package imports only from those below it. The packages in {@link org.scoutfs.archive.tape} stand above all of
 * them.
 *
 * <h2>What is true at any moment</h2>
 *
 * <ol>
 *   <li>Contents are found by the digest in a file's own record, never by number, version, size or time. No object is
 *       replaced by other contents, and no byte is staged or restored whose checksum was not compared.
 *   <li>An object is durable before a record names it. A record is durable before the position is behind its file; a
 *       file behind it without a record is listed in the position.
 *   <li>A position or a state counts only for a volume that has the store's token. Any other begins a new history, and
 *       the states before stay. States are ordered by number, not by time.
 *   <li>A file is released only at the version of its records, after each copy was found durable, sound and equal to
 *       it. For a copy in a bucket, staging within the last hour counts as finding it sound, and by a setting so does
 *       the server's checksum. What an offline block holds does not change until it is staged.
 *   <li>A copy counts only if its store is active or retiring, and it is not known to be damaged. A file needs a copy
 *       in each store of its rule, also in one that cannot be opened now.
 *   <li>Prune removes nothing that a file or a kept state names, except that a full store may give up the copies of
 *       removed files when no past is to be kept. It moves contents, and changes no record.
 *   <li>Only contents are ever cold, and only staging, verifying, restoring and copying between stores order their
 *       restore.
 *   <li>An {@code FsException} of a mount that lives is one file's failure, an {@code ObjectException} one object's:
 *       cold, damaged, unreadable or rejected. It is counted and named, and the others go on. Any other
 *       {@code IOException} means that the store is down: nothing counts as missing, and programs go on waiting.
 *   <li>A store that hangs holds up only the files that need it.
 *   <li>Staging leaves a reserve of the data device to writers. If these wait for space, they leave one to recalls
 *       instead. No demand for space overrides a pin, a rule or the check of a copy.
 *   <li>A file that a store lacks because of a rule has a mark that says so, before the position is behind it. An entry
 *       of an index is a candidate: nothing is released or staged by it before the file's attributes confirm it.
 * </ol>
 */
@NullMarked
package org.scoutfs.archive;

import org.jspecify.annotations.NullMarked;
