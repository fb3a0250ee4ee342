package org.scoutfs.fuse;

import org.scoutfs.fuse.restart.Flushes;
import org.scoutfs.ledger.Ledger;

/**
 * What a mount needs that is to outlive its daemon (spec/fuse/restarts.md).
 *
 * @param ledger the same as that of the file system below
 * @param flushes which calls of close(2) can tell of changes that a crash has lost
 */
public record Lasting(Ledger ledger, Flushes.Policy flushes) {}
