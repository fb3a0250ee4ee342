package org.scoutfs.app.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Setting;
import org.scoutfs.cli.value.TimeSpan;

/** Says in words what a time means that was probably mistyped, or that makes prune delete more of the past. */
final class SettingWarnings {
    private static final long DAY = TimeUnit.DAYS.toSeconds(1);
    private static final long HOUR = TimeUnit.HOURS.toSeconds(1);
    private static final String UNITS =
            " A number alone counts seconds, and m means minutes: write 90d for days, or 6mo for months.";

    private SettingWarnings() {}

    /** Returns the warnings for a change of the settings, in which the user has typed the given ones. */
    static List<String> ofChange(ArchiveSettings before, ArchiveSettings after, Set<Setting> given) {
        List<String> warnings = new ArrayList<>();
        long was = before.value(Setting.KEEP_PAST);
        long past = after.value(Setting.KEEP_PAST);
        if (past < was || past < DAY && given.contains(Setting.KEEP_PAST)) {
            warnings.add("warning: keep-past is now " + TimeSpan.inWords(past) + ", and was " + TimeSpan.inWords(was)
                    + ". The next prune permanently deletes the files that were removed or overwritten longer ago."
                    + (past == 0 ? " To keep them without a limit, write forever." : past < DAY ? UNITS : "")
                    + (past < was
                            ? " To undo this before that prune, set --keep-past "
                                    + SettingValues.text(Setting.KEEP_PAST, was) + " again."
                            : ""));
        }
        long age = after.value(Setting.RELEASE_AFTER);
        if (age >= 0 && age < HOUR && given.contains(Setting.RELEASE_AFTER)) {
            warnings.add("warning: release-after is now " + TimeSpan.inWords(age)
                    + ", so files leave the disk almost as soon as they are archived."
                    + (age == 0 ? " To turn that off, write never." : UNITS));
        }
        return warnings;
    }

    /** Returns the warnings for a prune that keeps states for this long. */
    static List<String> ofPrune(ArchiveSettings settings, long keepSeconds) {
        long past = settings.values().getOrDefault(Setting.KEEP_PAST, keepSeconds == 0 ? 0 : DAY);
        return keepSeconds >= past
                ? List.of()
                : List.of("warning: this prune keeps only " + TimeSpan.inWords(keepSeconds)
                        + " of the past, although keep-past is " + TimeSpan.inWords(past) + "."
                        + (keepSeconds > 0 && keepSeconds < DAY ? UNITS : ""));
    }
}
