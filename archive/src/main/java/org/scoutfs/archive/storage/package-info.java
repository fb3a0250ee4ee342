/**
 * Keeps the objects of an archive store, behind the interface {@link org.scoutfs.archive.storage.ObjectStorage}. This
 * package does not interpret their contents.
 *
 * <p>A place without a scheme is a {@link org.scoutfs.archive.storage.DirectoryStorage}. Every other place belongs to a
 * {@link org.scoutfs.archive.storage.StorageKind}, which has a package of its own. These classes do the jobs that all
 * remote kinds share:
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
