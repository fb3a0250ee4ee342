/**
 * Stores whose contents are on cartridges. docs/dev/tape-store.md has their formats, and says how they work.
 *
 * <pre>
 * agent                      what an agent does with the drives of its host
 * maintenance                checking, emptying and giving up cartridges
 * jobs     write             how commands reach the drives; batches of files
 * rebuild  recall  kind      rebuilding a warm place from tape; recalls; the archive's entry point to tape
 * drives   status            writing and reading at the drives; the status that any host can read
 * layout                     a copy on tape, seen as an object
 * cartridges                 the control data in the warm place
 * </pre>
 *
 * <p>A package imports only from the lines below its own. No other package of the archive imports any of these
 * packages. The rest of the archive reaches tape through its own interfaces: {@code TapeKind} is found as a service,
 * and the command gives the agent {@code TapeWork} as its {@code Devices}.
 */
@NullMarked
package org.scoutfs.archive.tape;

import org.jspecify.annotations.NullMarked;
