package org.scoutfs.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds out whose the data blocks are that have several owners. Safe for all threads. */
final class DataOwners implements DataClaims {
    private record Claim(long start, long len, String by) {}

    /** By their start; they do not touch. */
    private final TreeMap<Long, DataEdges.Run> shared = new TreeMap<>();

    private final List<Claim> claims = new ArrayList<>();

    DataOwners(List<DataEdges.Run> shared) {
        shared.forEach(run -> this.shared.put(run.start(), run));
    }

    @Override
    public void claim(long start, long len, Object by, CheckReport report) {
        Map.Entry<Long, DataEdges.Run> last = shared.lowerEntry(start + len);
        if (len > 0 && last != null && last.getValue().touches(start, len)) {
            synchronized (claims) {
                claims.add(new Claim(start, len, by.toString()));
            }
        }
    }

    void report(CheckReport report) {
        claims.sort(Comparator.comparingLong(Claim::start).thenComparing(Claim::by));
        long next = 0;
        String before = "";
        for (Claim claim : claims) {
            if (claim.start() < next) {
                report.problem("data blocks from %d on belong to %s and to %s", claim.start(), before, claim.by());
                report.sharedData();
                report.dataIsUncertain("data blocks from %d on have two owners".formatted(claim.start()));
                if (before.equals(MetaCheck.DATA_ALLOC) != claim.by().equals(MetaCheck.DATA_ALLOC)) {
                    long end = Math.min(next, claim.start() + claim.len());
                    report.repairable(new Damage.FreeData(claim.start(), end - claim.start()));
                }
            }
            if (claim.start() + claim.len() > next) {
                next = claim.start() + claim.len();
                before = claim.by();
            }
        }
    }
}
