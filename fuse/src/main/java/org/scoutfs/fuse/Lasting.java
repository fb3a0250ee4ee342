package org.scoutfs.fuse;

import org.scoutfs.ledger.Ledger;

/**
 * What a mount needs that is to outlive its daemon (spec/fuse/restarts.md).
 *
 * @param ledger the same as that of the file system below
 * @param tellsAtClose close(2) can tell of changes that a crash has lost, which costs a request for each close of a
 *     file that is open for writing. Else write(2) tells
 */
public record Lasting(Ledger ledger, boolean tellsAtClose) {}
