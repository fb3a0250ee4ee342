package org.scoutfs.app.quota;

import org.scoutfs.common.command.CommandWithHelp;
import picocli.CommandLine.Command;

/** {@code scoutfs quota}. */
@Command(
        name = "quota",
        description = "Set and show limits of users, groups and projects.",
        footer = {
            "",
            "Examples:",
            "  scoutfs quota set -p /mnt/archive --user alice --size 1T --files 1M",
            "  scoutfs quota report -p /mnt/archive"
        },
        subcommands = {SetCommand.class, ReportCommand.class})
public final class QuotaCommand extends CommandWithHelp implements Runnable {
    @Override
    public void run() {
        throw mistake("name what to do: set, report");
    }
}
