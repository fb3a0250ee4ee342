package org.scoutfs.app.top;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.ProblemRow;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.host.WaitCause;

/** A {@link Period} for programs: whole numbers, counts and not rates. */
record PeriodRow(Period period, @Nullable ArchiveFigures archive, List<Problem> problems) implements Row {
    @Override
    public void fields(FieldSink to) {
        to.text("mountpoint", period.mount().mountPoint());
        to.text("ident", period.mount().ident());
        to.text("fsid", period.mount().fsid());
        to.text("rid", period.mount().rid());
        to.flag("up", period.mount().isUp());
        to.flag("leads", period.mount().isLeader());
        to.unsigned("interval_ns", period.nanos());
        to.unsigned("requests", period.requests());
        to.unsigned("commits", period.counted("trans_commit_written"));
        to.unsigned("locks_held", period.mount().figure("locks_held"));
        to.unsigned("locks_requested", period.counted("lock_grant_request"));
        to.unsigned("locks_given_up", period.counted("lock_invalidate_request"));
        for (WaitCause cause : WaitCause.values()) {
            to.unsigned("waited_" + cause.word() + "_ns", period.waited(cause));
        }
        if (archive != null) {
            archive.numbers().forEach(to::unsigned);
        }
        List<Period.Operations> operations = period.operations();
        operations.sort(Comparator.comparingLong(Period.Operations::count).reversed());
        List<Period.CallerUse> processes = period.processes();
        processes.sort(Comparator.comparingLong(Period.CallerUse::requests).reversed());
        to.rows("operations", operations.stream().map(PeriodRow::row).toList());
        to.rows("processes", processes.stream().map(PeriodRow::row).toList());
        to.rows("waiting", period.end().waits.stream().map(PeriodRow::row).toList());
        to.rows(
                "stage_queue",
                period.end().stageQueue.stream().map(PeriodRow::row).toList());
        to.rows("lock_moves", period.moves().stream().map(PeriodRow::row).toList());
        to.rows("members", period.end().members.stream().map(PeriodRow::row).toList());
        to.rows("problems", problems.stream().map(ProblemRow::new).toList());
    }

    private static Row row(Period.Operations operations) {
        return to -> {
            to.text("operation", operations.name());
            to.unsigned("requests", operations.count());
            to.unsigned("total_ns", operations.nanos());
            if (operations.within() != Long.MAX_VALUE) {
                to.unsigned("percentile_99_ns", operations.within());
            }
        };
    }

    private static Row row(Period.CallerUse process) {
        return to -> {
            to.unsigned("pid", process.caller().pid());
            to.text("name", process.caller().name());
            to.unsigned("uid", Integer.toUnsignedLong(process.caller().uid()));
            to.unsigned("requests", process.requests());
            to.unsigned("total_ns", process.nanos());
        };
    }

    private static Row row(Activity.Waiting wait) {
        return to -> {
            to.text("cause", wait.cause());
            to.unsigned("waiting_ns", wait.nanos());
            to.text("operation", wait.operation());
            to.unsigned("ino", Long.parseUnsignedLong(wait.ino()));
            to.unsigned("pid", wait.pid());
            to.text("name", wait.name());
            Integer uid = wait.uid();
            if (uid != null) {
                to.unsigned("uid", Integer.toUnsignedLong(uid));
            }
        };
    }

    private static Row row(QueueLength user) {
        return to -> {
            to.unsigned("uid", Integer.toUnsignedLong(user.uid()));
            to.unsigned("files", user.files());
            to.flag("more", user.more());
        };
    }

    private static Row row(Period.LockMove move) {
        return to -> {
            to.text("lock", move.name());
            to.unsigned("moves", move.count());
            to.text("last_from", move.from());
        };
    }

    private static Row row(Activity.Member member) {
        return to -> {
            to.text("rid", member.rid());
            to.text("role", member.role());
            to.text("address", member.address());
            to.unsigned("commit_seq", member.commitSeq());
            if (member.locks().length == 3) {
                to.unsigned("locks_held", member.locks()[0]);
                to.unsigned("locks_wanted", member.locks()[1]);
                to.unsigned("locks_leaving", member.locks()[2]);
            }
        };
    }
}
