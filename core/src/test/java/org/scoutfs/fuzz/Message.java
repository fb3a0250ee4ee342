package org.scoutfs.fuzz;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Key;
import org.scoutfs.format.LogMergeComplete;
import org.scoutfs.format.LogMergeRequest;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.SrchCompact;
import org.scoutfs.format.VolumeOptions;
import org.scoutfs.format.wire.ActivityPart;
import org.scoutfs.format.wire.ActivityQuestion;
import org.scoutfs.format.wire.AllocInodes;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.DataProofRequest;
import org.scoutfs.format.wire.DataStamp;
import org.scoutfs.format.wire.FileGrowth;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.Greeting;
import org.scoutfs.format.wire.HealthProbe;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.format.wire.LockRecover;
import org.scoutfs.format.wire.NetHeader;
import org.scoutfs.format.wire.OpenInoMap;
import org.scoutfs.format.wire.OpenInoMapArgs;
import org.scoutfs.format.wire.Payloads;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.format.wire.ResizeDevices;
import org.scoutfs.format.wire.Roots;
import org.scoutfs.format.wire.StatfsReply;
import org.scoutfs.lock.LockRange;

/** A request or a response without its numbers: what seeds are made of, and what tells valid payloads from others. */
public record Message(Command command, boolean isResponse, byte[] payload) {
    public static final long FSID = 0x5b0591faeec8e477L;
    public static final long RID = 0x55e98911c02cc33eL;
    public static final long TERM = 2;
    public static final long INO = 4096;
    public static final Key LOCK = LockRange.inodeGroup(INO).start();

    /** A valid one. */
    public static Message request(Command command) {
        return new Message(
                command,
                false,
                switch (command) {
                    case GREETING -> new Greeting(FSID, 2, 0, RID, Greeting.ADDITIONS).toBytes();
                    case ALLOC_INODES -> Payloads.ofU64(1024);
                    case COMMIT_LOG_TREES -> new byte[LogTrees.SIZE];
                    case LOCK -> new LockMessage(LOCK, 0, LockMode.NULL, LockMode.READ).toBytes();
                    case LOCK_RECOVER -> Payloads.ofKey(Key.ZERO);
                    case SRCH_COMMIT_COMPACT -> new byte[SrchCompact.SIZE];
                    case COMMIT_LOG_MERGE -> new byte[LogMergeComplete.SIZE];
                    case OPEN_INO_MAP -> new OpenInoMapArgs(1, 1).toBytes();
                    case FILE_GROWTH -> new FileGrowth(1024, 1, 4096).toBytes();
                    case SET_VOLOPT, CLEAR_VOLOPT -> new byte[VolumeOptions.SIZE];
                    case RESIZE_DEVICES -> new ResizeDevices(0, 0).toBytes();
                    case ACTIVITY, FILE_LOCK_LIST -> new ActivityQuestion(RID, 0, 0).toBytes();
                    case DATA_PROOF ->
                        Payloads.write(
                                DataProofRequest.SIZE, new DataProofRequest(TERM, DataProofRequest.STAMP)::write);
                    case FILE_LOCKS ->
                        new FileLockBatch(
                                        1,
                                        TERM,
                                        List.of(
                                                new FileLockNotice(FileLockNotice.Kind.HELLO, 0, 0),
                                                new FileLockNotice(FileLockNotice.Kind.READY, 0, 0),
                                                new FileLockNotice(
                                                        FileLockNotice.Kind.WAIT,
                                                        INO,
                                                        1,
                                                        new RangeLock(1, false, true, 0, 9))))
                                .toBytes();
                    case GET_LOG_TREES,
                            SYNC_LOG_TREES,
                            GET_ROOTS,
                            GET_LAST_SEQ,
                            SRCH_GET_COMPACT,
                            GET_LOG_MERGE,
                            GET_VOLOPT,
                            STATFS,
                            FAREWELL -> Payloads.EMPTY;
                });
    }

    /** A valid one. */
    public static Message response(Command command) {
        LockMessage held = new LockMessage(LOCK, 0, LockMode.READ, LockMode.READ);
        return new Message(
                command,
                true,
                switch (command) {
                    case GREETING -> new Greeting(FSID, 2, TERM, RID, Greeting.ADDITIONS).toBytes();
                    case ALLOC_INODES -> new AllocInodes(INO, 1024).toBytes();
                    case GET_LOG_TREES, COMMIT_LOG_TREES -> new byte[LogTrees.SIZE];
                    case GET_ROOTS -> new byte[Roots.SIZE];
                    case GET_LAST_SEQ -> Payloads.ofU64(1);
                    case LOCK -> held.toBytes();
                    case LOCK_RECOVER -> new LockRecover(List.of(held)).toBytes();
                    case SRCH_GET_COMPACT -> new byte[SrchCompact.SIZE];
                    case GET_LOG_MERGE -> new byte[LogMergeRequest.SIZE];
                    case OPEN_INO_MAP, FILE_GROWTH ->
                        new OpenInoMap(
                                        new OpenInoMapArgs(1, 1),
                                        new HealthProbe.Answer(true, true, false, 0, 1).toWords())
                                .toBytes();
                    case GET_VOLOPT -> new byte[VolumeOptions.SIZE];
                    case STATFS -> new byte[StatfsReply.SIZE];
                    case DATA_PROOF -> Payloads.write(DataStamp.SIZE, new DataStamp(0, RID, TERM, 1)::write);
                    case ACTIVITY, FILE_LOCK_LIST ->
                        new ActivityPart(1, 8, HexFormat.of().parseHex("789c030000000001")).toBytes();
                    case SYNC_LOG_TREES,
                            SRCH_COMMIT_COMPACT,
                            COMMIT_LOG_MERGE,
                            SET_VOLOPT,
                            CLEAR_VOLOPT,
                            RESIZE_DEVICES,
                            FAREWELL,
                            FILE_LOCKS -> Payloads.EMPTY;
                });
    }

    public Message with(byte[] newPayload) {
        return new Message(command, isResponse, newPayload);
    }

    /** With headers, numbered from 1. */
    public static byte[] stream(List<Message> messages) {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        long number = 0;
        for (Message message : messages) {
            number++;
            NetHeader header = new NetHeader(
                    number,
                    0,
                    number,
                    message.payload.length,
                    message.command.number(),
                    message.isResponse ? NetHeader.FLAG_RESPONSE : 0,
                    0);
            stream.writeBytes(Payloads.write(NetHeader.SIZE, header::write));
            stream.writeBytes(message.payload);
        }
        return stream.toByteArray();
    }

    /** Decoded as the receiver does, and encoded again; null if the decoder refuses it. */
    public byte @Nullable [] recoded() {
        try {
            return isResponse ? recodedResponse() : recodedRequest();
        } catch (IllegalArgumentException refused) {
            return null;
        }
    }

    private byte[] recodedRequest() {
        return switch (command) {
            case GREETING -> Greeting.of(payload).toBytes();
            case ALLOC_INODES -> Payloads.ofU64(Payloads.u64(payload));
            case COMMIT_LOG_TREES -> recode(LogTrees.SIZE, LogTrees::read, trees -> trees::write);
            case LOCK -> LockMessage.of(payload).toBytes();
            case LOCK_RECOVER -> Payloads.ofKey(Payloads.key(payload));
            case SRCH_COMMIT_COMPACT -> recode(SrchCompact.SIZE, SrchCompact::read, work -> work::write);
            case COMMIT_LOG_MERGE -> recode(LogMergeComplete.SIZE, LogMergeComplete::read, work -> work::write);
            case OPEN_INO_MAP -> OpenInoMapArgs.of(payload).toBytes();
            case SET_VOLOPT, CLEAR_VOLOPT -> recode(VolumeOptions.SIZE, VolumeOptions::read, options -> options::write);
            case FILE_GROWTH -> FileGrowth.of(payload).toBytes();
            case RESIZE_DEVICES -> ResizeDevices.of(payload).toBytes();
            case ACTIVITY, FILE_LOCK_LIST -> ActivityQuestion.of(payload).toBytes();
            case FILE_LOCKS -> FileLockBatch.of(payload).toBytes();
            case DATA_PROOF -> recode(DataProofRequest.SIZE, DataProofRequest::read, asked -> asked::write);
            case GET_LOG_TREES,
                    SYNC_LOG_TREES,
                    GET_ROOTS,
                    GET_LAST_SEQ,
                    SRCH_GET_COMPACT,
                    GET_LOG_MERGE,
                    GET_VOLOPT,
                    STATFS,
                    FAREWELL -> ofLength(0, 0);
        };
    }

    private byte[] recodedResponse() {
        return switch (command) {
            case GREETING, LOCK -> recodedRequest();
            case ALLOC_INODES -> AllocInodes.of(payload).toBytes();
            case GET_LOG_TREES -> recode(LogTrees.SIZE, LogTrees::read, trees -> trees::write);
            case COMMIT_LOG_TREES -> payload.length == 0 ? payload : recodedRequest();
            case GET_ROOTS -> Roots.of(payload).toBytes();
            case GET_LAST_SEQ -> Payloads.ofU64(Payloads.u64(payload));
            case LOCK_RECOVER -> LockRecover.of(payload).toBytes();
            case SRCH_GET_COMPACT -> recode(SrchCompact.SIZE, SrchCompact::read, work -> work::write);
            case GET_LOG_MERGE -> recode(LogMergeRequest.SIZE, LogMergeRequest::read, work -> work::write);
            case OPEN_INO_MAP, FILE_GROWTH -> {
                OpenInoMap map = OpenInoMap.of(payload);
                HealthProbe.Answer health = HealthProbe.Answer.of(map);
                yield (health == null ? map : new OpenInoMap(map.args(), health.toWords())).toBytes();
            }
            case GET_VOLOPT -> recode(VolumeOptions.SIZE, VolumeOptions::read, options -> options::write);
            case STATFS -> StatfsReply.of(payload).toBytes();
            case DATA_PROOF ->
                payload.length == 0 ? payload : recode(DataStamp.SIZE, DataStamp::read, stamp -> stamp::write);
            case ACTIVITY, FILE_LOCK_LIST ->
                ActivityPart.of(ofLength(16, 16 + ActivityPart.MOST_BYTES)).toBytes();
            case SYNC_LOG_TREES,
                    SRCH_COMMIT_COMPACT,
                    COMMIT_LOG_MERGE,
                    SET_VOLOPT,
                    CLEAR_VOLOPT,
                    RESIZE_DEVICES,
                    FAREWELL,
                    FILE_LOCKS -> ofLength(0, 0);
        };
    }

    private <T> byte[] recode(
            int size, Payloads.StructureReader<T> reader, Function<T, Payloads.StructureWriter> writer) {
        return Payloads.write(size, writer.apply(Payloads.read(payload, size, reader)));
    }

    private byte[] ofLength(int min, int max) {
        if (payload.length < min || payload.length > max) {
            throw new IllegalArgumentException(payload.length + " bytes");
        }
        return payload;
    }

    /** Whether no peer may send this header, by spec/cluster/messages.md#header. */
    public static boolean isImpossible(NetHeader header) {
        return header.seq() == 0
                || header.id() == 0
                || header.dataLen() > 1100
                || header.command() >= Command.values().length
                || header.flags() > 1
                || header.error() > (header.isResponse() ? 6 : 0);
    }

    /** Whether a message with a possible header can be decoded. */
    public static boolean isDecodable(NetHeader header, byte[] payload) {
        Command command = Command.of(header.command());
        return header.error() == 0
                ? new Message(command, header.isResponse(), payload).recoded() != null
                : payload.length == 0 && command != Command.LOCK;
    }
}
