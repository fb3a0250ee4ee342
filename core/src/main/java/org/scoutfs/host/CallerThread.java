package org.scoutfs.host;

import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * A thread that works for a caller who may go away: a FUSE reader. It hears before it waits, so that another reader can
 * take its place and a mount never stands still because all of them wait for the same lock; and some of its waits end
 * early, for the kernel ends no process before its request is answered.
 *
 * <p>A thread becomes one by {@link #runAs}, or by being of a class that implements this. Code that is about to wait
 * calls the static methods here, which do nothing on other threads:
 *
 * <ul>
 *   <li>{@link #beforeBlocking} first, after its fast path has failed, if it may wait for a cluster lock, the server, a
 *       commit or a device.
 *   <li>{@link #begin} and {@link #end} around the wait, if it can be given up: {@link EndsBy} says for what reason,
 *       and how the work fails then. An operation may be given up between two of its transactions, where a crash could
 *       end it as well, but never inside of one: under a hold nobody waits so.
 *   <li>{@link #waitFor} around the wait in any case: operations that take long are logged with what they waited for.
 *   <li>{@link #park} instead, if it may take days, and nothing has been changed and nothing is held.
 * </ul>
 */
public interface CallerThread {
    /** What ends a wait before its time. */
    enum EndsBy {
        /** The caller is being killed: any wait for others ends, with EINTR ({@link #killed}). */
        KILL,
        /** The caller got a signal: a wait for offline data ends, with EINTR. */
        SIGNAL,
        /**
         * The caller is to start over, because it has something in the kernel that the revocation of the very lock it
         * waits for needs: the wait for a cluster lock ends, with ESTALE. Work that has begun to change something says
         * so by {@link #changing} and is not given up for this any more.
         */
        RESTART
    }

    /** Where work that was put aside waits. */
    interface Place {
        /**
         * The wait is over: the work is done again or, if {@code errno} is not 0, fails with it. Called once, by any
         * thread, possibly before the work was put aside; does not wait.
         *
         * @param errno 0 or a positive Linux error number, known here or not
         */
        void resume(int errno);
    }

    /** A wait that has begun; closing it ends it. */
    interface Wait extends AutoCloseable {
        /** Of a thread that nobody waits for. */
        Wait UNCOUNTED = () -> {};

        @Override
        void close();
    }

    /** For whom a thread works: a user, and a thread of this host or 0. */
    record Program(int uid, int tid) {
        /** This process itself. */
        public static final Program OWN = new Program(0, 0);
    }

    /** Whose work this thread does now. */
    default Program program() {
        return Program.OWN;
    }

    /** Whether the current work is for a server whose clients repeat what fails with EAGAIN. May be costly. */
    default boolean retries() {
        return false;
    }

    /** This thread is about to wait. Runs on it; must not wait itself. May come several times per request. */
    default void onBlocking() {}

    /**
     * This thread begins a wait.
     *
     * @param wake ends the wait; called at most once, on another thread, possibly before the wait has begun; must not
     *     wait
     * @return false: given up already, do not wait
     */
    default boolean onWait(EndsBy reason, Runnable wake) {
        return true;
    }

    /** The wait is over. @return true if it was given up */
    default boolean onWaitEnd(EndsBy reason) {
        return false;
    }

    /** As {@link #waitFor}. */
    default Wait onWaitFor(WaitCause cause, Object what) {
        return Wait.UNCOUNTED;
    }

    /** From here on the current work has to be brought to its end. */
    default void onChange() {}

    /**
     * Puts the current work aside, to be done again from its beginning later.
     *
     * @param cancel ends the wait by resuming with EINTR, unless it has ended; may be called by any thread at any time;
     *     does not wait
     * @return null: this work has to wait on its thread
     * @throws FsException EIO if there is no room for more work to wait; another error if this work is not to wait
     */
    default @Nullable Place onPark(Runnable cancel) throws FsException {
        return null;
    }

    /** Runs the body on the current thread, whose waits {@code caller} hears of meanwhile. */
    static void runAs(CallerThread caller, Runnable body) {
        CurrentCaller.run(caller, body);
    }

    /** As {@link #program} of the current thread. */
    static Program currentProgram() {
        return CurrentCaller.get().program();
    }

    /** As {@link #retries} of the current thread. */
    static boolean currentRetries() {
        return CurrentCaller.get().retries();
    }

    /** Tells the current thread, if it wants to know, that it is about to wait. */
    static void beforeBlocking() {
        CurrentCaller.get().onBlocking();
    }

    /**
     * The current thread begins to wait. Waits may lie in one another: then the time of the inner one is not that of
     * the outer one. To be closed by the same thread, the inner one first.
     *
     * @param what is waited for in particular: an object whose text says so later, if anybody wants to know
     */
    static Wait waitFor(WaitCause cause, Object what) {
        return CurrentCaller.get().onWaitFor(cause, what);
    }

    /** As {@link #onWait} of the current thread; true if it works for nobody who could give up. */
    static boolean begin(EndsBy reason, Runnable wake) {
        return CurrentCaller.get().onWait(reason, wake);
    }

    /** As {@link #onWaitEnd} of the current thread. */
    static boolean end(EndsBy reason) {
        return CurrentCaller.get().onWaitEnd(reason);
    }

    /** As {@link #onChange} of the current thread. */
    static void changing() {
        CurrentCaller.get().onChange();
    }

    /**
     * As {@link #onPark} of the current thread; null if it works for nobody. Who gets a place arranges for
     * {@link Place#resume} to be called and throws {@link ParkedWork}; nothing on the way may swallow that.
     */
    static @Nullable Place park(Runnable cancel) throws FsException {
        return CurrentCaller.get().onPark(cancel);
    }

    /** How a wait for {@code what} fails that ended by {@link EndsBy#KILL}. */
    static FsException killed(String what) {
        return new FsException(Errno.EINTR, "killed while waiting for " + what);
    }

    /**
     * Takes a mutex whose owner may wait for the cluster.
     *
     * @param what the mutex is for
     * @throws FsException EINTR, without the mutex, if the caller was killed first
     */
    static void lock(ReentrantLock mutex, String what) throws FsException {
        if (mutex.tryLock()) {
            return;
        }
        beforeBlocking();
        if (CurrentCaller.exists()) {
            try (Wait _ = waitFor(WaitCause.OPERATION, what)) {
                new MutexWait().lock(mutex, what);
            }
        } else {
            mutex.lock();
        }
    }
}
