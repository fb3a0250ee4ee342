/**
 * What is wrong with the mounts of this host, their volumes and archive stores: for all that show it to people or
 * programs. {@link org.scoutfs.common.mounts.MountReader} and {@link org.scoutfs.app.facts.Stores} collect the facts,
 * each of which is a {@link org.scoutfs.app.facts.Fact}: known, or unknown with a cause.
 * {@link org.scoutfs.app.facts.ArchiveStatus} is the one record of the archives, which {@code status}, {@code top}, the
 * page and the metrics only format. {@link org.scoutfs.app.facts.StoreTable} puts those of stores into words, and
 * {@link org.scoutfs.app.facts.Problem} finds in the answers what somebody has to do something about, with the names
 * and limits of the alerts in {@code packaging/monitoring}.
 */
@NullMarked
package org.scoutfs.app.facts;

import org.jspecify.annotations.NullMarked;
