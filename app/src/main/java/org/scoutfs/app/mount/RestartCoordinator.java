package org.scoutfs.app.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.restart.Succession;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.mount.Mount;
import org.scoutfs.net.ConnectionStatus;

/**
 * The daemon's part in outliving itself: keeps a {@link Guardian} and the ledger up to date, and hands the mount over
 * when {@code scoutfs restart} asks for that (spec/fuse/restarts.md#on-purpose). Used by the daemon's first thread, but
 * for {@link #ending}.
 */
final class RestartCoordinator implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RestartCoordinator.class.getName());

    /** A JVM on a busy machine. */
    private static final int START_MS = 120_000;

    /** Programs are held for so long in the first attempt, and twice as long in each further one. */
    private static final long FIRST_TIMEOUT_NANOS = 500_000_000;

    private static final int ATTEMPTS = 5;

    /** What a mount has that can get another daemon. */
    record RestartContext(InheritedDescriptors descriptors, Ledger ledger, Succession succession) {}

    private final Mount mount;
    private final @Nullable RestartContext context;
    private final List<String> ownCommand =
            ProcessText.commandLine(ProcessHandle.current().pid());
    private final List<Long> connections = new ArrayList<>();

    private volatile Guardian guardian;

    @GuardedBy("this")
    private boolean ending;

    /**
     * Starts the guardian.
     *
     * @param context null if the mount ends with this process
     */
    RestartCoordinator(Mount mount, FuseMount fuse, @Nullable RestartContext context) throws IOException {
        this.mount = mount;
        this.context = context;
        connections.add(fuse.connection());
        this.guardian = startGuardian();
        if (context != null) {
            context.ledger.set(Ledger.Word.FUSE_CONNECTION, fuse.connection());
            context.ledger.set(Ledger.Word.IN_TOUCH_NANOS, System.nanoTime());
            context.ledger.enter(Ledger.Stage.SERVING);
            if (mount.options().restarts()) {
                mount.whenFailed(this::die);
            }
        }
    }

    private Guardian startGuardian() throws IOException {
        Guardian started = Guardian.start(context == null ? List.of() : context.descriptors.all());
        connections.forEach(started::watch);
        started.setNext(afterCrash());
        return started;
    }

    private synchronized List<String> afterCrash() {
        return context == null || ending || !mount.options().restarts() ? List.of() : ownCommand;
    }

    /** Another FUSE connection of this daemon. */
    void watch(long connection) {
        connections.add(connection);
        guardian.watch(connection);
    }

    /** What is half changed in this process must not be committed, and its successor begins at the last commit. */
    private void die(Throwable failure) {
        if (context == null || afterCrash().isEmpty() || mount.isForced()) {
            return;
        }
        try {
            context.ledger.set(Ledger.Text.LAST_WORDS, Reason.of(failure));
            LOG.log(System.Logger.Level.ERROR, "this daemon ends after a failure, and another one is started", failure);
        } finally {
            DaemonProcess.halt(1);
        }
    }

    /** The mount ends, and gets no further daemon. Any thread. */
    void ending() {
        synchronized (this) {
            if (context == null || ending) {
                return;
            }
            ending = true;
            context.ledger.enter(Ledger.Stage.ENDING);
        }
        try {
            guardian.setNext(List.of());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "the guardian is gone: {0}", Reason.of(e));
        }
    }

    /** A few times in each second. Does not return if the mount is handed over. */
    void poll() {
        if (mount.isForced()) {
            ending();
        }
        try {
            if (guardian.hasEnded()) {
                Guardian killed = guardian;
                guardian = startGuardian();
                killed.close();
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "the guardian is dead, and no other starts: {0}", Reason.of(e));
        }
        if (context == null) {
            return;
        }
        note(context.ledger);
        if (RestartRequest.isOpen(context.ledger)) {
            String refusal = handOver(context, RestartRequest.command(context.ledger));
            LOG.log(System.Logger.Level.WARNING, "no restart, this daemon goes on: {0}", refusal);
            RestartRequest.answer(context.ledger, refusal + "; the old daemon goes on");
        }
    }

    private void note(Ledger ledger) {
        if (mount.client().connections().stream().anyMatch(ConnectionStatus::greeted)) {
            ledger.set(Ledger.Word.IN_TOUCH_NANOS, System.nanoTime());
        }
        String options = mount.options().changeable();
        if (!options.equals(ledger.get(Ledger.Text.OPTIONS))) {
            ledger.set(Ledger.Text.OPTIONS, options);
        }
    }

    /** @return why this daemon goes on */
    private String handOver(RestartContext mine, List<String> command) {
        if (mount.isForced() || mount.quorumFailure() != null) {
            return "this mount is no member of its cluster or its quorum any more: unmount it and mount it again";
        }
        try {
            // If the new daemon fails later, one like this daemon follows it.
            guardian.setNext(ownCommand);
            List<Integer> given = new ArrayList<>(mine.descriptors.all());
            given.add(guardian.awaitSuccessor());
            try (Child successor = Child.start(command, Successor.variables(guardian.pid()), given)) {
                try {
                    awaitReady(successor);
                    leaveTo(mine, successor);
                } finally {
                    successor.kill();
                }
            }
            return "the new daemon has ended before it had the mount; see the log";
        } catch (IOException e) {
            return "the new daemon cannot be started: " + Reason.of(e);
        } catch (FsException e) {
            return Reason.of(e);
        } finally {
            guardAgain();
        }
    }

    private void guardAgain() {
        try {
            guardian.watchDaemonAgain();
            guardian.setNext(afterCrash());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "the guardian is gone: {0}", Reason.of(e));
        }
    }

    private static void awaitReady(Child successor) throws FsException {
        String last = "it has ended or hangs; see the log";
        for (String line = successor.readLine(START_MS); line != null; line = successor.readLine(START_MS)) {
            if (line.equals(Successor.READY)) {
                return;
            }
            last = line;
        }
        throw new FsException(Errno.EIO, "the new daemon cannot take the mount over: " + last);
    }

    /** Returns only if the successor has died. */
    private void leaveTo(RestartContext mine, Child successor) throws FsException {
        for (int attempt = 1; ; attempt++) {
            try {
                mine.succession.handOver(FIRST_TIMEOUT_NANOS << attempt - 1);
                break;
            } catch (FsException e) {
                if (attempt == ATTEMPTS || e.errno() != Errno.ETIMEDOUT) {
                    throw new FsException(e.errno(), "the daemon cannot stop: " + e.getMessage(), e);
                }
                note(mine.ledger);
            }
        }
        synchronized (this) {
            if (!ending && !successor.hasEnded()) {
                note(mine.ledger);
                LOG.log(System.Logger.Level.INFO, "daemon {0} takes over", Integer.toString(successor.pid()));
                DaemonProcess.halt(0);
            }
        }
        mine.succession.goOn();
    }

    @Override
    public void close() {
        if (context != null && RestartRequest.isOpen(context.ledger)) {
            RestartRequest.answer(context.ledger, "it was unmounted meanwhile");
        }
        guardian.close();
    }
}
