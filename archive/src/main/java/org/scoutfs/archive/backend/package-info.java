/**
 * Keeps the objects of an archive store, behind the interface {@link org.scoutfs.archive.backend.ObjectStorage}. This
 * package does not interpret their contents.
 *
 * <p>A place without a scheme is a {@link org.scoutfs.archive.backend.DirectoryStorage}. Every other place belongs to a
 * {@link org.scoutfs.archive.backend.StorageKind}, which has a package of its own. These classes do the jobs that all
 * remote kinds share:
 *
 * <pre>
 * job                            class            what a kind supplies
 * timeout, retries, deadline     RetriedRequests  a Classifier of its failures
 * locks                          Leases           TaggedObjects: a read and a conditional write
 * the agent's credentials        AgentVariables   which variables are credentials
 * </pre>
 *
 * <h2>Transfers</h2>
 *
 * <p>Several transfers to and from a store are in flight at once, for all kinds of storage and all jobs
 * (docs/dev/decisions/0055-transfers-in-flight.md).
 *
 * <p>Each store has a {@link org.scoutfs.archive.backend.StoreLink} for each direction. A link hands out slots. A slot
 * is the right to run one transfer, of a file or of a part, and reserves memory for it. The link's {@code Depth} finds
 * out how many slots help, and the link itself limits the bytes per second. One
 * {@link org.scoutfs.archive.backend.MemoryBudget} limits the memory of all links.
 *
 * <p><b>Invariant.</b> No job needs a slot that another job has. A thread that gets no slot does its transfer itself.
 * Only a copy into a store waits for a slot, and only for other copies into that store. So a store that hangs stops no
 * other store, whatever memory it holds.
 *
 * <p><b>Lock order.</b> First a link, then the budget. No lock is held during a transfer.
 *
 * <h2>Encryption</h2>
 *
 * <p>{@code AgeKey}, {@code AgeChunks} and {@code AgeWriter} have the keys of encrypted stores, and the <a
 * href="https://c2sp.org/age">age format</a> of their objects. They know nothing of stores: {@code EncryptedStorage}
 * applies them. The ciphers come from the JDK, and the header from the library jagged.
 *
 * <ul>
 *   <li>Each write of an object has a new random key, so no nonce repeats.
 *   <li>Anybody with the public key can make an age file. So a header counts only with the proof of its origin, which
 *       is checked before it is parsed.
 *   <li>A secret key leaves {@link org.scoutfs.archive.backend.AgeKey} in no text and no exception.
 * </ul>
 */
@NullMarked
package org.scoutfs.archive.backend;

import org.jspecify.annotations.NullMarked;
