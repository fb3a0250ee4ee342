package org.scoutfs.archive.volume;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.scoutfs.archive.volume.Answerer.Refusal;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;

/**
 * The agent's side of the mailbox. The thread that calls {@link #serve} polls for questions and never waits for a
 * store; up to {@link #THREADS} other threads answer them. An answer is one byte, 0 or an errno, followed by the
 * answerer's bytes or the text of the failure.
 */
public final class AnswerService {
    public static final int THREADS = 4;

    private static final long MAX_POLL_MS = 100;

    private final AgentMailbox mailbox;
    private final Map<String, Answerer> answerers;
    private final HostClock clock;
    private final Consumer<String> problems;

    /** The users whose questions are being answered. */
    private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();

    private volatile long lastWorkNanos;

    public AnswerService(AgentMailbox mailbox, List<Answerer> answerers, HostClock clock, Consumer<String> problems) {
        this.mailbox = mailbox;
        this.answerers = answerers.stream().collect(Collectors.toUnmodifiableMap(Answerer::kind, each -> each));
        this.clock = clock;
        this.problems = problems;
    }

    /**
     * Answers questions until {@code ending} is true. Returns at once if the mount has no mailbox. When the calling
     * thread ends, the mount assumes that the agent has ended.
     */
    public void serve(Executor threads, BooleanSupplier ending) throws InterruptedException {
        lastWorkNanos = clock.nanoTime();
        while (!ending.getAsBoolean()) {
            try {
                if (poll(threads)) {
                    continue;
                }
            } catch (FsException e) {
                if (IoctlFile.UNKNOWN.contains(e.errno())) {
                    return;
                }
                // Keep polling: either the daemon is restarting, or the mount has gone, which ends the agent's session
                // anyway.
            } catch (IOException e) {
                problems.accept("cannot read a user's question: " + Reason.of(e));
            } catch (RejectedExecutionException e) {
                return;
            }
            clock.sleep(pollNanos(clock.nanoTime() - lastWorkNanos));
        }
    }

    /** Returns the pause before the next poll: an eighth of the time waited so far, between 1 and 100 milliseconds. */
    static long pollNanos(long waitedNanos) {
        return Math.clamp(
                waitedNanos / 8, TimeUnit.MILLISECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(MAX_POLL_MS));
    }

    /**
     * Takes one question from the mailbox and starts answering it.
     *
     * @return whether there was a question
     */
    private boolean poll(Executor threads) throws FsException, IOException {
        byte[] letter = mailbox.take(inFlight.size() < THREADS);
        if (letter.length == 0) {
            return false;
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(letter));
        long ticket = in.readLong();
        Asker asker = Asker.read(in);
        if (!inFlight.add(asker.uid())) {
            // The user's last command was killed, and its question still occupies a thread. Each user gets only one
            // thread.
            mailbox.answer(ticket, failure(Errno.EAGAIN, ""));
            return true;
        }
        threads.execute(() -> {
            byte[] answer = answer(asker, in);
            lastWorkNanos = clock.nanoTime();
            inFlight.remove(asker.uid());
            try {
                mailbox.answer(ticket, answer);
            } catch (FsException e) {
                // The question was lost with the daemon, and the command asks it again.
            }
        });
        return true;
    }

    private byte[] answer(Asker asker, DataInputStream question) {
        try {
            Answerer answerer = answerers.get(NameText.decode(question.readNBytes(Math.max(0, question.read()))));
            if (answerer == null) {
                throw new Refusal(
                        Errno.EOPNOTSUPP,
                        "the archive agent of this host does not know this command: ask the administrator to restart"
                                + " it with this version of ScoutFS");
            }
            byte[] answer = answerer.answer(asker, question.readAllBytes());
            if (answer.length > Answerer.MAX_ANSWER_BYTES) {
                throw new Refusal(Errno.E2BIG, "the answer of the archive agent is too long");
            }
            return ByteBuffer.allocate(1 + answer.length).put(1, answer).array();
        } catch (Refusal e) {
            return failure(e.errno(), String.valueOf(e.getMessage()));
        } catch (FsException | IOException | RuntimeException e) {
            // Report the failure and answer with an error, because a user's question must never end the agent.
            problems.accept(
                    "cannot answer a question of user " + Integer.toUnsignedString(asker.uid()) + ": " + Reason.of(e));
            return failure(Errno.EIO, "the archive agent cannot answer; its log has the reason: ask the administrator");
        }
    }

    private static byte[] failure(Errno errno, String text) {
        byte[] bytes = NameText.encode(text);
        return ByteBuffer.allocate(1 + bytes.length)
                .put((byte) errno.number())
                .put(bytes)
                .array();
    }
}
