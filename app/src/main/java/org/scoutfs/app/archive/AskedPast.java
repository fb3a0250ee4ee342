package org.scoutfs.app.archive;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.DeletedFile;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.FileChanges;
import org.scoutfs.archive.past.HistoryQuestions;
import org.scoutfs.archive.past.HistoryQuestions.DeletedPage;
import org.scoutfs.archive.past.HistoryQuestions.Page;
import org.scoutfs.archive.past.HistoryQuestions.Piece;
import org.scoutfs.archive.past.ListedFile;
import org.scoutfs.archive.past.ListedFile.Condition;
import org.scoutfs.archive.past.ListedFile.Step;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.archive.past.Past;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;

/** The past below one directory, as the agent shows it to this process. Not thread-safe. */
final class AskedPast implements Past {
    private final HistoryQuestions agent;
    private final OwnIds ids = OwnIds.ofProcess();

    AskedPast(HistoryQuestions agent) {
        this.agent = agent;
    }

    @Override
    public boolean log(List<byte[]> names, Consumer<PathHistory.Moment> to) throws FsException, IOException {
        return agent.log(names, to);
    }

    @Override
    public void changes(List<byte[]> names, Consumer<FileChanges> to) throws FsException, IOException {
        agent.changes(names, to);
    }

    @Override
    public void restored(List<byte[]> names, long owner, long bytes, String detail) throws FsException, IOException {
        agent.restored(names, bytes);
    }

    @Override
    public Found find(List<byte[]> names, @Nullable Long at, Purpose purpose) throws FsException, IOException {
        long seconds = at == null ? Long.MAX_VALUE : at;
        HistoryQuestions.Found found =
                purpose == Purpose.LIST ? agent.findListed(names, seconds) : agent.find(names, seconds);
        List<EarlierFile> way = new ArrayList<>();
        List<Step> steps = List.of();
        for (ListedFile listed : found.way()) {
            AskedFile file = new AskedFile(found.state(), steps, listed);
            way.add(file);
            steps = file.steps;
        }
        return new Found(found.state(), way);
    }

    @Override
    public boolean deleted(List<byte[]> names, long searchedIno, Predicate<List<DeletedFile>> pages)
            throws FsException, IOException {
        List<Long> from = List.of();
        do {
            DeletedPage page = agent.deleted(names, searchedIno, from);
            if (!pages.test(page.files())) {
                return false;
            }
            from = page.next();
        } while (!from.isEmpty());
        return true;
    }

    @Override
    public long earlierFiles(List<byte[]> names, Predicate<List<DeletedFile>> pages) throws FsException, IOException {
        return agent.historyBegin();
    }

    private final class AskedFile implements EarlierFile {
        private final CatalogState state;
        private final ListedFile file;

        /** The path from the directory on which the agent is asked. That directory has no name, and is no step. */
        private final List<Step> steps;

        AskedFile(CatalogState state, List<Step> parent, ListedFile file) {
            this.state = state;
            this.file = file;
            this.steps = new ArrayList<>(parent);
            if (file.step().name().length > 0) {
                steps.add(file.step());
            }
        }

        @Override
        public byte[] name() {
            return file.step().name();
        }

        @Override
        public Listed listed() {
            return new Listed(file.ino(), file.inode(), file.stored());
        }

        /** A file that was not archived yet comes from the last earlier state that has contents for its path. */
        @Override
        public Version version() throws FsException, IOException {
            if (file.condition() == Condition.TOO_MANY_ATTRIBUTES) {
                throw new FsException(Errno.E2BIG, "it has too many extended attributes: ask the administrator");
            }
            if (file.condition() == Condition.COMPLETE) {
                return new Version(file.ino(), ids.applyTo(file.inode()), Outcome.EXACT, List.of(), Contents::new);
            }
            List<byte[]> names = steps.stream().map(Step::name).toList();
            Version before = find(names, state.unixSeconds(), Purpose.UNDELETE)
                    .way()
                    .getLast()
                    .version();
            InodeItem item = before.inode().item().copy();
            if (!Modes.isRegular(item.mode())) {
                throw new FsException(Errno.ENODATA, "its contents were not archived yet");
            }
            item.setNlink(1);
            Outcome outcome = before.ino() == file.ino() ? Outcome.EARLIER_VERSION : Outcome.EARLIER_FILE;
            return new Version(file.ino(), before.inode().withItem(item), outcome, List.of(), before.contents());
        }

        @Override
        public Names names(@Nullable BiPredicate<byte[], Long> wanted) {
            return new Names() {
                private final Deque<ListedFile> left = new ArrayDeque<>();
                private long position;

                @Override
                public @Nullable EarlierFile next() throws FsException, IOException {
                    while (left.isEmpty() && position != -1) {
                        Page page = agent.list(state, steps, position, wanted != null);
                        left.addAll(page.files());
                        position = page.next();
                    }
                    return left.isEmpty() ? null : new AskedFile(state, steps, left.poll());
                }
            };
        }

        private final class Contents implements Bytes {
            private Piece piece = new Piece(0, file.contents(), 0);

            @Override
            public long nextData(long offset) throws FsException, IOException {
                if (offset >= piece.offset() + piece.bytes().length
                        && offset < file.inode().item().size()) {
                    piece = agent.read(state, steps, offset);
                }
                return Math.max(offset, piece.offset());
            }

            @Override
            public long read(long offset, MemorySegment to) {
                long from = offset - piece.offset();
                long count = Math.min(to.byteSize(), piece.bytes().length - from);
                MemorySegment.copy(MemorySegment.ofArray(piece.bytes()), from, to, 0, count);
                return count;
            }
        }
    }
}
