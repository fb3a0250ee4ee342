package org.scoutfs.tape.library;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A caller's entry in the queue for drives. Fields change under the lock of {@link Bays}. */
final class Request {
    /** A drive that is claimed for a cartridge. */
    record Claim(Bay bay, String barcode) {}

    enum Goal {
        MOUNT,
        /** Mount whichever cartridge is in the drive. The request's barcode is empty. */
        MOUNT_INSERTED,
        /** Take the cartridge out of its drive, if it is in one. */
        TAKE_OUT
    }

    final Goal goal;
    final List<String> barcodes;
    final long sinceNanos;

    /** The drives that this request has claimed, each with its cartridge. */
    final List<Claim> claims = new ArrayList<>();

    /** Whether the request has claimed only a drive that it must empty, and then waits again. */
    boolean emptiesFirst;

    /** The drives that would help this request if they became free. */
    final Set<Bay> waitsFor = new HashSet<>();

    private final Map<String, List<Bay>> excluded = new HashMap<>();

    Request(Goal goal, List<String> barcodes, long sinceNanos) {
        this.goal = goal;
        this.barcodes = barcodes;
        this.sinceNanos = sinceNanos;
    }

    /** Returns the modifiable list of bays that this request must not try, or try again, for a cartridge. */
    List<Bay> excluded(String barcode) {
        return excluded.computeIfAbsent(barcode, _ -> new ArrayList<>());
    }
}
