package org.scoutfs.tape.device;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.Command.Cdb;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.scsi.ScsiDevice.Direction;
import org.scoutfs.tape.scsi.ScsiDevice.Result;
import org.scoutfs.tape.scsi.Sense;

/**
 * The code that drives and changers share: sends commands, and turns status and sense data into a result or an
 * exception.
 */
final class Unit {
    /** The maximum number of unit attentions in a row. A device queues only a few; one that never stops is broken. */
    static final int MAX_ATTENTIONS = 16;

    private static final int MAX_BUSY_SECONDS = 60;
    private static final Sense NO_SENSE = new Sense(Sense.Key.NO_SENSE, 0, false, false, false, false, 0);

    /** The result of a command that was executed. The flags in its sense data may still say that it stopped early. */
    record Done(int transferredBytes, Sense sense) {}

    final ScsiDevice device;
    final HostClock clock;
    private final Consumer<TapeException> onFailure;
    private long recoveredErrors;

    /** @param onFailure is called for each failed command, before the exception reaches the caller */
    Unit(ScsiDevice device, HostClock clock, Consumer<TapeException> onFailure) {
        this.device = device;
        this.clock = clock;
        this.onFailure = onFailure;
    }

    Done run(Cdb cdb) throws IOException {
        return run(cdb, Direction.NONE, MemorySegment.NULL);
    }

    Done run(Cdb cdb, Direction direction, MemorySegment data) throws IOException {
        try {
            return runWhenAccepted(cdb, direction, data);
        } catch (TapeException e) {
            onFailure.accept(e);
            throw e;
        }
    }

    Answer query(Cdb cdb, int maxBytes) throws IOException {
        byte[] data = new byte[maxBytes];
        Done done = run(cdb, Direction.FROM_DEVICE, MemorySegment.ofArray(data));
        return new Answer(where(cdb.command()), Arrays.copyOf(data, done.transferredBytes()));
    }

    /** Runs a query. Returns nothing if the device does not support it. */
    Optional<Answer> queryIfSupported(Cdb cdb, int maxBytes) throws IOException {
        try {
            return Optional.of(query(cdb, maxBytes));
        } catch (TapeException e) {
            if (e.kind() != Kind.REFUSED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Done runWhenAccepted(Cdb cdb, Direction direction, MemorySegment data) throws IOException {
        Command command = cdb.command();
        int busySeconds = 0;
        int attentions = 0;
        while (true) {
            Result result = send(cdb, direction, data);
            switch (result.status()) {
                case Result.GOOD -> {
                    return new Done(result.transferredBytes(), NO_SENSE);
                }
                case Result.CHECK_CONDITION -> {
                    Sense sense = Sense.parse(result.sense())
                            .orElseThrow(() -> failure(Kind.BAD_ANSWER, command, "a failure without valid sense data"));
                    if (sense.key() != Sense.Key.UNIT_ATTENTION
                            || SenseTable.of(sense).reaction() != Reaction.REPEAT
                            || ++attentions > MAX_ATTENTIONS) {
                        return executed(command, result, sense);
                    }
                }
                case Result.BUSY, Result.TASK_SET_FULL -> {
                    if (++busySeconds > MAX_BUSY_SECONDS) {
                        throw failure(Kind.BUSY, command, "busy for " + MAX_BUSY_SECONDS + " s");
                    }
                    pause();
                }
                case Result.RESERVATION_CONFLICT -> throw failure(Kind.RESERVED, command, "reservation conflict");
                default -> throw failure(Kind.TRANSPORT, command, "status 0x%02x".formatted(result.status()));
            }
        }
    }

    private Result send(Cdb cdb, Direction direction, MemorySegment data) throws TapeException {
        Result result;
        try {
            result = device.execute(cdb.bytes(), direction, data, cdb.command().timeout);
        } catch (IOException e) {
            TapeException lost = failure(Kind.TRANSPORT, cdb.command(), String.valueOf(e.getMessage()));
            lost.initCause(e);
            throw lost;
        }
        if (result.transferredBytes() < 0 || result.transferredBytes() > data.byteSize()) {
            throw failure(
                    Kind.BAD_ANSWER,
                    cdb.command(),
                    result.transferredBytes() + " of " + data.byteSize() + " bytes transferred");
        }
        return result;
    }

    private Done executed(Command command, Result result, Sense sense) throws TapeException {
        boolean recovered = sense.key() == Sense.Key.RECOVERED_ERROR;
        // NO SENSE is success only with a flag that says why it was sent.
        boolean flagged = sense.filemark() || sense.endOfMedium() || sense.wrongLength();
        if (sense.deferred() || !(recovered || sense.key() == Sense.Key.NO_SENSE && (flagged || isNotice(sense)))) {
            throw TapeException.of(where(command), sense);
        }
        if (recovered) {
            recoveredErrors++;
        }
        return new Done(result.transferredBytes(), sense);
    }

    /** Returns whether the sense data only says that cleaning is requested or that a TapeAlert flag was set. */
    private static boolean isNotice(Sense sense) {
        return sense.code() == 0x0017 || sense.code() == 0x8282 || sense.asc() == 0x5d;
    }

    static boolean isAttention(TapeException e) {
        return e.sense()
                .filter(sense -> sense.key() == Sense.Key.UNIT_ATTENTION && !sense.deferred())
                .isPresent();
    }

    void pause(BooleanSupplier cancel) throws InterruptedIOException {
        if (cancel.getAsBoolean()) {
            throw new InterruptedIOException(device.name() + ": cancelled while waiting for the device");
        }
        pause();
    }

    /** Waits a second. */
    private void pause() throws InterruptedIOException {
        try {
            clock.sleep(Duration.ofSeconds(1).toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(device.name() + ": interrupted while waiting for the device");
        }
    }

    long recoveredErrors() {
        return recoveredErrors;
    }

    TapeException failure(Kind kind, Command command, String detail) {
        return new TapeException(kind, where(command), detail);
    }

    private String where(Command command) {
        return device.name() + ": " + command;
    }
}
