package org.scoutfs.archive.agent;

import java.util.function.Predicate;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;

/** Answers {@code scoutfs archive state --explain} with an {@link Explanation} of the file on which it is asked. */
public final class Explainer implements Answerer {
    public static final String KIND = "explain";

    private final ArchiveContext context;
    private final Predicate<ArchiveStore> isFailing;

    public Explainer(ArchiveContext context, Predicate<ArchiveStore> isFailing) {
        this.context = context;
        this.isFailing = isFailing;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public byte[] answer(Asker asker, byte[] question) throws FsException {
        FileStatus file = new FileStatuses(context).read(asker.ino());
        if (file == null) {
            throw new Refusal(Errno.ENOENT, "it was removed");
        }
        if (!file.state().regular()) {
            throw new Refusal(Errno.EISDIR, "rules apply only to regular files: name a regular file");
        }
        Obstacles obstacles = Obstacles.of(context, file, isFailing);
        long now = context.nowSeconds();
        return Explanation.of(
                        file,
                        context.stores().all(),
                        obstacles,
                        context.stores().settings(),
                        now)
                .encode();
    }
}
