package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Spellings;

/**
 * Recreates warm places from the cartridges in a library, using all its drives. It writes nothing to tape, and each run
 * resumes where the previous one ended.
 */
public final class Rebuild {
    /**
     * With {@code --last}, cartridges that no catalog lists are read too, if there are at most this many for each
     * drive. They may have been labelled after the catalog was written.
     */
    private static final int UNLISTED_PER_DRIVE = 50;

    private static final int MAX_NAMED = 20;
    private static final int MAX_SAMPLES = 5;

    private final Library library;
    private final Host host;
    private final Watch watch;
    private final Scope scope;
    private final int drives;

    /** For each barcode whose label is known, the id of its store; an empty string if it belongs to none. */
    private final Map<String, String> storeOf = new ConcurrentHashMap<>();

    private final Set<String> unlabelled = new ConcurrentSkipListSet<>();
    private final Set<String> failed = new ConcurrentSkipListSet<>();

    /** Connects a rebuild to the command or job that runs it. Thread-safe. */
    public interface Watch {
        void line(String text);

        /** Shows what the rebuild is doing now, replacing the previous text. */
        void progress(String text);

        boolean isStopped();

        default void throwIfStopped() throws InterruptedIOException {
            if (isStopped()) {
                throw new InterruptedIOException(
                        "it was stopped; what was done stays, and the command can be repeated");
            }
        }
    }

    /** @param drives the number of drives to use at a time */
    public Rebuild(Library library, int drives, Host host, Scope scope, Watch watch) {
        this.drives = drives;
        this.scope = scope;
        this.library = library;
        this.host = host;
        this.watch = watch;
    }

    /**
     * Notes which cartridges belong to these stores, so that they are not loaded just to learn their store from the
     * label.
     */
    public void noteKnownCartridges(List<ArchiveStore> stores) throws IOException {
        for (ArchiveStore store : stores) {
            for (CartridgeRecord record : TapeStores.isTapeStore(store)
                    ? TapeStores.data(store).cartridges().all()
                    : List.<CartridgeRecord>of()) {
                if (record.state().compareTo(State.UNSEEN) < 0) {
                    storeOf.put(record.barcode(), record.label().store());
                }
            }
        }
    }

    /** Reads the labels of the cartridges in the library, and returns their barcodes by store id. */
    SortedMap<String, SortedSet<String>> readLabels() throws IOException {
        visit(scope.last().isEmpty() ? library.barcodes() : last(), barcode -> {
            watch.progress("reading the label of " + ShownText.of(barcode));
            Label _ = label(barcode);
        });
        SortedMap<String, SortedSet<String>> stores = new TreeMap<>();
        storeOf.forEach((barcode, store) ->
                stores.computeIfAbsent(store, _ -> new TreeSet<>()).add(barcode));
        stores.keySet().removeIf(store -> !WarmPlace.isId(store));
        return stores;
    }

    /** Returns the barcodes that were given with {@code --last}, spelled as the library reports them. */
    private Set<String> last() throws IOException {
        Set<String> present = library.barcodes();
        Set<String> last = new TreeSet<>();
        for (String typed : scope.last()) {
            last.add(present.stream()
                    .filter(barcode ->
                            Spellings.match(barcode.toUpperCase(Locale.ROOT), typed.toUpperCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() ->
                            new IOException("the library has no cartridge " + ShownText.of(typed) + ": insert it")));
        }
        return last;
    }

    /**
     * Reads the label of a cartridge. Returns null if it has no readable label, or the label has a different barcode.
     */
    private @Nullable Label label(String barcode) throws IOException {
        try {
            Label label = CartridgeTurns.labelOf(library, barcode, watch::isStopped);
            if (!Spellings.match(label.barcode(), barcode) || !CartridgeRecord.isBarcode(label.barcode())) {
                watch.line("cartridge " + ShownText.of(barcode) + " is left out: it was labelled as " + label.barcode()
                        + ", and needs that barcode again");
                storeOf.put(barcode, "");
                return null;
            }
            // Tells the library to use the label's form of the barcode, because it may report the barcode with or
            // without its media id.
            library.addSpelling(label.barcode());
            storeOf.put(label.barcode(), label.store());
            return label;
        } catch (IOException e) {
            if (!CartridgeReader.isDamage(e)) {
                throw e;
            }
            if (!(e instanceof RefusedException refused && refused.reason() == RefusedException.Reason.BLANK)) {
                watch.line("cartridge " + ShownText.of(barcode) + " has no label that can be read: " + Reason.of(e));
                unlabelled.add(barcode);
            }
            storeOf.put(barcode, "");
            return null;
        }
    }

    /**
     * Reads the cartridges that the warm places do not know, and then reports what each place contains. The caller must
     * hold the locks of the places.
     *
     * @param hostName is written to the settings, as is {@code libraryId}
     * @throws IOException also if a cartridge could not be read to its end, or if no place has a catalog
     */
    public void run(List<WarmPlace> places, String hostName, String libraryId) throws FsException, IOException {
        failed.clear();
        Set<WarmPlace> made = new HashSet<>();
        Set<String> tried = new HashSet<>();
        registerSpellings(places);
        Set<String> next = scope.last().isEmpty() ? unseen(places) : last();
        do {
            tried.addAll(next);
            scan(places, next);
            for (WarmPlace place : places) {
                boolean inUse = place.isInUse();
                if (inUse || complete(place, hostName, libraryId)) {
                    made.add(place);
                    registerSpellings(List.of(place));
                    if (scanUnlabelled(place) && !inUse) {
                        complete(place, hostName, libraryId);
                    }
                }
            }
            next = scope.last().isEmpty() ? Set.of() : writtenSince(places, tried);
        } while (!next.isEmpty());
        List<String> problems = new ArrayList<>();
        for (WarmPlace place : places) {
            if (!made.contains(place)
                    || !report(place, places.stream().filter(made::contains).toList())) {
                problems.add("the cartridges of the store " + place.id() + " that were read have no complete catalog:"
                        + " add others, or extract the files with tar as the labels say");
            }
        }
        if (problems.size() < places.size()) {
            // The catalog of one store is enough for a restore, so the others are not errors.
            problems.forEach(watch::line);
            problems.clear();
        }
        if (!failed.isEmpty()) {
            problems.add(
                    ShownText.of(String.join(", ", failed)) + " could not be read, and may have a newer catalog: run"
                            + " this again, or take them out of the library");
        }
        if (!problems.isEmpty()) {
            throw new IOException(String.join("; ", problems));
        }
    }

    private void registerSpellings(List<WarmPlace> places) throws IOException {
        for (WarmPlace place : places) {
            place.data.cartridges().barcodes().forEach(library::addSpelling);
        }
    }

    /** Returns the cartridges in the library that may hold something that the warm places lack. */
    private Set<String> unseen(List<WarmPlace> places) throws IOException {
        Set<String> ids = places.stream().map(WarmPlace::id).collect(Collectors.toSet());
        Set<String> barcodes = new TreeSet<>(library.barcodes());
        barcodes.removeIf(barcode -> storeOf.containsKey(barcode) && !ids.contains(storeOf.get(barcode)));
        for (WarmPlace place : places) {
            for (CartridgeRecord record : place.data.cartridges().all()) {
                if (!isWanted(record) || isKeptOut(place, record)) {
                    barcodes.remove(record.barcode());
                }
            }
        }
        return barcodes;
    }

    private boolean isWanted(CartridgeRecord record) {
        return record.is(State.UNSEEN) || scope.again();
    }

    /** Returns whether an operator keeps a cartridge from being read. Before a restore, a disabled one is read. */
    private static boolean isKeptOut(WarmPlace place, CartridgeRecord record) throws IOException {
        return record.is(State.LOST) || (record.is(State.DISABLED) && place.isInUse());
    }

    /**
     * Returns the cartridges that may hold files which the newest catalog lacks, and also those that it does not list,
     * if they are few.
     */
    private Set<String> writtenSince(List<WarmPlace> places, Set<String> tried) throws IOException {
        Set<String> unlisted = unseen(places);
        unlisted.removeIf(barcode -> tried.stream().anyMatch(other -> Spellings.match(other, barcode)));
        Set<String> next = new TreeSet<>();
        for (WarmPlace place : places) {
            if (place.isInUse()) {
                return Set.of();
            }
            place.recent.stream().filter(unlisted::contains).forEach(next::add);
            place.data.cartridges().barcodes().forEach(unlisted::remove);
        }
        if (unlisted.size() <= UNLISTED_PER_DRIVE * drives) {
            next.addAll(unlisted);
        } else if (next.isEmpty()) {
            watch.line("no catalog lists " + first(unlisted, MAX_NAMED)
                    + ", and they were not read: name those with --last that were labelled lately");
        }
        return next;
    }

    /** Returns the first few barcodes in parentheses, because people know a store by its barcodes, not by its id. */
    static String someOf(Collection<String> barcodes) {
        return "(" + first(barcodes, MAX_SAMPLES) + ")";
    }

    private static String first(Collection<String> barcodes, int count) {
        return barcodes.stream().sorted().limit(count).collect(Collectors.joining(" "))
                + (barcodes.size() > count ? " and " + (barcodes.size() - count) + " more" : "");
    }

    private void scan(List<WarmPlace> places, Set<String> barcodes) throws IOException {
        Map<String, WarmPlace> byId = places.stream().collect(Collectors.toMap(WarmPlace::id, place -> place));
        visit(barcodes, barcode -> {
            Label label = label(barcode);
            WarmPlace place = label == null ? null : byId.get(label.store());
            if (label != null && place != null) {
                if (place.data.cartridges().takeBack(label)) {
                    watch.line(label.barcode() + UnseenCartridge.TAKEN_BACK);
                }
                scan(place, label);
            }
        });
    }

    private void scan(WarmPlace place, Label label) throws IOException {
        CartridgeRecord read;
        try (CartridgeTurns turns = new CartridgeTurns(place.data, library, label, host.clock(), watch::isStopped)) {
            // If an agent or a restore has already used the store, nobody knows any more whether the cartridge was
            // full, so it is closed for writing.
            boolean inUse = place.isInUse();
            read = UnseenCartridge.scan(place.data, turns.evenIfDisabled(!inUse), inUse, watch::progress);
        }
        watch.line("read %s: %s, %s%s"
                .formatted(
                        read.barcode(),
                        Counted.of(read.last().fileNumber(), "archive"),
                        ByteSizes.humanSpaced(read.bytes()),
                        read.is(State.SUSPECT) && !read.problem().isEmpty()
                                ? "; it is damaged: " + read.problem()
                                : ""));
    }

    /**
     * Scans the cartridges whose labels are unreadable, using the labels that were saved with the catalog.
     *
     * @return whether there was such a cartridge
     */
    private boolean scanUnlabelled(WarmPlace place) throws IOException {
        Map<String, Label> labels = new TreeMap<>();
        for (CartridgeRecord record : place.data.cartridges().all()) {
            if (record.state() == State.UNSEEN
                    && unlabelled.removeIf(barcode -> Spellings.match(barcode, record.barcode()))) {
                labels.put(record.barcode(), record.label());
            }
        }
        visit(labels.keySet(), barcode -> {
            Label label = Objects.requireNonNull(labels.get(barcode));
            place.data
                    .cartridges()
                    .change(
                            label,
                            record -> record.failed("its label cannot be read").with(State.SUSPECT));
            scan(place, label);
        });
        return !labels.isEmpty();
    }

    /**
     * Restores the catalog of a warm place from tape, and turns the place into a store.
     *
     * @return false if no copy of the catalog was found
     */
    private boolean complete(WarmPlace place, String hostName, String libraryId) throws FsException, IOException {
        CatalogCopy newest = new CatalogRecovery(place, library, host.clock(), watch).run();
        if (newest == null) {
            return false;
        }
        CatalogState latest = new Catalog(place.storage).latest();
        if (!newest.state().equals(latest)) {
            watch.line("the state of " + time(newest.state()) + " is not complete on these cartridges");
        }
        place.complete(newest, latest, hostName, libraryId);
        for (CartridgeRecord record : place.data.cartridges().all()) {
            for (int number = 1; number <= record.last().fileNumber(); number++) {
                watch.throwIfStopped();
                for (TapePiece piece : place.data.knownMembers(record.label(), number)) {
                    if (piece.member().piece() > 0) {
                        place.noteOrigin(piece.origin(), record.label());
                    }
                }
            }
        }
        return true;
    }

    /**
     * Reports what a warm place contains, and adds the files that are newer than its catalog.
     *
     * @return whether the place has a catalog, or needs none from tape
     */
    private boolean report(WarmPlace place, List<WarmPlace> made) throws FsException, IOException {
        boolean inUse = place.isInUse();
        List<CartridgeRecord> all = place.data.cartridges().all();
        List<String> unseen = all.stream()
                .filter(record -> record.state() == State.UNSEEN)
                .map(CartridgeRecord::barcode)
                .toList();
        List<String> known = all.stream()
                .filter(record -> record.state().compareTo(State.UNSEEN) < 0)
                .map(CartridgeRecord::barcode)
                .toList();
        Catalog catalog = new Catalog(place.storage, host.random()::nextLong);
        List<CatalogState> states = catalog.states();
        watch.line(place.storage.location() + " has the store " + place.id() + " with "
                + Counted.of(known.size(), "cartridge")
                + (known.isEmpty() ? "" : " " + someOf(known))
                + (inUse
                        ? "; its catalog is in use, and stays as it is"
                        : " and " + Counted.of(states.size(), "state")
                                + (states.isEmpty() ? "" : ", the latest of " + time(states.getLast()))));
        for (CartridgeRecord record : all) {
            if (!record.isTrusted()) {
                watch.line(record.barcode()
                        + (isWanted(record) && isKeptOut(place, record) ? " was not read: " : ": ")
                        + record.obstacles());
            }
        }
        if (!unseen.isEmpty()) {
            watch.line("not seen: " + first(unseen, MAX_NAMED)
                    + (scope.last().isEmpty()
                            ? ". Insert them and run 'scoutfs tape rebuild' again"
                                    + (inUse ? "" : ", best before the restore: they may have a newer state")
                            : ". Their files can be read while they are in the library; run 'scoutfs tape rebuild'"
                                    + " beside the agent to read them whole")
                    + "; 'scoutfs tape set --state lost' gives up one that is destroyed");
        }
        List<String> needed = place.recent.stream().filter(unseen::contains).toList();
        if (!inUse && !scope.last().isEmpty() && !needed.isEmpty()) {
            watch.line("these were not read, and may have files that are newer than the catalog: "
                    + first(needed, MAX_NAMED) + ". Insert them, and repeat this before an agent runs");
        }
        if (!inUse && !states.isEmpty()) {
            long fsid = ArchiveStore.openControl(place.storage, 0).fsid();
            List<TapeData> stores = new ArrayList<>();
            for (WarmPlace other : made) {
                if (ArchiveStore.openControl(other.storage, 0).fsid() == fsid) {
                    stores.add(other.data);
                }
            }
            int files =
                    LaterFiles.add(catalog, Objects.requireNonNull(Catalog.latest(states)), host, stores, watch::line);
            watch.line("newer than that state: " + Counted.of(files, "file")
                    + (files == 0 ? "" : ", added to it from the indexes"));
        }
        return inUse || !states.isEmpty();
    }

    private static String time(CatalogState state) {
        return Instant.ofEpochSecond(state.unixSeconds()).toString();
    }

    /** Runs a step for each cartridge. A failure with one cartridge is reported, and the others are still read. */
    private void visit(Set<String> barcodes, DriveWork.Step visit) throws IOException {
        DriveWork.forEach(host, drives, barcodes, barcode -> {
            watch.throwIfStopped();
            try {
                visit.run(barcode);
            } catch (IOException e) {
                watch.throwIfStopped();
                watch.line("cartridge " + ShownText.of(barcode) + ": " + Reason.of(e));
                failed.add(barcode);
            }
        });
        watch.throwIfStopped();
    }
}
