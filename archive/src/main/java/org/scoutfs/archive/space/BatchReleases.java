package org.scoutfs.archive.space;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.hosts.SharedQueue;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Releases a batch of files that another process has found due, with all the usual checks. The tag of each file in the
 * batch is its data version.
 */
public final class BatchReleases {
    /** Describes the files of a {@link Releaser} to its {@link SharedQueue}. */
    static final class Items implements SharedQueue.Items<FileStatus> {
        @Override
        public Batch.Entry entry(FileStatus file) {
            return new Batch.Entry(file.ino(), file.facts().version());
        }

        @Override
        public long bytes(FileStatus file) {
            return file.state().online() * VolumeFile.BLOCK;
        }

        /**
         * Whether another host may release the file. A partly offline file stays here, because it is being read or has
         * just been.
         */
        @Override
        public boolean isMovable(FileStatus file) {
            return file.state().offline() == 0;
        }
    }

    private BatchReleases() {}

    /**
     * Releases the files of a batch, and returns the inode numbers of the released ones. The process that gave the
     * batch counts them, and reports why the others stay online.
     *
     * @param isStaging whether a file is being staged right now
     */
    public static Set<Long> run(Batch batch, ArchiveContext context, LongPredicate isStaging)
            throws FsException, IOException {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        Releaser releaser = new Releaser(context.with(new AgentLog(nowhere, nowhere, false)), isStaging, false);
        Map<Long, Long> versions = batch.tags();
        List<FileStatus> files = releaser.statuses().read(batch.inos()).stream()
                .filter(file ->
                        Objects.equals(versions.get(file.ino()), file.facts().version()))
                .toList();
        List<Releaser.Result> results = releaser.releaseHere(files);
        return IntStream.range(0, files.size())
                .filter(i -> results.get(i).outcome() == Releaser.Outcome.RELEASED)
                .mapToObj(i -> files.get(i).ino())
                .collect(Collectors.toSet());
    }
}
