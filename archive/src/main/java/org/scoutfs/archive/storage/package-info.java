/**
 * Where the objects of an archive store are: {@link org.scoutfs.archive.storage.ObjectStorage}. What objects mean is
 * none of its business.
 *
 * <p>A place without a scheme is a {@link org.scoutfs.archive.storage.DirectoryStorage}. Every other place belongs to a
 * {@link org.scoutfs.archive.storage.StorageKind}, which has a package of its own. What all remote kinds need stands
 * here once:
 *
 * <pre>
 * job                            class            what a kind supplies
 * timeout, retries, deadline     RetriedRequests  a Classifier of its failures
 * locks                          Leases           TaggedObjects: a read and a conditional write
 * the agent's credentials        AgentVariables   which variables are credentials
 * </pre>
 */
@NullMarked
package org.scoutfs.archive.storage;

import org.jspecify.annotations.NullMarked;
