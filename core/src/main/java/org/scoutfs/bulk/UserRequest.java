package org.scoutfs.bulk;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Credentials;
import org.scoutfs.vfs.Vfs;

/**
 * The files that one of the users' orders is for: a tree, or a list. The answer is a {@link UserAnswer}.
 *
 * <pre>
 * little-endian: argument s64   bytes of the place s64   {@link WalkPlace}   paths, each a length u16 and bytes
 * </pre>
 *
 * @param argument of {@link BulkOrder#PIN} the Unix time at which the pins end; of {@link BulkOrder#CANCEL} the major
 *     number of the index of requests
 * @param place where the walk begins or goes on; empty for a list
 * @param paths from what the caller has opened, with a slash between names; an empty one is the open file itself
 */
public record UserRequest(long argument, MemorySegment place, List<String> paths) {
    /**
     * The argument of {@link BulkOrder#USER_FACTS} and of the two requests for a caller that needs no attributes but
     * the requests and their failure.
     */
    public static final long ONLY_REQUESTS = 1;

    private static final int ANSWER_BYTES = 1 << 20;

    /** All regular files below the open directory. */
    public static UserRequest tree(long argument) {
        return new UserRequest(argument, BulkOrder.start(new byte[0]), List.of());
    }

    public static UserRequest list(long argument, List<String> paths) {
        return new UserRequest(argument, MemorySegment.NULL, paths);
    }

    /** What an answer has had no room for. */
    public UserRequest after(UserAnswer answer) {
        return paths.isEmpty()
                ? new UserRequest(argument, answer.next(), paths)
                : list(argument, paths.subList(answer.entries().size(), paths.size()));
    }

    public boolean isEmpty() {
        return place.byteSize() == 0 && paths.isEmpty();
    }

    /** Runs it in this process, for a caller who has opened the inode {@code open}. */
    public UserAnswer run(BulkOrder order, Vfs vfs, Credentials who, long open) throws FsException {
        MemorySegment out = MemorySegment.ofArray(new byte[ANSWER_BYTES]);
        return UserAnswer.read(out.asSlice(0, order.run(vfs, who, open, MemorySegment.ofArray(encode()), out)));
    }

    public byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        WireText.writeNumber(out, argument);
        WireText.writeNumber(out, place.byteSize());
        out.writeBytes(place.toArray(ValueLayout.JAVA_BYTE));
        paths.forEach(path -> WireText.write(out, path));
        return out.toByteArray();
    }

    static UserRequest decode(MemorySegment in) throws FsException {
        ByteBuffer from = in.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        try {
            long argument = from.getLong();
            long placeBytes = from.getLong();
            MemorySegment place = in.asSlice(from.position(), placeBytes);
            from.position(from.position() + (int) placeBytes);
            List<String> paths = new ArrayList<>();
            while (from.hasRemaining()) {
                paths.add(WireText.read(from));
            }
            return new UserRequest(argument, place, paths);
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new FsException(Errno.EINVAL, "a user's request is cut off", e);
        }
    }
}
