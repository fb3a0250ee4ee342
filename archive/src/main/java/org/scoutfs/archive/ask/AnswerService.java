package org.scoutfs.archive.ask;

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
import org.scoutfs.archive.ask.Answerer.Refusal;
import org.scoutfs.archive.volume.AgentMailbox;
import org.scoutfs.cli.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;

/**
 * The agent's side of the mailbox. The caller of {@link #serve} polls and never waits for a store; {@link #THREADS}
 * others answer. An answer is one byte, 0 or an errno, and then the answerer's bytes or the text of the failure.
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
     * Until the end, or at once if the mount has no mailbox. The mount takes the end of this thread for that of the
     * agent.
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
                // The daemon restarts, or the mount has gone, which ends the session.
            } catch (IOException e) {
                problems.accept("cannot read a user's question: " + Reason.of(e));
            } catch (RejectedExecutionException e) {
                return;
            }
            clock.sleep(pollNanos(clock.nanoTime() - lastWorkNanos));
        }
    }

    /** Polling adds an eighth to a wait, and at least a millisecond. */
    static long pollNanos(long waitedNanos) {
        return Math.clamp(
                waitedNanos / 8, TimeUnit.MILLISECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(MAX_POLL_MS));
    }

    /** @return whether there was a question */
    private boolean poll(Executor threads) throws FsException, IOException {
        byte[] letter = mailbox.take(inFlight.size() < THREADS);
        if (letter.length == 0) {
            return false;
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(letter));
        long ticket = in.readLong();
        Asker asker = Asker.read(in);
        if (!inFlight.add(asker.uid())) {
            // The user's last command was killed, and its question still has a thread. One user gets no second one.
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
                // The question has gone with the daemon, and is asked again.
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
                        "the archive agent of this host does not know this command: have it restarted with this"
                                + " release");
            }
            byte[] answer = answerer.answer(asker, question.readAllBytes());
            if (answer.length > Answerer.MAX_ANSWER_BYTES) {
                throw new Refusal(Errno.E2BIG, "the answer of the archive agent is too long");
            }
            return ByteBuffer.allocate(1 + answer.length).put(1, answer).array();
        } catch (Refusal e) {
            return failure(e.errno(), String.valueOf(e.getMessage()));
        } catch (FsException | IOException | RuntimeException e) {
            // No question of a user ends the agent.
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
