package org.scoutfs.app.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.cli.output.Amounts;
import org.scoutfs.cli.output.NamedValues;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fuse.caller.CallingProcess;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.ShownText;
import org.scoutfs.vfs.ArchiveFiles.Waiting;

/** The part of {@code archive status} that shows who waits for what. */
final class RecallStatus {
    private static final int PAGE = 1000;
    private static final int MAX_WAITERS = 10;
    private static final long MAX_COUNTED_FILES = 1_000_000;

    private RecallStatus() {}

    static void add(Volume volume, NamedValues values) throws FsException {
        addWaiters(volume, values);
        VolumeIndexes indexes = volume.indexes();
        if (indexes == null) {
            return;
        }
        int number = 0;
        for (QueueLength user : QueueLength.count(indexes::index, MAX_COUNTED_FILES)) {
            values.text(
                    "request_" + ++number,
                    user(user.uid()) + ", " + (user.more() ? "more than " : "") + Counted.of(user.files(), "file"));
        }
    }

    private static void addWaiters(Volume volume, NamedValues values) throws FsException {
        long places = 0;
        List<WaitingProgram> programs = new ArrayList<>();
        List<Waiting> page = volume.waiting(0, 0, PAGE);
        for (;
                !page.isEmpty();
                page = volume.waiting(page.getLast().ino(), page.getLast().block(), PAGE)) {
            places += page.size();
            List<Long> inos = page.stream()
                    .map(Waiting::ino)
                    .distinct()
                    .filter(ino -> programs.stream().noneMatch(known -> known.ino() == ino))
                    .toList();
            programs.addAll(volume.waitingPrograms(inos));
            programs.sort(Comparator.comparingLong(WaitingProgram::nanos).reversed());
            programs.subList(Math.min(programs.size(), MAX_WAITERS), programs.size())
                    .clear();
        }
        values.unsigned("waiting", places);
        int number = 0;
        for (WaitingProgram program : programs) {
            values.text("waiter_" + ++number, who(program) + ShownText.of(volume.name(program.ino())));
        }
    }

    /** Empty if the mount does not say: then the user is only the file's owner. */
    private static String who(WaitingProgram program) {
        if (program.tid() == 0 && program.nanos() == 0) {
            return "";
        }
        CallingProcess process = CallingProcess.of(program.tid());
        return user(program.uid()) + ", " + process.name() + " (" + process.pid() + "), "
                + Amounts.duration(program.nanos()) + ", ";
    }

    private static String user(int uid) {
        return ShownText.of(Accounts.USERS.name(uid));
    }
}
