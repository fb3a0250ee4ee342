package org.scoutfs.app.facts;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.app.mount.LeaderScrub;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;

/**
 * What this host remembers of the scrubs of a volume.
 *
 * @param contents whether they are about contents of files, and not about metadata
 * @param last also one that is under way, if it has found something; {@link ScrubRecord#NONE} if there was none
 * @param failure why the last one could not go on, or that the leader's has stopped; otherwise empty
 */
public record ScrubFacts(String fsid, boolean contents, ScrubRecord last, String failure) {
    private static final long DAY_SECONDS = 86_400;

    private static final String RESTORE =
            "restore these files from the archive: 'scoutfs archive release', then 'scoutfs archive stage'";

    /**
     * Reads the records of the volumes that are mounted here. A leader has a day before its scrub can count as stopped,
     * because a new volume has no record, and that of a host which has not led lately is old.
     */
    public static List<ScrubFacts> read(Path directory, Collection<MountFacts> mounts, long nowSeconds) {
        Map<String, Long> dutySeconds = new TreeMap<>();
        mounts.stream()
                .filter(MountFacts::isUp)
                .forEach(mount -> dutySeconds.merge(mount.fsid(), mount.figure(LeaderScrub.DUTY_SECONDS), Math::max));
        List<ScrubFacts> found = new ArrayList<>();
        dutySeconds.forEach((fsid, duty) -> {
            for (boolean contents : new boolean[] {false, true}) {
                ScrubFiles files = new ScrubFiles(directory, fsid, contents);
                try {
                    ScrubRecord last = files.known();
                    String failure = files.failure();
                    if (failure.isEmpty() && !contents && duty > DAY_SECONDS && hasStopped(files, nowSeconds)) {
                        failure = "it is overdue or makes no progress; see the log of the leader's mount";
                    }
                    if (last.isKnown() || !failure.isEmpty()) {
                        found.add(new ScrubFacts(fsid, contents, last, failure));
                    }
                } catch (IOException e) {
                    // only root may look, or the file system of the host is damaged: others say that
                }
            }
        });
        return found;
    }

    /** The leader asks once a day whether a scrub is due, so only a second day without progress is too much. */
    private static boolean hasStopped(ScrubFiles files, long nowSeconds) throws IOException {
        long dueSeconds = files.last().endedSeconds() + LeaderScrub.PERIOD_SECONDS;
        return nowSeconds - Math.max(dueSeconds, files.progressSeconds()) > 2 * DAY_SECONDS;
    }

    /** What was read. */
    public String subject() {
        return contents ? "contents" : "metadata";
    }

    /** {@code contents clean, 3 days ago}. */
    public String text(long nowSeconds) {
        int problems = last.problems().size();
        return subject() + (problems == 0 ? " clean" : " " + Counted.of(problems, "problem")) + ", "
                + Amounts.longDuration(nowSeconds - last.beganSeconds()) + " ago";
    }

    List<Problem> problems() {
        List<Problem> found = new ArrayList<>();
        String where = "volume " + fsid;
        if (!last.problems().isEmpty()) {
            Problem problem = Alert.SCRUB_FOUND
                    .problem(where, "", Counted.of(last.problems().size(), "problem"), subject() + ", the first")
                    .withPrivateReason(last.problems().getFirst());
            found.add(contents ? problem.withAdvice(true, RESTORE) : problem);
        }
        if (!failure.isEmpty()) {
            found.add(Alert.SCRUB_FAILS.problem(where, "", " of " + subject()).withPrivateReason(failure));
        }
        return found;
    }
}
