package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Membership;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.error.FsException;

/** Runs the {@link ReleaseWork} while this agent has that role in the roster. Only its loop may run the chore. */
final class ReleaseLoop {
    /** The time between two polls for release requests of users. */
    private static final long REQUESTS_MS = 1000;

    private final ArchiveContext context;
    private final Releaser releaser;
    private final Membership membership;
    private final AgentOptions options;
    private final SessionThreads threads;
    private volatile ReleaseWork work;

    /** The tenure in which this agent last released. In another one, a different agent may have worked in between. */
    private Membership.@Nullable Tenure tenure;

    /** Whether programs waited for space at the end of the last turn. */
    private boolean urgent;

    ReleaseLoop(
            ArchiveContext context,
            Releaser releaser,
            Membership membership,
            AgentOptions options,
            SessionThreads threads)
            throws FsException {
        this.context = context;
        this.releaser = releaser;
        this.membership = membership;
        this.options = options;
        this.threads = threads;
        this.work = new ReleaseWork(context, releaser, options);
    }

    ReleaseWork work() {
        return work;
    }

    Chore chore() {
        return threads.chore("cannot release files, will try again", this::turn)
                .alsoWhen(() -> tenure == null
                        ? membership.tenure(Role.RELEASE) != null
                        : context.pressure().isUrgent() != urgent);
    }

    private long turn() throws FsException, IOException {
        long pauseMs = Math.max(options.intervalMs(), options.pollMs());
        Membership.Tenure present = membership.tenure(Role.RELEASE);
        if (!Objects.equals(present, tenure)) {
            context.log().info(present == null ? "this agent no longer releases" : "this agent releases");
            work.standBy();
            tenure = present;
        }
        if (present == null) {
            return pauseMs;
        }
        if (!work.follows(context.stores().settings())) {
            work = new ReleaseWork(context, releaser, options);
        }
        try {
            work.review();
        } catch (FsException e) {
            // Space must be freed even if the review cannot write marks to the volume.
            work.release(false);
            throw e;
        }
        work.release(false);
        urgent = context.pressure().isUrgent();
        return work.isBehind() ? 0 : urgent ? options.pollMs() : Math.clamp(REQUESTS_MS, options.pollMs(), pauseMs);
    }
}
