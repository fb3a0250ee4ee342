package org.scoutfs.tape.library;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A caller's place in the queue for drives. Fields change under the lock of {@link Bays}. */
final class Request {
    /** A bay for a cartridge. */
    record Claim(Bay bay, String barcode) {}

    enum Goal {
        MOUNT,
        /** Its barcode is empty. */
        MOUNT_INSERTED,
        /** The cartridge is in no drive. */
        TAKE_OUT
    }

    final Goal goal;
    final List<String> barcodes;
    final long sinceNanos;

    /** The bays that it holds. */
    final List<Claim> claims = new ArrayList<>();

    /** Whether its one claim is a bay that it has to empty, before it waits again. */
    boolean emptiesFirst;

    /** The bays whose release would help it. */
    final Set<Bay> waitsFor = new HashSet<>();

    private final Map<String, List<Bay>> excluded = new HashMap<>();

    Request(Goal goal, List<String> barcodes, long sinceNanos) {
        this.goal = goal;
        this.barcodes = barcodes;
        this.sinceNanos = sinceNanos;
    }

    /** The bays that are not tried for this cartridge, or not again. */
    List<Bay> excluded(String barcode) {
        return excluded.computeIfAbsent(barcode, _ -> new ArrayList<>());
    }
}
