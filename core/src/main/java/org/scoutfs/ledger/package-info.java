/**
 * Memory that outlives the daemon of a mount, on floor 1: what its successor needs to go on
 * (spec/fuse/restarts.md#the-ledger).
 *
 * <p>{@link org.scoutfs.ledger.Ledger} has the format. Each part of a mount keeps its own notes in it, as
 * {@link org.scoutfs.ledger.Records}. {@link org.scoutfs.ledger.LedgerFile} is the memory of a real daemon.
 * {@link org.scoutfs.ledger.Takeover} sees to it that one daemon at a time has the mount.
 *
 * <p><b>Invariant.</b> The process may be killed between any two stores. So a record counts from the store of its first
 * word on, and a note is made before the message that depends on it is sent.
 */
@NullMarked
package org.scoutfs.ledger;

import org.jspecify.annotations.NullMarked;
