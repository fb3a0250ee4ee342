package org.scoutfs.app.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fuse.caller.CallingProcess;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.ShownText;
import org.scoutfs.vfs.ArchiveFiles.Waiting;

/**
 * The part of {@code archive status} that shows who waits for what.
 *
 * @param waiting the number of blocks for which programs of this host wait
 * @param waiters a line for each of the programs that have waited longest
 * @param requests a line for each user with stage requests
 */
record RecallStatus(long waiting, List<String> waiters, List<String> requests) {
    private static final int PAGE = 1000;
    private static final int MAX_WAITERS = 10;
    private static final long MAX_COUNTED_FILES = 1_000_000;

    static RecallStatus of(Volume volume) throws FsException {
        long blocks = 0;
        List<WaitingProgram> programs = new ArrayList<>();
        List<Waiting> page = volume.waiting(0, 0, PAGE);
        for (;
                !page.isEmpty();
                page = volume.waiting(page.getLast().ino(), page.getLast().block(), PAGE)) {
            blocks += page.size();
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
        List<String> waiters = programs.stream()
                .map(program -> who(program) + ShownText.of(volume.name(program.ino())))
                .toList();
        return new RecallStatus(blocks, waiters, requests(volume));
    }

    void addTo(NamedValues values) {
        values.unsigned("waiting", waiting);
        for (int i = 0; i < waiters.size(); i++) {
            values.text("waiter_" + (i + 1), waiters.get(i));
        }
        for (int i = 0; i < requests.size(); i++) {
            values.text("request_" + (i + 1), requests.get(i));
        }
    }

    private static List<String> requests(Volume volume) throws FsException {
        VolumeIndexes indexes = volume.indexes();
        return QueueLength.count(indexes::index, MAX_COUNTED_FILES).stream()
                .map(user ->
                        user(user.uid()) + ", " + (user.more() ? "more than " : "") + Counted.of(user.files(), "file"))
                .toList();
    }

    /**
     * Describes a program. Returns nothing if the mount does not know it, since the user is then only the file's owner.
     */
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
