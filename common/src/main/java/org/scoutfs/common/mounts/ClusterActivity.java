package org.scoutfs.common.mounts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What mounts of other hosts have said of what they do, as a mount of this host has it from their leader: several texts
 * in one, whatever is in them, with a line before each that has its name and its number of characters.
 */
public final class ClusterActivity {
    /** The file with it: a text for each mount, named by its rid, in which are its files. */
    public static final String FILE = "cluster_activity";

    private ClusterActivity() {}

    /** @param name without blanks and line ends */
    public static void add(StringBuilder all, String name, String text) {
        all.append(name).append(' ').append(text.length()).append('\n').append(text);
    }

    /** By name, in their order; of a text that is none or was cut what is whole. */
    static Map<String, String> read(String all) {
        Map<String, String> texts = new LinkedHashMap<>();
        int at = 0;
        while (at < all.length()) {
            int end = all.indexOf('\n', at);
            int blank = all.indexOf(' ', at);
            if (end < 0 || blank < 0 || blank > end) {
                break;
            }
            int length;
            try {
                length = Integer.parseInt(all, blank + 1, end, 10);
            } catch (NumberFormatException e) {
                break;
            }
            if (length < 0 || length > all.length() - end - 1) {
                break;
            }
            texts.put(all.substring(at, blank), all.substring(end + 1, end + 1 + length));
            at = end + 1 + length;
        }
        return texts;
    }

    /** These mounts and all others of their volumes, each once. Remote mount points begin with their hosts' names. */
    public static List<MountFacts> with(List<MountFacts> local) {
        List<MountFacts> all = new ArrayList<>(local);
        Set<String> known = new HashSet<>();
        local.forEach(mount -> known.add(mount.rid()));
        for (MountFacts mount : local) {
            read(mount.get(FILE)).forEach((rid, report) -> {
                if (known.add(rid)) {
                    all.add(remote(mount, rid, report));
                }
            });
        }
        return all;
    }

    private static MountFacts remote(MountFacts near, String rid, String report) {
        Map<String, String> files = new HashMap<>(read(report));
        files.put("rid", rid);
        files.put("fsid", near.fsid());
        MountFiles said = new MountFiles(files);
        String volume = near.ident().substring(0, near.ident().lastIndexOf('.') + 1);
        String ident = volume + rid.substring(0, Math.min(6, rid.length()));
        return new MountFacts(ident, said, said.figures("figures"), Map.of());
    }
}
