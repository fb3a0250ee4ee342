package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;

/** Tells an administrator who wants all files online that an agent can release them again, and why. */
public final class ReleaseWarning {
    private ReleaseWarning() {}

    /** Returns the warning; empty if no agent that releases is running, or if it has no cause to release. */
    public static String of(ArchiveContext context) throws FsException {
        List<String> causes = causes(context);
        return causes.isEmpty() || !agentMayRun(context)
                ? ""
                : "an agent can release the staged files again, because of " + String.join(" and ", causes)
                        + "; if they must stay online, end the releases as 'Back to the kernel module' in"
                        + " kernel-module.md shows, and repeat this command";
    }

    private static List<String> causes(ArchiveContext context) throws FsException {
        ArchiveSettings settings = ArchiveSettings.read(context.volume());
        List<String> causes = new ArrayList<>();
        if (settings.value(Setting.RELEASE_AFTER) >= 0) {
            causes.add("the setting release-after");
        }
        if (settings.value(Setting.HIGH_WATER) <= 100) {
            causes.add("the setting high-water");
        }
        RuleBook book = RuleBook.of(context.volume(), context.log());
        for (Rule rule : book.rules().all()) {
            if (rule.releases() && rule.releaseAfter(Rule.UNSET) != Rule.NEVER) {
                causes.add("the rule '" + rule.name() + "'");
            }
        }
        if (!book.indexes().marked(Marked.first(IndexMark.Kind.RELEASE, 0), 1).isEmpty()) {
            causes.add("requests of users");
        }
        return causes;
    }

    /** The agent that releases holds the lock of a store. A lock that cannot be examined may be held. */
    private static boolean agentMayRun(ArchiveContext context) {
        StoreSet stores = context.stores();
        try {
            for (ArchiveStore store : stores.targets(context.volume())) {
                if (stores.callBriefly(store, store::isLocked)) {
                    return true;
                }
            }
            return !stores.missing().isEmpty();
        } catch (IOException e) {
            return true;
        }
    }
}
