package org.scoutfs.archive.tape.rebuild;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord.State;
import org.scoutfs.archive.tape.drives.CartridgeReader;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;

/**
 * Makes warm places anew from the cartridges in a library, with all its drives. It writes nothing to tape, and each run
 * goes on where the last one has ended.
 */
public final class Rebuild {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Library library;
    private final Host host;
    private final Watch watch;

    /** Cartridges whose labels have shown that they are of no store, or of which one. */
    private final Map<String, String> storeOf = new ConcurrentHashMap<>();

    private final Set<String> unlabelled = new ConcurrentSkipListSet<>();
    private final Set<String> failed = new ConcurrentSkipListSet<>();

    /** The command or job that it runs for. All threads. */
    public interface Watch {
        void line(String text);

        /** Replaces the one before. */
        void progress(String text);

        boolean isStopped();

        default void requireGoingOn() throws InterruptedIOException {
            if (isStopped()) {
                throw new InterruptedIOException("the rebuild was stopped; the next one goes on from here");
            }
        }
    }

    @FunctionalInterface
    private interface Visit {
        void with(Mount mount) throws IOException;
    }

    public Rebuild(Library library, Host host, Watch watch) {
        this.library = library;
        this.host = host;
        this.watch = watch;
    }

    /** The cartridges of these stores are not loaded only to find that they are of another one. */
    public void passOver(List<ArchiveStore> stores) throws IOException {
        for (ArchiveStore store : stores) {
            for (CartridgeRecord record :
                    TapeStores.is(store) ? TapeStores.data(store).cartridges().all() : List.<CartridgeRecord>of()) {
                if (record.state().compareTo(State.UNSEEN) < 0) {
                    storeOf.put(record.barcode(), record.label().store());
                }
            }
        }
    }

    /** The barcodes in the library by the ids of their stores. */
    SortedMap<String, SortedSet<String>> readLabels() throws IOException, InterruptedException {
        visit(library.barcodes(), mount -> {
            watch.progress("reading the label of " + ShownText.of(mount.barcode()));
            Label _ = label(mount);
        });
        SortedMap<String, SortedSet<String>> stores = new TreeMap<>();
        storeOf.forEach((barcode, store) ->
                stores.computeIfAbsent(store, _ -> new TreeSet<>()).add(barcode));
        stores.keySet().removeIf(store -> !WarmPlace.isId(store));
        return stores;
    }

    /** Null if it has none that can be read. */
    private @Nullable Label label(Mount mount) throws IOException {
        try {
            Label label = Cartridge.labelIn(mount.drive());
            if (!label.barcode().equals(mount.barcode()) || !CartridgeRecord.isBarcode(label.barcode())) {
                watch.line("cartridge " + ShownText.of(mount.barcode()) + " is left out: it was labelled as "
                        + label.barcode() + ", and needs that barcode again");
                storeOf.put(mount.barcode(), "");
                return null;
            }
            storeOf.put(mount.barcode(), label.store());
            return label;
        } catch (IOException e) {
            if (!CartridgeReader.isDamage(e)) {
                throw e;
            }
            if (!(e instanceof RefusedException refused && refused.reason() == RefusedException.Reason.BLANK)) {
                watch.line("cartridge " + ShownText.of(mount.barcode()) + " has no label that can be read: "
                        + Reason.of(e));
                unlabelled.add(mount.barcode());
            }
            storeOf.put(mount.barcode(), "");
            return null;
        }
    }

    /**
     * Reads the cartridges that the places do not know, and reports what they have then. The caller has their locks.
     *
     * @param hostName and {@code libraryId} for the settings
     * @throws IOException also if a cartridge could not be read to its end, or no place has a catalog
     */
    public void run(List<WarmPlace> places, String hostName, String libraryId)
            throws FsException, IOException, InterruptedException {
        failed.clear();
        scan(places);
        List<String> problems = new ArrayList<>();
        for (WarmPlace place : places) {
            boolean inUse = place.isInUse();
            boolean made = inUse || complete(place, hostName, libraryId);
            if (made && scanUnlabelled(place) && !inUse) {
                complete(place, hostName, libraryId);
            }
            if (!made || !report(place, inUse)) {
                problems.add("the cartridges of the store " + place.id() + " that were read have no complete catalog:"
                        + " add others, or extract the files with tar as the labels say");
            }
        }
        if (problems.size() < places.size()) {
            // the catalog of one store is enough for a restore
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

    private void scan(List<WarmPlace> places) throws IOException, InterruptedException {
        Map<String, WarmPlace> byId = places.stream().collect(Collectors.toMap(WarmPlace::id, place -> place));
        Set<String> barcodes = new TreeSet<>(library.barcodes());
        barcodes.removeIf(barcode -> storeOf.containsKey(barcode) && !byId.containsKey(storeOf.get(barcode)));
        for (WarmPlace place : places) {
            for (CartridgeRecord record : place.data.cartridges().all()) {
                if (record.state() != State.UNSEEN) {
                    barcodes.remove(record.barcode());
                }
            }
        }
        visit(barcodes, mount -> {
            Label label = label(mount);
            WarmPlace place = label == null ? null : byId.get(label.store());
            if (place != null) {
                scan(place, Cartridge.open(mount.drive(), place.id()));
            }
        });
    }

    private void scan(WarmPlace place, Cartridge cartridge) throws IOException {
        // of a store in use it is not known any more whether it was full
        CartridgeRecord read = UnseenCartridge.scan(place.data, cartridge, place.isInUse(), watch);
        watch.line("read %s: %s, %s%s"
                .formatted(
                        read.barcode(),
                        Counted.of(read.last().fileNumber(), "archive"),
                        ByteSizes.humanSpaced(read.bytes()),
                        read.errors() == 0 ? "" : "; it is damaged: " + read.problem()));
    }

    /** The catalog has the labels of all cartridges. @return whether there was one whose own cannot be read */
    private boolean scanUnlabelled(WarmPlace place) throws IOException, InterruptedException {
        Map<String, Label> labels = new TreeMap<>();
        for (CartridgeRecord record : place.data.cartridges().all()) {
            if (record.state() == State.UNSEEN && unlabelled.contains(record.barcode())) {
                labels.put(record.barcode(), record.label());
            }
        }
        visit(labels.keySet(), mount -> {
            Label label = Objects.requireNonNull(labels.get(mount.barcode()));
            place.data.cartridges().change(label, record -> record.failed("its label cannot be read"));
            scan(place, Cartridge.assume(mount.drive(), label));
        });
        return !labels.isEmpty();
    }

    /** @return false if no copy of the catalog was found */
    private boolean complete(WarmPlace place, String hostName, String libraryId) throws FsException, IOException {
        CatalogMembers members = new CatalogMembers(place.storage, place.data, library, watch);
        CatalogCopy newest = new CatalogRecovery(place.storage, members, host.clock(), watch).run();
        if (newest == null) {
            return false;
        }
        CatalogState latest = new Catalog(place.storage, host.clock()).latest();
        if (!newest.state().equals(latest)) {
            watch.line("the state of " + time(newest.state()) + " is not complete on these cartridges");
        }
        place.complete(newest, latest, hostName, libraryId);
        for (CartridgeRecord record : place.data.cartridges().all()) {
            members.forEach(record, (_, member) -> {
                if (member.origin() != null && member.piece() > 0) {
                    place.noteOrigin(member.origin(), record.label());
                }
            });
        }
        return true;
    }

    /** @return whether it has a catalog, or needs none from tape */
    private boolean report(WarmPlace place, boolean inUse) throws FsException, IOException {
        List<CartridgeRecord> all = place.data.cartridges().all();
        List<String> unseen = all.stream()
                .filter(record -> record.state() == State.UNSEEN)
                .map(CartridgeRecord::barcode)
                .toList();
        List<String> known = all.stream()
                .filter(record -> record.state().compareTo(State.UNSEEN) < 0)
                .map(CartridgeRecord::barcode)
                .toList();
        Catalog catalog = new Catalog(place.storage, host.clock());
        List<CatalogState> states = catalog.states();
        watch.line(place.storage.location() + " has the store " + place.id() + " with "
                + Counted.of(known.size(), "cartridge")
                + (known.isEmpty() ? "" : " " + Assignment.some(known))
                + (inUse
                        ? "; its catalog is in use, and stays as it is"
                        : " and " + Counted.of(states.size(), "state")
                                + (states.isEmpty() ? "" : ", the latest of " + time(states.getLast()))));
        if (!unseen.isEmpty()) {
            watch.line("not seen: " + String.join(" ", unseen) + ". Insert them and run 'scoutfs tape rebuild' again"
                    + (inUse ? "" : ", best before the restore: they may have a newer state")
                    + "; 'scoutfs tape lose' gives one up");
        }
        if (!inUse && !states.isEmpty()) {
            SortedMap<String, Long> newer =
                    NewerFiles.count(ArchiveStore.openControl(place.storage, 0), catalog, states.getLast());
            long files = newer.values().stream().mapToLong(Long::longValue).sum();
            watch.line("newer than that state: " + Counted.of(files, "file")
                    + (files == 0
                            ? ""
                            : " on " + String.join(" ", newer.keySet()) + "; they need tar, or a newer state"));
        }
        return inUse || !states.isEmpty();
    }

    private static String time(CatalogState state) {
        return Instant.ofEpochSecond(state.unixSeconds()).toString();
    }

    /** A failure with one cartridge is reported, and the others are still read. */
    private void visit(Set<String> barcodes, Visit visit) throws IOException, InterruptedException {
        Queue<String> left = new ConcurrentLinkedQueue<>(barcodes);
        List<FutureTask<Boolean>> drives = new ArrayList<>();
        for (int i = Math.min(barcodes.size(), Math.max(1, library.drives())); i > 0; i--) {
            drives.add(new FutureTask<>(() -> {
                for (String barcode = left.poll(); barcode != null && !watch.isStopped(); barcode = left.poll()) {
                    visit(barcode, visit);
                }
                return true;
            }));
            host.threads().platform("tape-rebuild", drives.getLast());
        }
        for (FutureTask<Boolean> drive : drives) {
            while (!drive.isDone()) {
                host.clock().sleep(POLL_NANOS);
            }
            if (drive.state() == Future.State.FAILED) {
                throw new IllegalStateException("a thread of the rebuild has died", drive.exceptionNow());
            }
        }
        watch.requireGoingOn();
    }

    private void visit(String barcode, Visit visit) {
        try (Mount mount = library.mount(barcode, watch::isStopped)) {
            try {
                visit.with(mount);
            } catch (IOException e) {
                mount.failed(e);
                throw e;
            }
        } catch (IOException e) {
            if (!watch.isStopped()) {
                watch.line("cartridge " + ShownText.of(barcode) + ": " + Reason.of(e));
                failed.add(barcode);
            }
        }
    }
}
