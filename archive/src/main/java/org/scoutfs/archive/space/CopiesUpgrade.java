package org.scoutfs.archive.space;

import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.ContentSums;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveSettings.MinCopies;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Keeps a volume working that has no {@link Setting#MIN_COPIES}, and whose files were released onto one copy: it gets
 * the value 1, as {@link MinCopies#UNDECIDED}. That ends when it has enough stores.
 */
public final class CopiesUpgrade {
    /** A volume without totals that has more files than this is assumed to have released ones. */
    private static final int MAX_SEARCHED = 20_000;

    private CopiesUpgrade() {}

    /** Brings the settings of the volume, and those of the context's stores, up to date. */
    public static void run(ArchiveContext context, boolean dryRun) throws FsException {
        StoreSet stores = context.stores();
        MinCopies before = stores.settings().minCopies();
        if (before == MinCopies.DECIDED) {
            return;
        }
        FileStatuses statuses = new FileStatuses(context);
        boolean enough = hasEnoughStores(context, statuses.book());
        if (before == MinCopies.UNDECIDED && !(enough && stores.missing().isEmpty())) {
            return;
        }
        boolean keepsOne = !enough && hasReleased(context.volume(), statuses);
        ArchiveSettings.Change change = present -> present.minCopies() != before
                ? present
                : keepsOne
                        ? present.with(Setting.MIN_COPIES, 1L).with(MinCopies.UNDECIDED)
                        : present.with(Setting.MIN_COPIES, null);
        stores.apply(change.apply(stores.settings()));
        if (!dryRun) {
            stores.apply(ArchiveSettings.change(context.volume(), context.clock(), change));
        }
        if (keepsOne) {
            context.log()
                    .problem("this volume has released files onto one copy, and goes on so: add a store with 'scoutfs"
                            + " archive store add', or accept that with 'scoutfs archive settings --min-copies 1'");
        } else if (before == MinCopies.UNDECIDED) {
            context.log().info("the volume has enough stores now, so a release needs two lasting copies");
        }
    }

    private static boolean hasEnoughStores(ArchiveContext context, RuleBook book) throws FsException {
        LastingCopies copies =
                new LastingCopies(context.stores(), context.stores().wanted(context.volume()));
        return Stream.concat(Stream.of(Rule.DEFAULT), book.rules().all().stream())
                .filter(rule -> rule.archives() && rule.releases() && !rule.lacksStore())
                .allMatch(copies::sufficeByDefault);
    }

    private static boolean hasReleased(Volume volume, FileStatuses statuses) throws FsException {
        ContentSums sums = ContentSums.read(volume, statuses.indexes());
        if (sums != null && sums.offlineBytes() > 0) {
            return true;
        }
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (int searched = 0; searched < MAX_SEARCHED; ) {
            List<Long> inos = index.next().stream().map(SeqEntry::ino).toList();
            if (inos.isEmpty()) {
                return false;
            }
            if (statuses.facts(inos, (_, _) -> {}).stream()
                    .anyMatch(
                            file -> !FileStatus.seenByUser(file).offlineCopies().isEmpty())) {
                return true;
            }
            searched += inos.size();
        }
        return sums == null;
    }
}
