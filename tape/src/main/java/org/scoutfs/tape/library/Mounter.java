package org.scoutfs.tape.library;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.device.Reaction;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.Request.Claim;
import org.scoutfs.tape.library.Request.Goal;

/**
 * Carries out one call that needs drives, in the caller's thread: waits in the queue, loads the cartridges, and tries
 * other drives after failures.
 */
final class Mounter {
    private final Bays bays;
    private final Loader loader;
    private final Health health;
    private final BooleanSupplier cancel;

    /**
     * The failed loads of this call. Whether drive or cartridge is to blame is known only after another drive has
     * tried.
     */
    private final Map<Claim, IOException> failures = new LinkedHashMap<>();

    Mounter(Bays bays, Loader loader, BooleanSupplier cancel) {
        this.bays = bays;
        this.loader = loader;
        this.health = new Health(bays);
        this.cancel = cancel;
    }

    /** Mounts cartridges, and returns the mounts in the order of the barcodes. */
    List<Mount> mount(Goal goal, List<String> barcodes) throws IOException {
        Request request = enqueue(goal, barcodes);
        try {
            while (true) {
                bays.await(() -> isGranted(request), cancel);
                if (request.emptiesFirst) {
                    empty(request.claims.getFirst().bay());
                } else if (loadAll(request)) {
                    return handOver(request);
                }
                bays.change(() -> giveBack(request));
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            bays.throwIfCancelled(Loader.NEVER);
            throw blameCartridge(request, e);
        } finally {
            leave(request);
        }
    }

    void export(String barcode) throws IOException {
        Request request = enqueue(Goal.TAKE_OUT, List.of(barcode));
        try {
            while (true) {
                bays.await(() -> isGranted(request) || bays.dispatch().holderOf(barcode) == null, cancel);
                List<Claim> claims = bays.read(() -> List.copyOf(request.claims));
                if ((claims.isEmpty() || empty(claims.getFirst().bay())) && loader.export(barcode, cancel)) {
                    return;
                }
                bays.change(() -> giveBack(request));
            }
        } finally {
            leave(request);
        }
    }

    /**
     * Takes the cartridge out of a claimed drive. If that fails, takes the drive out of service, notes its cartridge as
     * stuck, and returns false.
     */
    boolean empty(Bay bay) throws IOException {
        for (int attempt = 1; ; attempt++) {
            IOException failure;
            try {
                if (!health.isReachable(bay)) {
                    throw new MoveException(bays.read(() -> bay.problem));
                }
                String barcode = bay.barcode;
                loader.empty(bay, cancel);
                bays.change(() -> bays.stock.unstick(barcode));
                return true;
            } catch (TapeException | MoveException e) {
                failure = e;
            }
            bays.throwIfCancelled(cancel);
            // Any failure gets a second attempt: after a reset, a drive threads the cartridge that it had ejected.
            if (attempt >= (failure instanceof TapeException e && Health.isTransient(e) ? Health.ATTEMPTS : 2)) {
                health.stuckInDrive(bay, failure);
                health.readAlerts(bay);
                return false;
            }
            if (Health.needsReopening(failure)) {
                bay.device().close();
            }
        }
    }

    private Request enqueue(Goal goal, List<String> barcodes) {
        Request request = new Request(goal, barcodes, bays.clock.nanoTime());
        bays.change(() -> {
            for (String barcode : barcodes) {
                // Drives that have refused the cartridge are excluded, unless no other drive is left.
                if (bays.all.stream().anyMatch(bay -> bays.isUsable(bay) && !bay.refused.contains(barcode))) {
                    bays.all.stream()
                            .filter(bay -> bay.refused.contains(barcode))
                            .forEach(request.excluded(barcode)::add);
                }
            }
            barcodes.forEach(barcode -> excludeDoubted(request, barcode));
            bays.queue.add(request);
        });
        return request;
    }

    /**
     * Excludes the drive in which a cartridge had its last error, if the other drives are enough for the request.
     * Called under the lock.
     */
    private void excludeDoubted(Request request, String barcode) {
        List<Bay> doubted = bays.doubts.get(barcode);
        if (doubted == null || request.goal != Goal.MOUNT) {
            return;
        }
        List<Bay> excluded = request.excluded(barcode);
        excluded.add(doubted.getLast());
        long drives = request.barcodes.stream()
                .flatMap(one -> bays.dispatch().candidates(request, one).stream())
                .distinct()
                .count();
        if (drives < request.barcodes.size()
                || bays.dispatch().candidates(request, barcode).isEmpty()) {
            excluded.removeLast();
        }
    }

    /** Returns whether a request has received its drives, and throws if waiting cannot help. Called under the lock. */
    private boolean isGranted(Request request) throws IOException {
        if (!request.claims.isEmpty()) {
            return true;
        }
        Set<Bay> drives = new HashSet<>();
        for (String barcode : request.barcodes) {
            if (request.goal != Goal.MOUNT_INSERTED && !bays.stock.present().contains(barcode)) {
                throw bays.stock.absent(barcode);
            }
            List<Bay> candidates = bays.dispatch().candidates(request, barcode);
            if (request.goal != Goal.TAKE_OUT && candidates.isEmpty()) {
                throw noDrive(barcode);
            }
            drives.addAll(candidates);
        }
        if (request.barcodes.size() > 1 && drives.size() < 2) {
            throw new IOException("two drives are needed for " + ShownText.of(String.join(" and ", request.barcodes))
                    + ", and only one is in service for them; 'scoutfs tape status' shows the drives");
        }
        return false;
    }

    private IOException noDrive(String barcode) {
        IOException last = lastFailure(barcode);
        if (last != null) {
            return last;
        }
        List<String> reasons = bays.all.stream()
                .map(bay -> bay + (bay.problem.isEmpty() ? " is drained, or cannot use it" : ": " + bay.problem))
                .toList();
        return new IOException("no drive can take the cartridge " + ShownText.of(barcode) + ": "
                + (reasons.isEmpty() ? bays.state().problem() : String.join("; ", reasons)));
    }

    private @Nullable IOException lastFailure(String barcode) {
        return failures.entrySet().stream()
                .filter(failure -> failure.getKey().barcode().equals(barcode))
                .map(Map.Entry::getValue)
                .reduce((_, later) -> later)
                .orElse(null);
    }

    /** Returns the exception for a failed mount. If no drive could load the cartridge, notes it as stuck. */
    private IOException blameCartridge(Request request, IOException e) {
        for (String barcode : request.barcodes) {
            boolean blamed = e instanceof TapeException drive
                    ? drive.reaction() == Reaction.CARTRIDGE
                    : e.getCause() instanceof TapeException robot && robot.reaction() != Reaction.WAIT;
            if (blamed && e.equals(lastFailure(barcode)) && !barcode.isEmpty()) {
                health.doesNotLoad(barcode, e);
                return bays.read(() -> bays.stock.absent(barcode));
            }
        }
        return e;
    }

    private boolean loadAll(Request request) throws IOException {
        for (Claim claim : request.claims) {
            try {
                if (!load(claim)) {
                    return false;
                }
            } catch (TapeException | MoveException e) {
                bays.throwIfCancelled(cancel);
                failures.put(claim, e);
                bays.change(() -> request.excluded(claim.barcode()).add(claim.bay()));
                if ((e instanceof MoveException ? e.getCause() : e) instanceof TapeException cause) {
                    health.failed(claim.bay(), claim.barcode(), cause);
                }
                health.readAlerts(claim.bay());
                return false;
            }
        }
        return true;
    }

    /** Loads a cartridge into the drive that was claimed for it. Returns false if the drive is now out of service. */
    private boolean load(Claim claim) throws IOException {
        Bay bay = claim.bay();
        for (int attempt = 1; attempt <= Health.ATTEMPTS; attempt++) {
            boolean occupied = loader instanceof Robot && bay.full && !bay.barcode.equals(claim.barcode());
            if (!health.isReachable(bay) || occupied && !empty(bay)) {
                return false;
            }
            try {
                // Reserves the drive again, because it forgets its reservation when it loses power.
                bay.device().reserve(false);
                if (loader.load(bay, claim.barcode(), cancel)) {
                    return true;
                }
            } catch (TapeException e) {
                if (Health.needsReopening(e)) {
                    bay.device().close();
                }
                if (attempt == Health.ATTEMPTS || !Health.isTransient(e)) {
                    throw e;
                }
                bays.change(() -> bay.errors++);
            }
        }
        throw new MoveException(bay + " gets other cartridges than " + ShownText.of(claim.barcode())
                + "; stop any other program that moves cartridges in this library");
    }

    private List<Mount> handOver(Request request) throws IOException {
        failures.forEach((claim, why) -> {
            if (!bays.read(() -> claim.bay().refused.contains(claim.barcode()))) {
                health.countStrike(claim.bay(), why);
            }
        });
        List<Mount> mounts = new ArrayList<>();
        for (Claim claim : request.claims.stream()
                .sorted(Comparator.comparingInt(claim -> request.barcodes.indexOf(claim.barcode())))
                .toList()) {
            mounts.add(new Mount(bays, loader, claim));
        }
        bays.change(() -> {
            for (Claim claim : request.claims) {
                claim.bay().mounted = true;
                claim.bay().refused.remove(claim.barcode());
                bays.stock.loaded(claim.barcode());
            }
            request.claims.clear();
            bays.queue.remove(request);
        });
        return List.copyOf(mounts);
    }

    private void leave(Request request) {
        bays.change(() -> {
            giveBack(request);
            bays.queue.remove(request);
        });
    }

    private void giveBack(Request request) {
        request.claims.forEach(claim -> bays.free(claim.bay()));
        request.claims.clear();
    }
}
