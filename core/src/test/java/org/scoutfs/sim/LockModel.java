package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.HostClock;
import org.scoutfs.sim.LockCall.Kind;

/**
 * The file locks of all programs as they were told, and what has to hold for each answer. Rules about time hold only in
 * a calm phase. Used by one thread at a time.
 */
final class LockModel {
    /** Far less than the leader's poll, which would hide a lost wake-up. */
    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** In a calm phase the leader knows of a request, or of its end, after this time. */
    private static final long MESSAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** Grants whose requests have reached the leader before the release has. */
    private static final int MAX_OVERTAKEN = 2;

    /** How often each thing has happened. */
    final SortedMap<String, Integer> events = new TreeMap<>();

    private final HostClock clock;
    private final List<LockOwner> owners = new ArrayList<>();
    private final Map<LockOwner, LockCall> calls = new LinkedHashMap<>();

    /** For whom each owner has waited for a range since the last calm phase began, and until when. */
    private final Map<LockOwner, Map<LockOwner, Long>> waitedFor = new HashMap<>();

    private @Nullable String finding;
    private @Nullable String calmFinding;
    private boolean calm;

    LockModel(HostClock clock) {
        this.clock = clock;
    }

    void add(LockOwner owner) {
        owners.add(owner);
    }

    void count(String event) {
        events.merge(event, 1, Integer::sum);
    }

    void found(String what) {
        if (finding == null) {
            finding = what;
        }
    }

    /** It counts if the phase stays calm to its end. */
    void foundIfCalm(String what) {
        if (calm && calmFinding == null) {
            calmFinding = "without faults, " + what;
        }
    }

    void check() throws Finding {
        if (finding != null) {
            throw new Finding(finding);
        }
    }

    /** No call is in flight. */
    void beginCalm() {
        calm = true;
        waitedFor.clear();
    }

    /** @param undisturbed false if a host was fenced late, for a fault from before */
    void endCalm(boolean undisturbed) {
        if (undisturbed) {
            count("calm phases");
            if (calmFinding != null) {
                found(calmFinding);
            }
        }
        calm = false;
        calmFinding = null;
    }

    List<LockCall> inFlight() {
        return List.copyOf(calls.values());
    }

    LockCall begin(LockOwner owner, Kind kind, int file, RangeLock lock) {
        if (kind != Kind.TEST && lock.flock() && lock.exclusive() && owner.hasSharedFlock(file)) {
            drop(owner, file, lock);
        }
        LockCall call = new LockCall(owner, kind, file, lock, clock.nanoTime());
        call.steadyObstacles.addAll(owners);
        calls.put(owner, call);
        update();
        return call;
    }

    /** The daemon has died, and the call is repeated with the next one. */
    void repeat(LockCall call, boolean maybeGranted) {
        call.maybeGranted |= maybeGranted && call.kind != Kind.TEST;
        update();
    }

    /** Its host is gone. */
    void abandon(LockCall call) {
        // The mount may keep what it has granted until its farewell.
        if (!call.maybeGranted) {
            calls.remove(call.owner);
        }
    }

    void end(LockCall call, LockCall.Result result) {
        update();
        if (call.owner.host.holds()) {
            judge(call, result);
        }
        calls.remove(call.owner);
        if (result == LockCall.Result.FREE && call.kind != Kind.TEST) {
            call.owner.take(call.file, call.lock);
        }
        update();
    }

    void drop(LockOwner owner, int file, RangeLock range) {
        update();
        owner.drop(file, range);
        update();
    }

    private void judge(LockCall call, LockCall.Result result) {
        switch (result) {
            case FREE -> {
                if (call.kind != Kind.TEST) {
                    granted(call);
                } else if (!call.steadyObstacles.isEmpty()) {
                    found("the " + call + " misses the lock of " + call.steadyObstacles);
                }
            }
            case BUSY -> {
                count("refusals");
                if (!call.metObstacle) {
                    found("the " + call + " is refused without a reason");
                }
            }
            case DEADLOCK -> {
                count("deadlocks");
                // With faults, the leader can learn at any later time that a wait has ended.
                if (!isInCircle(call.owner, 0)) {
                    found("the " + call + " gets EDEADLK without a circle");
                } else if (!isInCircle(call.owner, clock.nanoTime() - MESSAGE_NANOS)) {
                    foundIfCalm("the " + call + " gets EDEADLK for a circle that has ended");
                }
            }
            case INTERRUPTED -> count("interrupts");
        }
    }

    private void granted(LockCall call) {
        count(call.kind == Kind.WAIT && call.metObstacle ? "grants after a wait" : "grants at once");
        for (LockOwner other : owners) {
            if (isSurelyInTheWay(other, call)) {
                found("two owners hold conflicting locks: the " + call + " is granted against " + other);
            }
        }
        for (LockCall older : calls.values()) {
            if (calm
                    && older.kind == Kind.WAIT
                    && older.freeSinceNanos >= 0
                    // As on Linux, a request that is free first is granted although an older one still waits.
                    && older.freeSinceNanos <= call.freeSinceNanos
                    && older.startNanos + MESSAGE_NANOS < call.startNanos
                    && older.conflictsWith(call)
                    && !call.owner.excludes(older.file, older.lock)
                    && ++older.overtaken > MAX_OVERTAKEN) {
                foundIfCalm("the " + older + " is overtaken " + older.overtaken + " times, last by the " + call);
            }
        }
    }

    /** A call in flight may have weakened its owner's lock already. */
    private boolean isSurelyInTheWay(LockOwner other, LockCall call) {
        if (other == call.owner || !other.host.holds() || !other.excludes(call.file, call.lock)) {
            return false;
        }
        LockCall own = calls.get(other);
        boolean weakens = own != null
                && own.kind != Kind.TEST
                && own.file == call.file
                && own.lock.overlaps(call.lock)
                && !own.lock.excludes(call.lock);
        return !weakens;
    }

    private boolean mayBeInTheWay(LockOwner other, LockCall call) {
        LockCall own = calls.get(other);
        return other != call.owner
                && (other.excludes(call.file, call.lock)
                        || (own != null && own.maybeGranted && own.conflictsWith(call)));
    }

    /** Notes for each call what is in its way now. Called before and after each change. */
    void update() {
        owners.removeIf(owner -> owner.host.isGone());
        calls.keySet().retainAll(owners);
        calls.values().forEach(this::update);
    }

    private void update(LockCall call) {
        long now = clock.nanoTime();
        boolean free = true;
        for (LockOwner other : owners) {
            if (mayBeInTheWay(other, call)) {
                free = false;
                // A lock is gone when close(2) has returned, unless a fault holds the release up.
                call.metObstacle |= !(calm && other.closing == call.file);
                if (call.kind == Kind.WAIT && !call.lock.flock()) {
                    waitedFor.computeIfAbsent(call.owner, _ -> new HashMap<>()).put(other, now);
                }
            }
        }
        call.steadyObstacles.removeIf(other -> !isSurelyInTheWay(other, call));
        if (!free && call.kind == Kind.WAIT) {
            call.freeSinceNanos = -1;
        } else if (call.freeSinceNanos < 0) {
            call.freeSinceNanos = now;
        } else if (calm && now - call.freeSinceNanos > HANDOVER_NANOS) {
            foundIfCalm("the " + call + " could have ended a second ago");
        }
    }

    private boolean isInCircle(LockOwner owner, long sinceNanos) {
        Set<LockOwner> reached = new HashSet<>();
        List<LockOwner> open = new ArrayList<>(List.of(owner));
        while (!open.isEmpty()) {
            waitedFor.getOrDefault(open.removeLast(), Map.of()).forEach((other, untilNanos) -> {
                if (untilNanos >= sinceNanos && reached.add(other)) {
                    open.add(other);
                }
            });
        }
        return reached.contains(owner);
    }
}
