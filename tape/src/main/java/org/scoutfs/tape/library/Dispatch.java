package org.scoutfs.tape.library;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.library.Request.Claim;
import org.scoutfs.tape.library.Request.Goal;

/**
 * One pass over the queue that gives free drives to mount requests, oldest first. A request gets all its drives or
 * none, and the drives that it could have had are withheld from later requests.
 */
final class Dispatch {
    private final List<Bay> bays;
    private final Predicate<Bay> usable;
    private final List<Request> queue;
    private final Set<Bay> kept = new HashSet<>();
    private final Set<String> keptBarcodes = new HashSet<>();

    Dispatch(List<Bay> bays, Predicate<Bay> usable, List<Request> queue) {
        this.bays = bays;
        this.usable = usable;
        this.queue = queue;
    }

    void run(Predicate<String> present) {
        for (Request request : queue) {
            request.waitsFor.clear();
            if (request.claims.isEmpty()
                    && request.barcodes.stream().allMatch(barcode -> canServe(request, barcode, present))) {
                serve(request);
                keptBarcodes.addAll(request.barcodes);
            }
        }
    }

    /** Returns the drives that a request may still try for a cartridge. */
    List<Bay> candidates(Request request, String barcode) {
        return bays.stream()
                .filter(bay -> usable.test(bay) && !request.excluded(barcode).contains(bay))
                .toList();
    }

    @Nullable
    Bay holderOf(String barcode) {
        return barcode.isEmpty()
                ? null
                : bays.stream().filter(bay -> bay.has(barcode)).findFirst().orElse(null);
    }

    /**
     * Returns whether a request can still be served for a cartridge. If not, the thread that made the request is about
     * to end it.
     */
    private boolean canServe(Request request, String barcode, Predicate<String> present) {
        return request.goal == Goal.TAKE_OUT
                ? present.test(barcode) && holderOf(barcode) != null
                : (barcode.isEmpty() || present.test(barcode))
                        && !candidates(request, barcode).isEmpty();
    }

    private void serve(Request request) {
        List<Claim> claims = new ArrayList<>();
        List<String> barcodes = new ArrayList<>(request.barcodes);
        // The cartridge that fewer drives can take chooses first.
        barcodes.sort(
                Comparator.comparingInt(barcode -> candidates(request, barcode).size()));
        for (String barcode : barcodes) {
            Bay holder = holderOf(barcode);
            boolean ours = claims.stream().anyMatch(claim -> claim.bay().equals(holder));
            if (holder != null && !ours && !isFree(holder)) {
                request.waitsFor.add(holder);
                continue;
            }
            if (keptBarcodes.contains(barcode)) {
                continue;
            }
            Bay best = request.goal == Goal.TAKE_OUT ? null : best(request, barcode);
            if (holder != null && !holder.equals(best)) {
                claims.forEach(claim -> kept.remove(claim.bay()));
                grant(request, List.of(new Claim(holder, "")), true);
                return;
            }
            if (best == null) {
                request.waitsFor.addAll(candidates(request, barcode));
            } else {
                kept.add(best);
                claims.add(new Claim(best, barcode));
            }
        }
        if (claims.size() == barcodes.size()) {
            grant(request, claims, false);
        }
    }

    private @Nullable Bay best(Request request, String barcode) {
        return candidates(request, barcode).stream()
                .filter(this::isFree)
                .min(Comparator.<Bay, Boolean>comparing(
                                bay -> !bay.has(barcode) && request.barcodes.contains(bay.barcode))
                        .thenComparing(bay -> bay.avoided.contains(barcode))
                        .thenComparing(bay -> !bay.barcode.equals(barcode))
                        .thenComparing(bay -> bay.full)
                        .thenComparing(bay -> queue.stream().anyMatch(other -> other.barcodes.contains(bay.barcode)))
                        .thenComparingLong(bay -> bay.idleSinceNanos - request.sinceNanos))
                .orElse(null);
    }

    private boolean isFree(Bay bay) {
        return !bay.claimed && !kept.contains(bay);
    }

    private static void grant(Request request, List<Claim> claims, boolean emptiesFirst) {
        request.waitsFor.clear();
        request.claims.addAll(claims);
        request.emptiesFirst = emptiesFirst;
        for (Claim claim : claims) {
            claim.bay().claimed = true;
            claim.bay().claimedFor = claim.barcode();
        }
    }
}
