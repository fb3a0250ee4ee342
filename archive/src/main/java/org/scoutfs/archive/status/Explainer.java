package org.scoutfs.archive.status;

import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.scoutfs.archive.ask.Answerer;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.rules.AgentDefaults;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;

/** Answers {@code scoutfs archive explain} with an {@link Explanation} of the file on which it is asked. */
public final class Explainer implements Answerer {
    public static final String KIND = "explain";

    private final ArchiveContext context;
    private final Predicate<ArchiveStore> isFailing;
    private final Supplier<AgentDefaults> own;

    /** @param own the options of this agent, which are used if the agent that releases files has stored none */
    public Explainer(ArchiveContext context, Predicate<ArchiveStore> isFailing, Supplier<AgentDefaults> own) {
        this.context = context;
        this.isFailing = isFailing;
        this.own = own;
    }

    public Explainer(ArchiveContext context, Predicate<ArchiveStore> isFailing) {
        this(context, isFailing, () -> new AgentDefaults(0, -1, 101));
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public byte[] answer(Asker asker, byte[] question) throws FsException {
        Volume volume = context.volume();
        FileStatuses statuses = new FileStatuses(context);
        FileStatus file = statuses.read(asker.ino());
        if (file == null) {
            throw new Refusal(Errno.ENOENT, "it was removed");
        }
        if (!file.state().regular()) {
            throw new Refusal(Errno.EISDIR, "rules apply only to regular files: name a regular file");
        }
        AgentDefaults defaults = Objects.requireNonNullElseGet(AgentDefaults.read(volume), own);
        Obstacles obstacles = Obstacles.of(context, file, isFailing);
        return Explanation.of(file, context.stores().all(), obstacles, defaults, context.nowSeconds())
                .encode();
    }
}
