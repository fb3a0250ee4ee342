package org.scoutfs.archive.past;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * Encodes the records that are the questions and answers of this package: their components in order, big-endian. Lists
 * and byte arrays begin with their length. The reader names the type, and a length cannot make it allocate more
 * elements than the message has bytes, so the bytes need not be trusted.
 */
final class Messages {
    /** The parts of a state that a user learns. Its history is not among them. */
    record State(long unixSeconds, int number, long seq, long id) {}

    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Layout(RecordComponent[] components, Constructor<?> constructor) {}

    private static final Map<Class<?>, Layout> LAYOUTS = new ConcurrentHashMap<>();

    private Messages() {}

    /** Returns the name under which the mailbox carries questions of a type. */
    static String kind(Class<? extends Record> question) {
        return "past." + question.getSimpleName();
    }

    private static Layout layout(Class<?> type) {
        return LAYOUTS.computeIfAbsent(
                type, _ -> new Layout(type.getRecordComponents(), type.getDeclaredConstructors()[0]));
    }

    static byte[] encode(Object message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(message, new DataOutputStream(bytes));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(Object value, DataOutputStream out) throws IOException, ReflectiveOperationException {
        switch (value) {
            case Long number -> out.writeLong(number);
            case Integer number -> out.writeInt(number);
            case Boolean flag -> out.writeBoolean(flag);
            case Enum<?> constant -> write(NameText.encode(constant.name()), out);
            case CatalogInode inode -> write(inode.encode(), out);
            case CatalogState state ->
                write(new State(state.unixSeconds(), state.number(), state.seq(), state.id()), out);
            case byte[] bytes -> {
                out.writeInt(bytes.length);
                out.write(bytes);
            }
            case List<?> list -> {
                out.writeInt(list.size());
                for (Object element : list) {
                    write(element, out);
                }
            }
            default -> {
                for (RecordComponent component : layout(value.getClass()).components) {
                    write(component.getAccessor().invoke(value), out);
                }
            }
        }
    }

    /** Parses a message. Throws an IOException if it is cut off or invalid. */
    static <T> T decode(Class<T> type, byte[] message) throws FsException, IOException {
        try {
            return type.cast(read(type, ByteBuffer.wrap(message)));
        } catch (BufferUnderflowException | IllegalArgumentException | ReflectiveOperationException e) {
            throw new IOException("the message is not a valid " + type.getSimpleName(), e);
        }
    }

    private static int length(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }

    private static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[length(in)];
        in.get(bytes);
        return bytes;
    }

    private static Object read(Type type, ByteBuffer in) throws FsException, ReflectiveOperationException {
        List<Object> parts = new ArrayList<>();
        if (type instanceof ParameterizedType list) {
            for (int i = length(in); i > 0; i--) {
                parts.add(read(list.getActualTypeArguments()[0], in));
            }
            return parts;
        }
        Class<?> plain = (Class<?>) type;
        if (plain == long.class || plain == Long.class) {
            return in.getLong();
        } else if (plain == int.class) {
            return in.getInt();
        } else if (plain == boolean.class) {
            return in.get() != 0;
        } else if (plain == byte[].class) {
            return bytes(in);
        } else if (plain.isEnum()) {
            return plain.getField(NameText.decode(bytes(in))).get(null);
        } else if (plain == CatalogInode.class) {
            return CatalogInode.decode(bytes(in));
        } else if (plain == CatalogState.class) {
            State state = (State) read(State.class, in);
            return new CatalogState(new HistoryId(0, 0), state.unixSeconds, state.number, state.seq, state.id);
        }
        for (RecordComponent component : layout(plain).components) {
            parts.add(read(component.getGenericType(), in));
        }
        return layout(plain).constructor.newInstance(parts.toArray());
    }
}
