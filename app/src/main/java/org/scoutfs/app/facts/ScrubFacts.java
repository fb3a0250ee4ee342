package org.scoutfs.app.facts;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;

/**
 * What this host remembers of the scrubs of a volume.
 *
 * @param contents whether they are about contents of files, and not about metadata
 * @param last also one that is under way, if it has found something; {@link ScrubRecord#NONE} if there was none
 * @param failure why the last one could not go on; empty if it could
 */
public record ScrubFacts(String fsid, boolean contents, ScrubRecord last, String failure) {
    /** Of each volume that is mounted here and was ever scrubbed, as a directory of this host remembers it. */
    public static List<ScrubFacts> read(Path directory, Collection<MountFacts> mounts) {
        TreeSet<String> volumes = new TreeSet<>();
        mounts.stream().filter(MountFacts::isUp).map(MountFacts::fsid).forEach(volumes::add);
        List<ScrubFacts> found = new ArrayList<>();
        for (String fsid : volumes) {
            for (boolean contents : new boolean[] {false, true}) {
                ScrubFiles files = new ScrubFiles(directory, fsid, contents);
                try {
                    ScrubRecord last = files.known();
                    if (last.isKnown() || files.isKnown()) {
                        found.add(new ScrubFacts(fsid, contents, last, files.failure()));
                    }
                } catch (IOException e) {
                    // only root may look, or the file system of the host is damaged: others say that
                }
            }
        }
        return found;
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

    /** Those of these that could not go on. */
    public static List<Problem> failures(List<ScrubFacts> scrubs) {
        return scrubs.stream()
                .filter(scrub -> !scrub.failure.isEmpty())
                .map(scrub -> Alert.SCRUB_FAILS
                        .problem("volume " + scrub.fsid, "", " of " + scrub.subject())
                        .withPrivateReason(scrub.failure))
                .toList();
    }
}
