package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.HistoryQuestions.Begin;
import org.scoutfs.archive.past.HistoryQuestions.Changes;
import org.scoutfs.archive.past.HistoryQuestions.ChangesPage;
import org.scoutfs.archive.past.HistoryQuestions.Contents;
import org.scoutfs.archive.past.HistoryQuestions.Deleted;
import org.scoutfs.archive.past.HistoryQuestions.DeletedPage;
import org.scoutfs.archive.past.HistoryQuestions.Entries;
import org.scoutfs.archive.past.HistoryQuestions.Find;
import org.scoutfs.archive.past.HistoryQuestions.Found;
import org.scoutfs.archive.past.HistoryQuestions.Log;
import org.scoutfs.archive.past.HistoryQuestions.Moments;
import org.scoutfs.archive.past.HistoryQuestions.Restored;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.archive.volume.Answerer.Refusal;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.ioctl.Asker;

/**
 * Answers {@link HistoryQuestions} in the agent. It reads the copy of the catalog that is furthest, and other copies
 * only if that one fails or lacks states. Thread-safe.
 */
public final class HistoryAnswers {
    /** For so long, a command that reads a state waits for the store that may have it. */
    private static final long OUTAGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_PATH_CHARS = 4096;

    private final StoreSet stores;
    private final OwnStates own;
    private final PresentFiles present;
    private final HostClock clock;
    private final OpenStates open;

    /** The catalogs that were asked so far, by their storages. Each remembers its states. */
    private final Map<ObjectStorage, Catalog> catalogs = new ConcurrentHashMap<>();

    /** The ids of the stores that the last question found away. */
    private volatile Set<Long> away = Set.of();

    /** The time at which a question first missed the store that went away last. */
    private volatile long awaySinceNanos;

    /** Selects the states of a store that describe the volume's own past, as {@link History#statesOfVolume} does. */
    @FunctionalInterface
    interface OwnStates {
        List<CatalogState> of(ArchiveStore store, Catalog catalog) throws FsException, IOException;
    }

    private record Copy(ArchiveStore store, Catalog catalog, List<CatalogState> states) {}

    @FunctionalInterface
    private interface Reply<Q> {
        Object to(Asker asker, Q question) throws FsException, IOException;
    }

    private record Kind<Q extends Record>(Class<Q> type, Reply<Q> reply) implements Answerer {
        @Override
        public String kind() {
            return Messages.kind(type);
        }

        @Override
        public byte[] answer(Asker asker, byte[] bytes) throws FsException, IOException {
            Q question;
            try {
                question = Messages.decode(type, bytes);
            } catch (IOException e) {
                throw new Refusal(Errno.EINVAL, "the archive agent cannot read the question");
            }
            return Messages.encode(reply.to(asker, question));
        }
    }

    @FunctionalInterface
    private interface StateUse<T> {
        T with(OpenState state) throws FsException, IOException;
    }

    @FunctionalInterface
    private interface CatalogUse<T> {
        /** Returns the result from this catalog, or null to have the next catalog tried. */
        @Nullable
        T with(Catalog catalog, List<CatalogState> states) throws FsException, IOException;
    }

    HistoryAnswers(StoreSet stores, OwnStates own, PresentFiles present, HostClock clock) {
        this.stores = stores;
        this.own = own;
        this.present = present;
        this.clock = clock;
        this.open = new OpenStates(stores.clock());
    }

    public static List<Answerer> of(ArchiveContext context) {
        Volume volume = context.volume();
        List<Answerer> all = new ArrayList<>(new HistoryAnswers(
                        context.stores(),
                        (store, catalog) -> History.statesOfVolume(volume, store, catalog),
                        PresentFiles.of(volume, context.log()::problem),
                        context.clock())
                .answerers());
        all.add(new Kind<>(Restored.class, (asker, done) -> {
            long uid = Integer.toUnsignedLong(asker.uid());
            String path = Past.path(done.names());
            if (path.length() > MAX_PATH_CHARS) {
                throw new Refusal(Errno.ENAMETOOLONG, "the path is too long for the journal");
            }
            context.journal().note(Event.Kind.UNDELETE, uid, uid, asker.ino(), path, 0, Math.max(0, done.bytes()), "");
            return 0L;
        }));
        return all;
    }

    List<Answerer> answerers() {
        return List.of(
                new Kind<>(Log.class, this::log),
                new Kind<>(Find.class, this::find),
                new Kind<>(Entries.class, (asker, q) -> inState(asker, q.state(), state -> state.list(q))),
                new Kind<>(Contents.class, (asker, q) -> inState(asker, q.state(), state -> state.read(q))),
                new Kind<>(Deleted.class, this::deleted),
                new Kind<>(Changes.class, this::changes),
                new Kind<>(Begin.class, (_, _) -> historyBegin()));
    }

    /** Returns the catalogs that have states of the volume's past, the newest first. */
    private List<Copy> catalogs(List<IOException> failures) throws FsException {
        List<Copy> found = new ArrayList<>();
        Set<Long> absent = new HashSet<>();
        stores.missing().forEach(store -> absent.add(store.id()));
        stores.all().forEach(store -> absent.add(store.id()));
        for (ArchiveStore store : stores.answering()) {
            try {
                ObjectStorage storage = store.catalogStorage();
                Catalog catalog = catalogs.computeIfAbsent(storage, _ -> Catalog.remembering(storage, clock, true));
                found.add(new Copy(store, catalog, own.of(store, catalog)));
                absent.remove(store.id());
            } catch (IOException e) {
                failures.add(failure(store.location(), e));
            }
        }
        if (!away.containsAll(absent)) {
            awaySinceNanos = clock.nanoTime();
        }
        away = absent;
        found.removeIf(one -> one.states.isEmpty());
        found.sort(Comparator.comparingLong((Copy one) -> one.states.getLast().seq())
                .reversed()
                .thenComparingInt(one -> -one.states.size())
                .thenComparing(one -> one.store.storage().isRemote()));
        return found;
    }

    private <T> @Nullable T with(Copy found, CatalogUse<T> use) throws FsException, IOException {
        try {
            return use.with(found.catalog, found.states);
        } catch (DamagedObjectException e) {
            // Prune may have removed a state that the catalog still remembers.
            found.catalog.forgetStates();
            List<CatalogState> states = own.of(found.store, found.catalog);
            if (states.isEmpty()) {
                throw e;
            }
            return use.with(found.catalog, states);
        }
    }

    private static IOException failure(String where, Exception why) {
        return new IOException("cannot read the catalog in " + where + ": " + Reason.of(why), why);
    }

    /** Returns the first result of any copy of the catalog; null if none has one. Equal copies are searched once. */
    private <T> @Nullable T firstResult(CatalogUse<T> use) throws FsException, IOException {
        List<IOException> failures = new ArrayList<>();
        Set<CatalogState> searched = new HashSet<>();
        for (Copy found : catalogs(failures)) {
            if (searched.containsAll(found.states)) {
                continue;
            }
            try {
                T result = with(found, use);
                if (result != null) {
                    return result;
                }
                searched.addAll(found.states);
            } catch (IOException | CorruptionException e) {
                failures.add(failure(found.store.location(), e));
            }
        }
        if (!searched.isEmpty()) {
            return null;
        }
        if (!failures.isEmpty()) {
            throw failures.getLast();
        }
        throw new Refusal(Errno.EOPNOTSUPP, "the archive has no catalog of this volume yet: ask the administrator");
    }

    private Moments log(Asker asker, Log question) throws FsException, IOException {
        List<PathHistory.Moment> moments = firstResult((catalog, states) -> {
            List<PathHistory.Moment> found = new PathHistory(
                            catalog, new AskedPath(asker, question.names()), ContentsChoice::stored)
                    .page(List.of(states), question.afterSeq(), HistoryQuestions.MAX_MOMENTS);
            return found.isEmpty() ? null : found;
        });
        return new Moments(moments == null ? List.of() : moments);
    }

    /**
     * Returns the Unix time at which the current history began, or 0 if the catalog has no earlier history. The answer
     * is the same for all users and paths, so it reveals nothing about any file.
     */
    private long historyBegin() throws FsException, IOException {
        Long seconds =
                firstResult((catalog, states) -> catalog.states().stream().anyMatch(states.getFirst()::follows)
                        ? states.getFirst().unixSeconds()
                        : null);
        return seconds == null ? 0 : seconds;
    }

    private DeletedPage deleted(Asker asker, Deleted question) throws FsException, IOException {
        return Objects.requireNonNull(firstResult((catalog, states) -> new DeletedSearch(
                        new StateRow(catalog, states),
                        asker,
                        question.names(),
                        question.searchedIno(),
                        present,
                        DeletedSearch.Limits.USUAL)
                .page(question.from())));
    }

    private ChangesPage changes(Asker asker, Changes question) throws FsException, IOException {
        return Objects.requireNonNull(firstResult((catalog, states) -> new DeletedSearch(
                        new StateRow(catalog, states), asker, question.names(), 0, present, DeletedSearch.Limits.USUAL)
                .countChanges(question.from())));
    }

    /** Why a search has passed over a file of the asker. The first that applies is told. */
    private enum PassedOver {
        STORE_AWAY(
                Errno.ENODATA,
                "it was archived, but only into a store that is away or was given up: ask the administrator"),
        THINNED(
                Errno.ENOENT,
                "it had a later name or version, and prune has kept it only under its last name: see 'scoutfs archive"
                        + " ls --deleted'"),
        NOT_ARCHIVED(Errno.ENODATA, "the archive has its name, but its contents were not archived yet");

        private final Errno errno;
        private final String text;

        PassedOver(Errno errno, String text) {
            this.errno = errno;
            this.text = text;
        }
    }

    private Found find(Asker asker, Find question) throws FsException, IOException {
        AskedPath path = new AskedPath(asker, question.names());
        Set<PassedOver> reasons = EnumSet.noneOf(PassedOver.class);
        Found found = firstResult((catalog, states) -> {
            LaterRecords later = new LaterRecords(catalog, states.getLast().history());
            PathHistory.Wanted wanted = (ino, inode) -> {
                if (OpenState.isDevice(inode) || question.listing()) {
                    return !OpenState.isDevice(inode);
                }
                boolean hasCopy = new ContentsChoice(stores, later).exact(ino, inode) != null;
                boolean archived = ContentsChoice.stored(ino, inode) == PathHistory.Stored.ARCHIVED;
                // A file with a copy is passed over only in a thinned state that does not keep it.
                reasons.add(hasCopy ? PassedOver.THINNED : archived ? PassedOver.STORE_AWAY : PassedOver.NOT_ARCHIVED);
                return hasCopy;
            };
            CatalogState state =
                    new PathHistory(catalog, path, ContentsChoice::stored).last(searched(states, question), wanted);
            int count = Math.max(1, question.names().size());
            return state == null ? null : new Found(state, filesOnPath(asker, path, count, catalog.lookup(state)));
        });
        if (found == null) {
            throw reasons.stream()
                    .findFirst()
                    .map(why -> new Refusal(why.errno, why.text))
                    .orElseGet(OpenState::notFound);
        }
        return found;
    }

    /** Returns the states up to the time of a question; for a listing, only those from the last whole one on. */
    private static List<CatalogState> searched(List<CatalogState> states, Find question) {
        List<CatalogState> searched = new ArrayList<>();
        for (CatalogState state : states) {
            if (state.unixSeconds() <= question.latestSeconds()) {
                if (question.listing() && !state.thinned()) {
                    searched.clear();
                }
                searched.add(state);
            }
        }
        return searched;
    }

    /** Returns the last {@code count} files along a path, as they were in a state. */
    private static List<ListedFile> filesOnPath(Asker asker, AskedPath path, int count, CatalogLookup state)
            throws FsException, IOException {
        List<Entry> entries = new ArrayList<>(List.of(CatalogLookup.ROOT));
        entries.addAll(path.entries(state));
        AskerRights rights = new AskerRights(asker);
        List<ListedFile> files = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries.subList(entries.size() - count, entries.size())) {
            // The name of the asker's own directory is hidden, because the asker may not be allowed to list its parent.
            Entry shown = entry.ino() == asker.ino() ? new Entry(0, entry.ino(), entry.type(), new byte[0]) : entry;
            CatalogInode inode = Objects.requireNonNull(state.inode(entry.ino()));
            files.add(ListedFile.of(shown, inode, rights, true));
            bytes += files.getLast().inode().encode().length;
            if (bytes > Answerer.MAX_ANSWER_BYTES) {
                throw new Refusal(Errno.E2BIG, "the directories on its path have too many extended attributes");
            }
        }
        return files;
    }

    private OpenState open(OpenStates.Key key) throws FsException, IOException {
        OpenState known = open.take(key);
        if (known != null) {
            return known;
        }
        OpenState found = firstResult((catalog, states) -> {
            for (CatalogState state : states) {
                if (state.number() == key.state().number()
                        && state.id() == key.state().id()) {
                    CatalogLookup lookup = catalog.lookup(state);
                    if (!new AskedPath(key.asker(), List.of()).reachesDirectory(lookup)) {
                        throw OpenState.notFound();
                    }
                    return new OpenState(stores, lookup, new LaterRecords(catalog, state.history()), key.asker());
                }
            }
            return null;
        });
        if (found == null) {
            throw stateIsGone();
        }
        return found;
    }

    /**
     * Returns the answer for a state that no catalog has. A store may lack the latest states, and another state could
     * give other contents amid a file. So the command waits for a store that is away: it repeats a question on EAGAIN.
     */
    private Refusal stateIsGone() {
        if (away.isEmpty()) {
            return new Refusal(Errno.ESTALE, "the state of the catalog was pruned meanwhile: repeat the command");
        }
        return new Refusal(
                clock.nanoTime() - awaySinceNanos < OUTAGE_NANOS ? Errno.EAGAIN : Errno.ESTALE,
                "the state of the catalog is in no store that answers: repeat the command to use another store");
    }

    private <T> T inState(Asker asker, CatalogState asked, StateUse<T> use) throws FsException, IOException {
        OpenStates.Key key = new OpenStates.Key(asker, asked);
        OpenState state = open(key);
        try {
            return use.with(state);
        } finally {
            open.put(key, state);
        }
    }
}
