package org.scoutfs.archive.past;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.EarlierFile.Condition;
import org.scoutfs.archive.past.EarlierFile.Step;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/**
 * Encodes the questions and answers of this package, big-endian. Lists and byte arrays begin with their length. Each
 * row gives a kind of question, what the question contains, and what the answer contains.
 *
 * <pre>
 * LOG      names, seq after which to resume, or -1           moments
 * FIND     names, latest time                               state, a file for each name, or for the directory itself
 * LIST     state, steps, first position                     files, next position or -1
 * READ     state, steps, offset                             0 or the key of a cold object, offset, bytes
 * DELETED  names, inode to leave out, positions             deleted files, positions of the next page or none
 * BEGIN    nothing                                          time of the history's first state, 0 if none was before
 * </pre>
 */
final class Messages {
    static final String LOG = "history.log";
    static final String FIND = "history.find";
    static final String LIST = "history.list";
    static final String READ = "history.read";
    static final String DELETED = "history.deleted";
    static final String BEGIN = "history.begin";

    /** The maximum number of changes of a path in one answer to LOG. After a full answer, the command asks again. */
    static final int MAX_MOMENTS = 1000;

    private Messages() {}

    @FunctionalInterface
    interface Writing {
        void to(Out out) throws FsException, IOException;
    }

    @FunctionalInterface
    interface Element<T> {
        T read() throws FsException, IOException;
    }

    static byte[] of(Writing writing) throws FsException, IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writing.to(new Out(bytes));
        return bytes.toByteArray();
    }

    static final class Out extends DataOutputStream {
        private Out(ByteArrayOutputStream to) {
            super(to);
        }

        void bytes(byte[] bytes) throws IOException {
            writeInt(bytes.length);
            write(bytes);
        }

        void names(List<byte[]> names) throws IOException {
            writeInt(names.size());
            for (byte[] name : names) {
                bytes(name);
            }
        }

        private void step(Step step) throws IOException {
            bytes(step.name());
            writeLong(step.position());
        }

        void steps(List<Step> steps) throws IOException {
            writeInt(steps.size());
            for (Step step : steps) {
                step(step);
            }
        }

        /** Writes a state without its history, which commands do not need. */
        void state(CatalogState state) throws IOException {
            writeLong(state.unixSeconds());
            writeInt(state.number());
            writeLong(state.seq());
            writeLong(state.id());
        }

        void files(List<EarlierFile> files) throws IOException {
            writeInt(files.size());
            for (EarlierFile file : files) {
                step(file.step());
                writeLong(file.ino());
                bytes(file.inode().encode());
                writeUTF(file.condition().name());
                bytes(file.contents());
            }
        }

        void positions(List<Long> positions) throws IOException {
            writeInt(positions.size());
            for (long position : positions) {
                writeLong(position);
            }
        }

        void deleted(List<DeletedFile> files) throws IOException {
            writeInt(files.size());
            for (DeletedFile file : files) {
                names(file.names());
                state(file.state());
                writeLong(file.ino());
                bytes(file.inode().encode());
                writeUTF(file.stored().name());
            }
        }

        void moments(List<PathHistory.Moment> moments) throws IOException {
            writeInt(moments.size());
            for (PathHistory.Moment moment : moments) {
                state(moment.state());
                writeUTF(moment.change().name());
                writeLong(moment.ino());
                bytes(moment.inode().encode());
                writeUTF(moment.stored().name());
                bytes(Objects.requireNonNullElse(moment.name(), new byte[0]));
            }
        }
    }

    /**
     * Parses a message. A length field cannot make it allocate more memory than the message has bytes. A truncated
     * message causes an {@link EOFException}.
     */
    static final class In extends DataInputStream {
        In(byte[] message) {
            super(new ByteArrayInputStream(message));
        }

        private int length() throws IOException {
            int length = readInt();
            if (length < 0 || length > available()) {
                throw new EOFException("the message has an invalid length field: " + length);
            }
            return length;
        }

        byte[] bytes() throws IOException {
            return readNBytes(length());
        }

        private <T> List<T> list(Element<T> element) throws FsException, IOException {
            List<T> list = new ArrayList<>();
            for (int i = length(); i > 0; i--) {
                list.add(element.read());
            }
            return list;
        }

        List<byte[]> names() throws FsException, IOException {
            return list(this::bytes);
        }

        private Step step() throws IOException {
            return new Step(bytes(), readLong());
        }

        List<Step> steps() throws FsException, IOException {
            return list(this::step);
        }

        CatalogState state() throws IOException {
            return new CatalogState(new HistoryId(0, 0), readLong(), readInt(), readLong(), readLong());
        }

        List<EarlierFile> files() throws FsException, IOException {
            return list(() -> new EarlierFile(
                    step(), readLong(), CatalogInode.decode(bytes()), Condition.valueOf(readUTF()), bytes()));
        }

        List<Long> positions() throws FsException, IOException {
            return list(this::readLong);
        }

        List<DeletedFile> deleted() throws FsException, IOException {
            return list(() -> new DeletedFile(
                    names(), state(), readLong(), CatalogInode.decode(bytes()), PathHistory.Stored.valueOf(readUTF())));
        }

        List<PathHistory.Moment> moments() throws FsException, IOException {
            return list(() -> new PathHistory.Moment(
                    state(),
                    PathHistory.Change.valueOf(readUTF()),
                    readLong(),
                    CatalogInode.decode(bytes()),
                    PathHistory.Stored.valueOf(readUTF()),
                    nameOrNull()));
        }

        private byte @Nullable [] nameOrNull() throws IOException {
            byte[] name = bytes();
            return name.length == 0 ? null : name;
        }
    }
}
