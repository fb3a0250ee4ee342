package org.scoutfs.net;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.scoutfs.format.LogMergeRequest;
import org.scoutfs.format.SrchCompact;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.Payloads;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * What a client notes of its {@link Association}, so that its successor can go on with it
 * (spec/fuse/restarts.md#the-same-identity). Safe for all threads; its monitor is taken last.
 *
 * <p>The server may still be at work on a request of the predecessor. For most requests that does no harm. But a commit
 * that lands after the successor has begun the same transaction again would have its blocks overwritten. So requests
 * that hand blocks to and fro are noted until they are answered. The successor sends them again with their numbers,
 * which makes the server do each once, and waits for the answers.
 *
 * <pre>
 * off len field
 *   0   8 seq       of the request
 *   8   8 id        of the request; 0: the payload is its answer, a piece of work that was not given back yet
 *  16   8 command
 *  24   8 length
 *  32     payload
 * </pre>
 */
public final class Conversation {
    private static final int ID = 8;
    private static final int COMMAND = 16;
    private static final int LENGTH = 24;
    private static final int PAYLOAD = 32;
    private static final int RECORD_BYTES = 1024;

    /** Each daemon has so many bits for its numbers: the server drops those that are not above all that it has seen. */
    private static final int NUMBER_BITS = 44;

    /** The request that gives a piece of work back, by the request that asks for it. */
    private static final Map<Command, Command> WORK = Map.of(
            Command.GET_LOG_MERGE, Command.COMMIT_LOG_MERGE, Command.SRCH_GET_COMPACT, Command.SRCH_COMMIT_COMPACT);

    private static final Set<Command> NOTED = EnumSet.of(
            Command.GET_LOG_TREES,
            Command.COMMIT_LOG_TREES,
            Command.GET_LOG_MERGE,
            Command.COMMIT_LOG_MERGE,
            Command.SRCH_GET_COMPACT,
            Command.SRCH_COMMIT_COMPACT);

    /** A request without an answer, or with the id 0 an answer that is a piece of work. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Note(long seq, long id, Command command, byte[] payload) {}

    private final Ledger ledger;
    private final Records records;
    private final List<MemorySegment> notes;

    public Conversation(Ledger ledger) {
        this.ledger = ledger;
        this.records = ledger.records(Ledger.Area.CONVERSATION, RECORD_BYTES);
        this.notes = new ArrayList<>(records.takeInherited());
    }

    /** Of the last server that has answered a greeting, 0 if none has. */
    long term() {
        return ledger.get(Ledger.Word.TERM);
    }

    void greeted(long term) {
        ledger.set(Ledger.Word.TERM, term);
    }

    /** The first seq and id of this daemon. */
    long firstNumber() {
        return (ledger.get(Ledger.Word.GENERATION) << NUMBER_BITS) + 1;
    }

    /** In the order of their seq. */
    List<Note> unanswered() {
        return all().stream().filter(note -> note.id != 0).toList();
    }

    /** Merges and compactions that this mount was given and has not given back. */
    public List<Note> work() {
        return all().stream().filter(note -> note.id == 0).toList();
    }

    private synchronized List<Note> all() {
        return notes.stream()
                .map(record -> new Note(
                        Records.key(record),
                        record.get(JAVA_LONG, ID),
                        command(record),
                        record.asSlice(PAYLOAD, record.get(JAVA_LONG, LENGTH)).toArray(JAVA_BYTE)))
                .sorted(Comparator.comparingLong(Note::seq))
                .toList();
    }

    private static Command command(MemorySegment record) {
        return Objects.requireNonNull(Command.of((int) record.get(JAVA_LONG, COMMAND)));
    }

    /** A request is about to be sent. */
    void asks(long seq, long id, Command command, byte[] payload) {
        if (NOTED.contains(command)) {
            synchronized (this) {
                add(new Note(seq, id, command, payload));
                for (MemorySegment record : List.copyOf(notes)) {
                    if (record.get(JAVA_LONG, ID) == 0 && WORK.get(command(record)) == command) {
                        remove(record);
                    }
                }
            }
        }
    }

    /**
     * A request has its answer, which is not acknowledged yet.
     *
     * @param payload empty after an error
     */
    void answered(long seq, long id, Command command, byte[] payload) {
        if (NOTED.contains(command)) {
            synchronized (this) {
                if (isWork(command, payload)) {
                    add(new Note(seq, 0, command, payload));
                }
                for (MemorySegment record : List.copyOf(notes)) {
                    if (record.get(JAVA_LONG, ID) == id) {
                        remove(record);
                    }
                }
            }
        }
    }

    private static boolean isWork(Command command, byte[] answer) {
        if (command == Command.SRCH_GET_COMPACT && answer.length == SrchCompact.SIZE) {
            return Payloads.read(answer, SrchCompact.SIZE, SrchCompact::read).nr() != 0;
        }
        return command == Command.GET_LOG_MERGE && answer.length == LogMergeRequest.SIZE;
    }

    private void add(Note note) {
        MemorySegment record = records.take();
        record.set(JAVA_LONG, ID, note.id);
        record.set(JAVA_LONG, COMMAND, note.command.number());
        record.set(JAVA_LONG, LENGTH, note.payload.length);
        MemorySegment.copy(note.payload, 0, record, JAVA_BYTE, PAYLOAD, note.payload.length);
        Records.publish(record, note.seq);
        notes.add(record);
    }

    private void remove(MemorySegment record) {
        notes.remove(record);
        records.free(record);
    }
}
