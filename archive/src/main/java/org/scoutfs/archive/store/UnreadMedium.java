package org.scoutfs.archive.store;

import org.scoutfs.common.output.Amounts;

/**
 * The cartridge of a store that has waited longest for a verification.
 *
 * @param seconds the Unix time at which it was last verified, or first written
 */
public record UnreadMedium(String barcode, long seconds) {

    /**
     * Returns a message for the administrator if the cartridge is overdue; empty if it is not, or if the maximum age is
     * 0.
     */
    public String problem(long maxAgeSeconds, long nowSeconds) {
        return maxAgeSeconds == 0 || seconds >= nowSeconds - maxAgeSeconds
                ? ""
                : "the cartridge " + barcode + " was not verified for more than " + Amounts.longDuration(maxAgeSeconds)
                        + ": run 'scoutfs archive verify --cartridges --older-than TIME'";
    }
}
