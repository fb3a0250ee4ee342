package org.scoutfs.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.wire.DataProofRequest;
import org.scoutfs.format.wire.Payloads;
import org.scoutfs.host.HostClock;
import org.scoutfs.net.Request;

/**
 * The leader's part in the proof of the same data device, for one term (spec/cluster/data-proof.md#the-leader). It
 * gives out stamps and keeps what the other mounts report. If its own mount is still joining, their reports decide
 * whether that mount may go on. Safe for all threads.
 */
final class DataWitnesses {
    /** How long a leader that is still joining waits for reports. Without a majority its server lasts 12 s. */
    private static final long REPORTS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final System.Logger LOG = System.getLogger("org.scoutfs.server");

    private enum Report {
        AWAITED,
        SAME,
        DIFFERENT,
        IMPOSSIBLE
    }

    /** @param earlier the mount was there before this term */
    private record Witness(InetAddr address, boolean earlier, Report report) {}

    private final @Nullable DataStamps stamps;
    private final long term;
    private final long ownRid;
    private final boolean hasVoters;
    private final HostClock clock;
    private final BooleanSupplier joining;
    private final BooleanSupplier recovering;

    @GuardedBy("this")
    private final Map<Long, Witness> witnesses = new HashMap<>();

    /** Null until the own mount has begun to wait. */
    @GuardedBy("this")
    private @Nullable Long reportsEndNanos;

    @GuardedBy("this")
    private boolean ownRefused;

    /**
     * @param stamps null if the server has no data device
     * @param hasVoters whether it takes other members to elect a leader
     * @param joining whether the own mount has not passed the proof yet
     */
    DataWitnesses(
            ServerConfig config,
            @Nullable DataStamps stamps,
            long term,
            boolean hasVoters,
            BooleanSupplier joining,
            BooleanSupplier recovering) {
        this.stamps = stamps != null && stamps.canWrite() ? stamps : null;
        this.term = term;
        this.ownRid = config.rid();
        this.hasVoters = hasVoters;
        this.clock = config.host().clock();
        this.joining = joining;
        this.recovering = recovering;
    }

    /** A mount has greeted this server for the first time. */
    synchronized void greeted(long rid, InetAddr address, boolean earlier, boolean knowsProof) {
        if (rid == ownRid) {
            return;
        }
        if (!knowsProof) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "the proof of the same data device was skipped for the mount at {0}: it runs the kernel module",
                    address.dotted());
        }
        Report report = knowsProof && stamps != null ? Report.AWAITED : Report.IMPOSSIBLE;
        witnesses.put(rid, new Witness(address, earlier, report));
    }

    /** Forgets the mounts that have left, unless the own mount still needs their reports. */
    synchronized void retain(LongPredicate present) {
        if (!joining.getAsBoolean()) {
            witnesses.keySet().removeIf(rid -> !present.test(rid));
        }
    }

    /** Handles DATA_PROOF. Does not wait. */
    void receive(Request request) {
        DataProofRequest asked = Payloads.read(request.payload(), DataProofRequest.SIZE, DataProofRequest::read);
        if (stamps == null) {
            request.replyError(Errno.ENOENT);
        } else if (asked.term() != term) {
            request.reply();
        } else if (asked.kind() == DataProofRequest.SAME || asked.kind() == DataProofRequest.DIFFERENT) {
            note(request.rid(), asked.kind() == DataProofRequest.SAME ? Report.SAME : Report.DIFFERENT);
            request.reply();
        } else if (asked.kind() != DataProofRequest.STAMP) {
            request.replyError(Errno.EINVAL);
        } else if (recovering.getAsBoolean() || waitsForOwnMount(request.rid())) {
            // Until the recovery has ended, a write of an earlier mount of this slot may still land on the stamp.
            request.reply();
        } else {
            stamps.write(term, request);
        }
    }

    /** A new mount must not be compared with a leader that the earlier mounts have not confirmed. */
    private synchronized boolean waitsForOwnMount(long rid) {
        Witness witness = witnesses.get(rid);
        return joining.getAsBoolean() && hasEarlier() && (witness == null || !witness.earlier);
    }

    @GuardedBy("this")
    private boolean hasEarlier() {
        return witnesses.values().stream().anyMatch(witness -> witness.earlier && witness.report != Report.IMPOSSIBLE);
    }

    private synchronized void note(long rid, Report report) {
        Witness witness = witnesses.get(rid);
        if (witness == null || witness.report == report) {
            return;
        }
        witnesses.put(rid, new Witness(witness.address, witness.earlier, report));
        if (report == Report.DIFFERENT) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "the mount at {0} does not see what this host writes to the data device: one of the two hosts has a"
                            + " clone or snapshot of that device",
                    witness.address.dotted());
        }
    }

    /** Judges the own mount while it joins: by the earlier mounts if there are any, else by those that join with it. */
    synchronized DataVerdict judgeOwnMount() {
        if (recovering.getAsBoolean()) {
            return new DataVerdict.Later();
        }
        boolean hasEarlier = hasEarlier();
        List<Witness> judges = witnesses.values().stream()
                .filter(witness -> witness.earlier || !hasEarlier)
                .toList();
        if (find(judges, Report.SAME) != null || (judges.isEmpty() && !hasVoters)) {
            return new DataVerdict.Same();
        }
        if (stamps == null) {
            return new DataVerdict.Skipped("this mount leads, and only reads the data device");
        }
        if (reportsEndNanos == null) {
            reportsEndNanos = clock.nanoTime() + REPORTS_NANOS;
        }
        Witness different = find(judges, Report.DIFFERENT);
        // Of members that start together, the one that has voted is about to greet, and a third may settle a dispute.
        boolean moreMayCome = hasVoters && !hasEarlier && (judges.isEmpty() || different != null);
        boolean awaited = moreMayCome || find(judges, Report.AWAITED) != null;
        if (awaited && clock.nanoTime() - reportsEndNanos < 0) {
            return new DataVerdict.Later();
        }
        if (different != null) {
            ownRefused = true;
            return new DataVerdict.Different(different.address);
        }
        return new DataVerdict.Skipped(
                awaited
                        ? "this mount leads, and no other one has reported in time"
                        : "the other mounts run the kernel module");
    }

    private static @Nullable Witness find(List<Witness> among, Report report) {
        return among.stream()
                .filter(witness -> witness.report == report)
                .findFirst()
                .orElse(null);
    }

    /** Whether a mount has failed the proof, or has come in this term and not passed it yet. */
    synchronized boolean isUnproved(long rid) {
        Witness witness = witnesses.get(rid);
        if (witness == null) {
            return rid == ownRid && ownRefused;
        }
        return witness.report == Report.DIFFERENT || (witness.report == Report.AWAITED && !witness.earlier);
    }
}
