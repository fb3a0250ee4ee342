/**
 * The second witness for all that destroys states and contents (docs/dev/decisions/0060-a-second-witness.md).
 *
 * <p>Prune and repack decide from the side of files and states what is wanted. This package asks from the other side:
 * an object or a cartridge says which inodes and data versions it holds, and {@link org.scoutfs.archive.gate.Witness}
 * says whether a file or the past still wants one. It computes its own cut-off, and reads states as a restore does. It
 * repeats rules of the join on purpose, and must not use it: {@code AppFloorsTest} checks that, and that no contents
 * are destroyed in any other way.
 */
@NullMarked
package org.scoutfs.archive.gate;

import org.jspecify.annotations.NullMarked;
