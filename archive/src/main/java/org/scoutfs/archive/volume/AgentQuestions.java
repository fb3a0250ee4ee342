package org.scoutfs.archive.volume;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.ioctl.MailboxStep;
import org.scoutfs.libc.NameText;

/** A command's side of the mailbox: asks the agent of this host, and waits for the answer. Not thread-safe. */
public final class AgentQuestions {
    /** How long a command waits for the agent or the mount's daemon to restart, once it has seen the agent. */
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final HostClock clock;
    private final SecureRandom tickets = new SecureRandom();
    private final MemorySegment question = Arena.ofAuto().allocate(MailboxStep.MAX_QUESTION_BYTES);
    private final MemorySegment answer = Arena.ofAuto().allocate(MailboxStep.MAX_ANSWER_BYTES);
    private boolean agentSeen;

    public AgentQuestions(HostClock clock) {
        this.clock = clock;
    }

    /** Lets the first question wait for an agent that is starting, as later ones wait for one that restarts. */
    public AgentQuestions expectingAgent() {
        agentSeen = true;
        return this;
    }

    /**
     * Sends a question to the agent, and returns its answer.
     *
     * @param on a directory that the caller may search, or a file that they own or may read
     * @param kind the {@link Answerer#kind} of the question
     * @throws FsException the agent's refusal; ENXIO if no agent runs; ENOTTY if the mount has no mailbox
     */
    public byte[] ask(IoctlFile on, String kind, byte[] bytes) throws FsException {
        byte[] name = NameText.encode(kind);
        if (1 + name.length + bytes.length > question.byteSize()) {
            throw new FsException(Errno.E2BIG, "the question for the archive agent is too long");
        }
        question.set(JAVA_BYTE, 0, (byte) name.length);
        MemorySegment.copy(name, 0, question, JAVA_BYTE, 1, name.length);
        MemorySegment.copy(bytes, 0, question, JAVA_BYTE, 1 + name.length, bytes.length);
        long start = clock.nanoTime();
        while (true) {
            int length = exchange(on, question.asSlice(0, 1 + name.length + bytes.length));
            int errno = Byte.toUnsignedInt(answer.get(JAVA_BYTE, 0));
            byte[] rest = answer.asSlice(1, length - 1).toArray(JAVA_BYTE);
            if (errno == 0) {
                return rest;
            }
            if (errno != Errno.EAGAIN.number()) {
                throw new FsException(Errno.of(errno), NameText.decode(rest));
            }
            pause(start);
        }
    }

    /**
     * Posts a question and polls for its answer. Posts it again if the daemon or the agent restarts.
     *
     * @return the length of the answer
     */
    private int exchange(IoctlFile on, MemorySegment letter) throws FsException {
        long start = clock.nanoTime();
        long lastWell = start;
        long ticket = 0;
        boolean asked = false;
        while (true) {
            try {
                if (asked) {
                    return on.mailbox(MailboxStep.COLLECT, ticket, MemorySegment.NULL, answer);
                }
                ticket = tickets.nextLong();
                on.mailbox(MailboxStep.ASK, ticket, letter, MemorySegment.NULL);
                asked = true;
                agentSeen = true;
                lastWell = clock.nanoTime();
            } catch (FsException e) {
                if (e.errno() == Errno.EAGAIN) {
                    lastWell = clock.nanoTime();
                } else if (isRetryable(e.errno(), asked) && clock.nanoTime() - lastWell < RESTART_NANOS) {
                    asked = false;
                } else {
                    throw explained(e);
                }
            }
            pause(start);
        }
    }

    /**
     * Whether an error may come from a restart, so that asking again can help. A restarted daemon fails calls in flight
     * with EIO, and has lost its questions and its agent.
     */
    private boolean isRetryable(Errno errno, boolean asked) {
        return errno == Errno.ENOENT && asked || (errno == Errno.EIO || errno == Errno.ENXIO) && agentSeen;
    }

    private static FsException explained(FsException e) {
        return switch (e.errno()) {
            case ENXIO ->
                new FsException(
                        e.errno(),
                        "no archive agent runs on this host: use a host that has one, or ask the administrator");
            case ENOTTY, ENOSYS, EINVAL ->
                new FsException(
                        Errno.ENOTTY,
                        "cannot reach the archive agent: this is no ScoutFS mount, or it is served by the kernel"
                                + " module");
            case EFAULT, EBADF ->
                new FsException(e.errno(), "the mount's daemon cannot see this process: run the command on the host");
            default -> e;
        };
    }

    private void pause(long startNanos) throws FsException {
        try {
            clock.sleep(AnswerService.pollNanos(clock.nanoTime() - startNanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FsException(Errno.EINTR, "interrupted while waiting for the archive agent", e);
        }
    }
}
