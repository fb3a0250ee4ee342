package org.scoutfs.app.quota;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Locale;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.QuotaReport;
import org.scoutfs.bulk.QuotaRules;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaOwner;
import org.scoutfs.libc.Accounts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scoutfs quota report}. */
@Command(
        name = "report",
        description = {
            "Show what users, groups and projects have, and their limits.%n",
            "Root sees all. Other users see themselves, their groups, and the project of the directory PATH if they"
                    + " may write to it.%n"
        },
        footer = {"", "Example:", "  scoutfs quota report -p /mnt/archive/genomes"})
final class ReportCommand extends ListingCommand {
    private static final int ANSWER_BYTES = 1 << 24;
    private static final String LINE = "%-7s  %-14s  %10s  %10s  %13s  %13s%s\n";

    /** A service that works saves its position far more often. */
    private static final int OVERDUE_SECONDS = 5 * QuotaService.SAVE_SECONDS;

    @Mixin
    private VolumePath path = new VolumePath();

    static QuotaReport ask(IoctlFile place) throws FsException {
        try (Arena arena = Arena.ofShared()) {
            MemorySegment out = arena.allocate(ANSWER_BYTES);
            int bytes = IoctlErrors.ask(
                    "cannot read the quotas",
                    () -> place.bulk(BulkOrder.QUOTA_REPORT, MemorySegment.NULL, out),
                    errno -> errno == Errno.EINVAL ? "the daemon lacks this call: run 'scoutfs restart DIR'" : "");
            return QuotaReport.read(out.asSlice(0, bytes));
        }
    }

    /** Whether a service seems to run. A killed one is noticed only when changes wait. */
    static boolean isKept(QuotaReport report) {
        return report.kept() && (report.current() || report.seconds() == 0 || age(report) < OVERDUE_SECONDS);
    }

    private static long age(QuotaReport report) {
        return Math.max(0, Instant.now().getEpochSecond() - report.seconds());
    }

    @Override
    protected void list(Output out) throws FsException {
        QuotaReport report;
        try (IoctlFile place = path.open()) {
            report = ask(place);
        } catch (FsException e) {
            if (e.errno() != Errno.ENOTTY) {
                throw e;
            }
            throw new FsException(
                    e.errno(),
                    "'" + path.get()
                            + "' is on no mount that can report quotas; name a directory of a FUSE mount of ScoutFS"
                            + " with -p");
        }
        out.decoration(LINE.formatted("KIND", "NAME", "SIZE", "LIMIT", "FILES", "LIMIT", ""));
        report.rows().forEach(row -> out.row(row(row)));
        NamedValues sums = NamedValues.shownAs(state(report) + "\n")
                .text("kind", "sums")
                .flag("complete", report.seconds() != 0 && report.damaged() == 0)
                .flag("current", report.current())
                .flag("service", isKept(report));
        out.row(report.seconds() == 0 ? sums : sums.unsigned("time", report.seconds()));
    }

    private static String state(QuotaReport report) {
        String age;
        if (report.seconds() == 0) {
            age = "The sums are incomplete: not all files are counted yet.";
        } else if (report.current()) {
            age = "The sums are up to date, except for files that are being written.";
        } else {
            age = "The sums are at most " + Amounts.longDuration(age(report)) + " old.";
        }
        return age
                + (report.damaged() > 0 ? "\nThey are incomplete: damaged files are not counted." : "")
                + (isKept(report) ? "" : "\nNo service keeps them: scoutfs@MOUNT does that once a limit is set.");
    }

    private static Row row(QuotaReport.Row row) {
        QuotaOwner owner = row.owner();
        String name = switch (owner.kind()) {
            case USER -> Accounts.USERS.name((int) owner.id());
            case GROUP -> Accounts.GROUPS.name((int) owner.id());
            case PROJECT -> Long.toUnsignedString(owner.id());
        };
        boolean limitsBytes = row.bytesLimit() != QuotaRules.NO_LIMIT;
        boolean limitsInodes = row.inodesLimit() != QuotaRules.NO_LIMIT;
        boolean reached = (limitsBytes && Long.compareUnsigned(row.used().bytes(), row.bytesLimit()) >= 0)
                || (limitsInodes && Long.compareUnsigned(row.used().inodes(), row.inodesLimit()) >= 0);
        NamedValues values = NamedValues.shownAs(LINE.formatted(
                        owner.kind().word(),
                        name,
                        ByteSizes.humanSpaced(row.used().bytes()),
                        limitsBytes ? ByteSizes.humanSpaced(row.bytesLimit()) : "-",
                        count(row.used().inodes()),
                        limitsInodes ? count(row.inodesLimit()) : "-",
                        reached ? "  reached" : ""))
                .text("kind", owner.kind().word())
                .unsigned("id", owner.id())
                .text("name", name)
                .unsigned("bytes", row.used().bytes())
                .unsigned("files", row.used().inodes())
                .flag("reached", reached);
        if (limitsBytes) {
            values.unsigned("bytes_limit", row.bytesLimit());
        }
        return limitsInodes ? values.unsigned("files_limit", row.inodesLimit()) : values;
    }

    private static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }
}
