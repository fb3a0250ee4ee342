/**
 * The archive: an agent copies the changed files of a volume into stores, releases their space, and stages them when
 * programs need them. The commands are in {@code org.scoutfs.app.archive}; formats and races are in
 * docs/dev/archive-store.md.
 *
 * <pre>
 * agent                      the threads of "archive run"
 * copy    release   stage    volume to store; freeing space; store to volume
 * rules   review    ask      which rule a file has; keeping its marks true; answers to users
 * verify  prune     restore  reading back; freeing the store; a state to a volume or to files
 * record  report    status   what the volume notes of its stores; failures and counts; how far it all is
 * volume  catalog   store    files by inode number; names at many moments; objects and control data
 * tape    cartridges         writing and reading at the drives; the control data of tape stores
 * storage                    directories and buckets
 * </pre>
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
 *       it. What an offline block holds does not change until it is staged.
 *   <li>Prune removes nothing that a file or a kept state names. It moves contents, and changes no record.
 *   <li>Only contents are ever cold, and only staging, verifying and restoring order their restore.
 *   <li>An {@code FsException} of a mount that lives is one file's failure, an {@code ObjectException} one object's:
 *       cold, damaged, unreadable or rejected. It is counted and named, and the others go on. Any other
 *       {@code IOException} means that the store is down: nothing counts as missing, and programs go on waiting.
 *   <li>Staging leaves a reserve of the data device to writers.
 *   <li>A file that a store lacks because of a rule has a mark that says so, before the position is behind it. An entry
 *       of an index is a candidate: nothing is released or staged by it before the file's attributes confirm it.
 * </ol>
 */
@NullMarked
package org.scoutfs.archive;

import org.jspecify.annotations.NullMarked;
