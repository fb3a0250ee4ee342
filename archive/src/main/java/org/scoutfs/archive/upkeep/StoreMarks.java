package org.scoutfs.archive.upkeep;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.Marks;

/**
 * What commands have noted about one store in marks of the volume's root directory, so that the status of each host can
 * show it. Nothing else depends on these marks, so a failure to write one is only logged.
 *
 * @param retirement what {@code retire} is doing; empty if it does not run
 * @param retirementSeconds the Unix time of that text, which outlasts a crash of the command's host
 */
public record StoreMarks(String retirement, long retirementSeconds, ProtectionCheck protection) {
    public static final StoreMarks NONE = new StoreMarks("", 0, ProtectionCheck.NONE);

    private static final System.Logger LOG = System.getLogger(StoreMarks.class.getName());
    private static final String FAMILY = Marks.PLAIN + "store.";
    private static final String RETIRING = ".retiring";
    private static final String VERSIONS = ".versions";

    /** Returns the marks of each of these stores, by its id. */
    public static Map<Long, StoreMarks> read(Volume volume, Set<Long> stores) throws FsException {
        Map<String, String> marks = volume.rootMarks(FAMILY);
        Map<Long, StoreMarks> found = new HashMap<>();
        for (long store : stores) {
            String[] words = marks.getOrDefault(name(store, RETIRING), "").split(" ", 2);
            found.put(
                    store,
                    new StoreMarks(
                            words.length == 2 ? words[1] : "",
                            seconds(words[0]),
                            ProtectionCheck.parse(marks.getOrDefault(name(store, VERSIONS), ""))));
        }
        return found;
    }

    static void setProtection(Volume volume, long store, String text) {
        set(volume, name(store, VERSIONS), text);
    }

    /** Notes what {@code retire} is doing. The mount removes the mark when the calling thread ends. */
    public static void setRetirement(Volume volume, long store, String text, long seconds) {
        volume.tie(name(store, RETIRING));
        set(volume, name(store, RETIRING), seconds + " " + text);
    }

    public static void removeRetirement(Volume volume, long store) {
        set(volume, name(store, RETIRING), null);
    }

    private static void set(Volume volume, String name, @Nullable String value) {
        try {
            volume.setRootMark(name, value);
        } catch (FsException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot set {0}: {1}", name, Reason.of(e));
        }
    }

    private static String name(long store, String kind) {
        return FAMILY + HexFormat.of().toHexDigits(store) + kind;
    }

    private static long seconds(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }
}
