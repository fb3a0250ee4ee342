package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.agent.StrandedFiles;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fuse.caller.CallingProcess;
import org.scoutfs.libc.Accounts;
import org.scoutfs.vfs.ArchiveFiles.Waiting;

/**
 * The files and users that a volume's archive is busy with. This names users' files, so only root's commands ask for
 * it.
 *
 * @param waiters a line for each of the programs of this host that have waited longest
 * @param requests a line for each user with stage requests
 * @param stranded the first files that only unused stores have
 */
public record NamedFiles(List<String> waiters, List<String> requests, List<String> stranded) {
    private static final int PAGE = 1000;
    private static final int MAX_WAITERS = 10;
    private static final long MAX_COUNTED_FILES = 100_000;

    static NamedFiles of(Volume volume, @Nullable StrandedFiles stranded) throws FsException {
        List<Long> inos = stranded == null ? List.of() : stranded.first();
        return new NamedFiles(
                waiters(volume),
                requests(volume),
                inos.stream().limit(AgentTroubles.MAX_NAMED).map(volume::name).toList());
    }

    private static List<String> waiters(Volume volume) throws FsException {
        List<WaitingProgram> programs = new ArrayList<>();
        List<Waiting> page = volume.waiting(0, 0, PAGE);
        for (;
                !page.isEmpty();
                page = volume.waiting(page.getLast().ino(), page.getLast().block(), PAGE)) {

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
        return programs.stream()
                .map(program -> who(program) + volume.name(program.ino()))
                .toList();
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
        return Accounts.USERS.name(uid);
    }
}
