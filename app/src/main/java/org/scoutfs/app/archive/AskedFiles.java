package org.scoutfs.app.archive;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.EarlierFiles;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.EarlierFile.Condition;
import org.scoutfs.archive.past.EarlierFile.Step;
import org.scoutfs.archive.past.HistoryQuestions;
import org.scoutfs.archive.past.HistoryQuestions.Found;
import org.scoutfs.archive.past.HistoryQuestions.Page;
import org.scoutfs.archive.past.HistoryQuestions.Piece;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Inode;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/**
 * Fetches a user's file or tree from the agent, as it was in a state, along with the parent directories that must be
 * recreated. If a file of the tree was not archived yet, it comes from the last earlier state that has contents for its
 * path. Not thread-safe.
 */
final class AskedFiles implements EarlierFiles {
    private final HistoryQuestions agent;
    private final Found found;
    private final List<Xattr> extraXattrs;
    private final OwnIds ids = OwnIds.ofProcess();

    /**
     * The files that are needed at present, by inode number: the parents of the tree, the file being restored with its
     * directories, and the cold files.
     */
    private final Map<Long, Known> known = new HashMap<>();

    private final Set<Long> cold = new HashSet<>();

    /**
     * A file that the agent has described.
     *
     * @param steps its path from the directory on which the agent is asked
     */
    private record Known(EarlierFile file, CatalogState state, List<Step> steps, Outcome outcome) {}

    /** @param mark additional attributes for the top file or directory of the tree */
    AskedFiles(HistoryQuestions agent, Found found, List<Xattr> mark) {
        this.agent = agent;
        this.found = found;
        this.extraXattrs = mark;
        for (int i = 0; i < found.way().size(); i++) {
            EarlierFile file = found.way().get(i);
            known.put(file.ino(), new Known(file, found.state(), steps(found, i + 1), Outcome.EXACT));
        }
    }

    /**
     * Returns the first steps of a path that was found. The directory on which the agent is asked has no name, and is
     * not a step.
     */
    private static List<Step> steps(Found found, int count) {
        return found.way().stream()
                .limit(count)
                .map(EarlierFile::step)
                .filter(step -> step.name().length > 0)
                .toList();
    }

    private Known known(long ino) {
        return Objects.requireNonNull(known.get(ino));
    }

    @Override
    public Inode inode(long ino) throws FsException, IOException {
        if (known(ino).file.condition() == Condition.NOT_ARCHIVED) {
            known.put(ino, earlier(known(ino)));
        }
        EarlierFile file = known(ino).file;
        if (file.condition() == Condition.TOO_MANY_ATTRIBUTES) {
            throw new FsException(Errno.E2BIG, "it has too many extended attributes: ask the administrator");
        }
        InodeItem item = file.inode().item();
        List<Xattr> xattrs = new ArrayList<>();
        file.inode().xattrs().stream()
                .filter(xattr -> !NameText.decode(xattr.name()).equals(UndeleteCommand.UNFINISHED))
                .forEach(xattr -> xattrs.add(new Xattr(xattr.name(), xattr.value())));
        if (ino == found.way().getLast().ino()) {
            xattrs.addAll(extraXattrs);
        }
        FileStat stat = new FileStat(
                ids.mode(item),
                ids.uid(item),
                ids.gid(item),
                0,
                item.atime(),
                item.mtime(),
                known(ino).outcome == Outcome.EXACT ? item.nlink() : 1,
                item.size(),
                ino,
                0,
                0,
                0);
        return new Inode(stat, xattrs, file.inode().target(), (item.flags() & InodeItem.FLAG_RETENTION) != 0);
    }

    private Known earlier(Known unfilled) throws FsException, IOException {
        Found before = agent.find(
                unfilled.steps.stream().map(Step::name).toList(), found.state().unixSeconds());
        EarlierFile file = before.way().getLast();
        if (!Modes.isRegular(file.inode().item().mode())) {
            throw new FsException(Errno.ENODATA, "its contents were not archived yet");
        }
        Outcome outcome = file.ino() == unfilled.file.ino() ? Outcome.EARLIER_VERSION : Outcome.EARLIER_FILE;
        return new Known(file, before.state(), steps(before, before.way().size()), outcome);
    }

    @Override
    public Names names(long directory, BiPredicate<byte[], Long> wanted) {
        for (int i = 0; i < found.way().size() - 1; i++) {
            if (found.way().get(i).ino() == directory) {
                EarlierFile next = found.way().get(i + 1);
                Deque<Name> only = new ArrayDeque<>(List.of(new Name(next.step().name(), next.ino())));
                return only::poll;
            }
        }
        return new Listing(known(directory).steps);
    }

    /** Asks for a directory page by page, and keeps a file {@link #known} until the next one is taken. */
    private final class Listing implements Names {
        private final List<Step> way;
        private final Deque<EarlierFile> left = new ArrayDeque<>();
        private long position;
        private long lastIno;

        Listing(List<Step> way) {
            this.way = way;
        }

        @Override
        public @Nullable Name next() throws FsException, IOException {
            close();
            while (left.isEmpty() && position != -1) {
                Page page = agent.list(found.state(), way, position);
                left.addAll(page.files());
                position = page.next();
            }
            EarlierFile file = left.poll();
            if (file == null) {
                return null;
            }
            List<Step> steps = new ArrayList<>(way);
            steps.add(file.step());
            known.put(file.ino(), new Known(file, found.state(), steps, Outcome.EXACT));
            lastIno = file.ino();
            return new Name(file.step().name(), file.ino());
        }

        @Override
        public void close() {
            if (!cold.contains(lastIno)) {
                known.remove(lastIno);
            }
            lastIno = 0;
        }
    }

    @Override
    public Outcome outcome(long ino) {
        return known(ino).outcome;
    }

    @Override
    public Bytes open(long ino) {
        Known file = known(ino);
        return new Bytes() {
            private Piece piece = new Piece(0, file.file.contents());

            @Override
            public long nextData(long offset) throws FsException, IOException {
                if (offset >= file.file.inode().item().size()) {
                    return offset;
                }
                if (offset >= piece.offset() + piece.bytes().length) {
                    try {
                        piece = agent.read(file.state, file.steps, offset);
                    } catch (ColdObjectException e) {
                        cold.add(ino);
                        throw e;
                    }
                }
                return Math.max(offset, piece.offset());
            }

            // Only the fetched piece is read, because the caller passes the offset that nextData() returned last.
            @Override
            public long read(long offset, MemorySegment to) {
                long from = offset - piece.offset();
                long count = Math.min(to.byteSize(), piece.bytes().length - from);
                MemorySegment.copy(MemorySegment.ofArray(piece.bytes()), from, to, 0, count);
                return count;
            }

            @Override
            public void close() {}
        };
    }
}
