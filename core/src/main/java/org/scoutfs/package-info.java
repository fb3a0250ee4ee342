/**
 * ScoutFS in Java: the engine. This package holds no code; its subpackages stand on floors, and each imports only from
 * floors below its own ({@code FloorsTest} holds it).
 *
 * <pre>
 *  12  mount bulk          builds every part, the composition root; trees of files in large batches
 *      ioctl               numbers and structures of the ioctls
 *  11  vfs catalog         the API of all doors; what files are, kept outside of a volume
 *  10  fs                  inodes, directories, names, extents, attributes
 *   9  item                item cache and forest
 *   8  trans               transactions of one mount
 *   7  lock                lock client
 *      filelock            the locks that programs take on files
 *   6  client              connection to the current server
 *   5  server              the leader's services
 *      image repair        copies of metadata; repairing volumes at rest
 *   4  quorum net check    election; framed connections; invariants of a volume at rest
 *   3  alloc srch          free space; srch files
 *   2  btree               trees on blocks
 *   1  block ledger        block cache; notes for the next daemon of a mount
 *   0  device host format  devices; the surrounding machine; structures and bytes
 *      libc error counter  functions of the C library; the vocabulary of all floors
 * </pre>
 */
@NullMarked
package org.scoutfs;

import org.jspecify.annotations.NullMarked;
