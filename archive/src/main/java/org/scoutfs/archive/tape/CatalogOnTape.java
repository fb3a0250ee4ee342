package org.scoutfs.archive.tape;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.cartridge.Contents;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.Transfer;

/**
 * Writes copies of a store's catalog to its cartridges. Only the process that has the drives may write them. Keeps
 * nothing in memory between calls.
 */
public final class CatalogOnTape {
    private final ArchiveStore store;
    private final ObjectStorage storage;
    private final Host host;

    /** The catalog cannot be read from the warm place. The writer is unaffected, and can still take files. */
    public static final class SourceException extends IOException {
        private static final long serialVersionUID = 1L;

        SourceException(IOException cause) {
            super("its catalog cannot be read: " + Reason.of(cause), cause);
        }
    }

    public CatalogOnTape(ArchiveStore store, Host host) {
        this.store = store;
        this.storage = store.storage();
        this.host = host;
    }

    /**
     * Returns the last copy of the catalog on tape, or null if there is none or its cartridge is suspect, lost or
     * erased.
     */
    @Nullable
    CopyNote last() throws IOException {
        CopyNote note = CopyNote.read(storage, CopyNote.LATEST);
        CartridgeRecord on =
                note == null ? null : TapeStores.data(store).cartridges().get(note.barcode());
        if (note == null || on == null || !note.isOn(on.label()) || !on.state().isTrusted()) {
            return null;
        }
        return note.settings() == ArchiveSettings.read(store).changedSeconds() ? note : note.outdated();
    }

    /**
     * Returns the barcode of the cartridge with the last copy of the catalog, or an empty string if it is not known.
     */
    public static String lastBarcode(ArchiveStore store) throws IOException {
        CopyNote note = CopyNote.read(store.storage(), CopyNote.LATEST);
        return note == null ? "" : note.barcode();
    }

    /** Returns the line for the log that tells an operator which cartridge a restore should begin with. */
    public static String newestLine(ArchiveStore store, String barcode) {
        return store.location() + " has its newest catalog on the cartridge " + barcode;
    }

    /** Deletes the note about the copy on the cartridge with this label's barcode, which is about to be erased. */
    public static void forgetCopyOn(ArchiveStore store, Label label) throws IOException {
        store.storage().delete(List.of(CopyNote.nameOf(label)));
    }

    /** Makes another copy due after a cartridge was retired, because a restore from the last copy would ask for it. */
    public static void markOutdated(ArchiveStore store, Writers writers) throws IOException {
        writers.catalogLock().lock();
        try {
            CopyNote note = CopyNote.read(store.storage(), CopyNote.LATEST);
            if (note != null) {
                note.outdated().write(store.storage(), CopyNote.LATEST);
            }
        } finally {
            writers.catalogLock().unlock();
        }
        writers.catalogOutdated().set(true);
    }

    /** Returns whether a copy of the catalog was written to a cartridge. */
    public boolean isOn(Label label) throws IOException {
        return noteOf(label) != null;
    }

    private @Nullable CopyNote noteOf(Label label) throws IOException {
        CopyNote note = CopyNote.read(storage, CopyNote.nameOf(label));
        return note != null && note.isOn(label) ? note : null;
    }

    /**
     * Writes the latest state to the writer's cartridge, with the segments that the cartridge lacks. Afterwards the
     * catalog needs no other cartridge, unless it is larger than one. Confirms everything that was added to the writer.
     *
     * @param stop when it returns true, the call fails at the next segment with a {@link SourceException}
     * @return false if the store has no catalog
     * @throws SourceException also if segments were pruned meanwhile; the next call then takes a later state
     */
    public boolean write(CartridgeWriter writer, BooleanSupplier stop) throws IOException {
        return write(writer, stop, false);
    }

    /**
     * Writes like {@link #write}, but includes all states that prune has kept. The result replaces the copies on a
     * cartridge that is about to be erased.
     */
    public boolean writeAllStates(CartridgeWriter writer, BooleanSupplier stop) throws IOException {
        return write(writer, stop, true);
    }

    private boolean write(CartridgeWriter writer, BooleanSupplier stop, boolean all) throws IOException {
        store.raiseVersion();
        Catalog catalog = store.catalog(host);
        if (catalog.latest() == null) {
            return false;
        }
        // If a cartridge fills up within a copy, the next cartridge gets the whole copy.
        List<StateObjects> earlier = all ? earlier(catalog) : List.of();
        if (!write(writer, catalog, earlier, stop, false)) {
            write(writer, catalog, earlier, stop, true);
        }
        return true;
    }

    private boolean write(
            CartridgeWriter writer, Catalog catalog, List<StateObjects> earlier, BooleanSupplier stop, boolean maySpan)
            throws IOException {
        requireWhole(latest(catalog));
        Label first = writer.cartridge();
        CopyNote before = noteOf(first);
        WallTime now = host.clock().wallTime();
        StateObjects state;
        long stamp;
        // State and stamp (the time by which copies sort) are taken under one lock, so that of two writers, the one
        // with the later stamp never has the earlier state.
        writer.writers().catalogLock().lock();
        try {
            state = latest(catalog);
            stamp = reserveStamp(now.seconds());
        } finally {
            writer.writers().catalogLock().unlock();
        }
        Map<String, Long> segments = new LinkedHashMap<>(state.segments());
        earlier.forEach(other -> segments.putAll(other.segments()));
        for (Map.Entry<String, Long> segment : segments.entrySet()) {
            if (stop.getAsBoolean()) {
                throw new SourceException(new InterruptedIOException("the process is ending"));
            }
            if (before == null || !before.segments().contains(segment.getKey())) {
                add(
                        writer,
                        SourceFile.ofCatalog(CopyFile.ofSegment(segment.getKey()), segment.getValue(), now),
                        TapeContents.of(storage, segment.getKey(), segment.getValue()));
            }
            if (!maySpan && !writer.cartridge().equals(first)) {
                return false;
            }
        }
        String directory = CopyFile.directory(stamp, host.random().nextLong());
        if (!earlier.isEmpty()) {
            ByteArrayOutputStream texts = new ByteArrayOutputStream();
            for (StateObjects other : earlier) {
                texts.writeBytes(other.text());
                texts.write(0);
            }
            add(writer, directory + CopyFile.EARLIER, now, texts.toByteArray());
        }
        byte[] settings = settingsOfVolume();
        if (settings.length > 0) {
            add(writer, directory + CopyFile.ARCHIVE, now, settings);
        }
        for (CopyFile file : CopyFile.values()) {
            add(writer, file.in(directory), now, contents(file, state));
        }
        Label last = writer.cartridge();
        if (!maySpan && !last.equals(first)) {
            return false;
        }
        writer.confirm();
        Set<String> here = last.equals(first) ? segments.keySet() : Set.of();
        CatalogState of = state.state();
        CopyNote note = new CopyNote(
                stamp,
                of.seq(),
                of.unixSeconds(),
                last.barcode(),
                last.labelling(),
                here,
                ArchiveSettings.ofObject(settings).changedSeconds());
        note.write(storage, CopyNote.nameOf(last));
        writer.writers().catalogLock().lock();
        try {
            CopyNote newest = CopyNote.read(storage, CopyNote.LATEST);
            if (newest == null || newest.stamp() < stamp) {
                if (newest == null || !newest.isOn(last)) {
                    writer.log(newestLine(store, last.barcode()));
                }
                note.write(storage, CopyNote.LATEST);
            }
        } finally {
            writer.writers().catalogLock().unlock();
        }
        return true;
    }

    /** Returns the store's copy of the volume's archive settings, or an empty array if it has none. */
    private byte[] settingsOfVolume() throws SourceException {
        try {
            return storage.get(ArchiveSettings.OBJECT);
        } catch (NoSuchFileException | ObjectException e) {
            return new byte[0];
        } catch (IOException e) {
            throw new SourceException(e);
        }
    }

    /** Returns all states except the latest. Skips those that are damaged or are pruned meanwhile. */
    private List<StateObjects> earlier(Catalog catalog) throws IOException {
        List<CatalogState> states = catalog.states();
        List<StateObjects> sound = new ArrayList<>();
        Map<String, Long> sizes = new HashMap<>();
        for (CatalogState state : states.subList(0, Math.max(0, states.size() - 1))) {
            try {
                StateObjects objects = StateObjects.read(storage, state);
                if (findBadSegment(objects, sizes) == null) {
                    sound.add(objects);
                }
            } catch (DamagedObjectException e) {
                // The damaged state is skipped; 'archive verify' reports it.
            }
        }
        return sound;
    }

    /**
     * Returns a segment of a state that is missing or has the wrong length, or null if there is none.
     *
     * @param sizes caches the lengths that earlier calls have found
     */
    private @Nullable String findBadSegment(StateObjects state, Map<String, Long> sizes) throws IOException {
        for (Map.Entry<String, Long> segment : state.segments().entrySet()) {
            if (!sizes.containsKey(segment.getKey())) {
                ObjectStorage.Info found = storage.info(segment.getKey());
                sizes.put(segment.getKey(), found == null ? -1 : found.bytes());
            }
            if (!segment.getValue().equals(sizes.get(segment.getKey()))) {
                return segment.getKey();
            }
        }
        return null;
    }

    /**
     * Checks that all segments of a state exist. This is done before the tape moves, because a failed write is retried
     * again and again.
     */
    private void requireWhole(StateObjects state) throws SourceException {
        try {
            String segment = findBadSegment(state, new HashMap<>());
            if (segment != null) {
                throw new IOException(segment + " is missing or damaged: see 'scoutfs archive verify'");
            }
        } catch (IOException e) {
            throw new SourceException(e);
        }
    }

    /**
     * Returns a stamp that is later than all earlier ones, and saves it before the copy is written. A copy may reach
     * the tape and never get its note; if the clock was ahead then, a rebuild would otherwise take it for newer than
     * all later copies.
     */
    private long reserveStamp(long nowSeconds) throws IOException {
        long stamp = nowSeconds;
        for (String name : List.of(CopyNote.LATEST, CopyNote.BEGUN)) {
            CopyNote previous = CopyNote.read(storage, name);
            stamp = Math.max(stamp, previous == null ? 0 : previous.stamp() + 1);
        }
        CopyNote.ofStamp(stamp).write(storage, CopyNote.BEGUN);
        return stamp;
    }

    private StateObjects latest(Catalog catalog) throws SourceException {
        try {
            CatalogState state = catalog.latest();
            if (state == null) {
                throw new IOException("its states have vanished");
            }
            return StateObjects.read(storage, state);
        } catch (IOException e) {
            throw new SourceException(e);
        }
    }

    private byte[] contents(CopyFile file, StateObjects state) throws SourceException {
        try {
            return switch (file) {
                case STORE -> storage.get(NewStore.HEADER);
                case HISTORY -> storage.info(StoreHistory.NAME) == null ? new byte[0] : storage.get(StoreHistory.NAME);
                case SETTINGS -> storage.get(TapeSettings.NAME);
                case CARTRIDGES ->
                    CartridgeRecord.encodeAll(
                            TapeStores.data(store).cartridges().all());
                case STATE -> state.text();
            };
        } catch (IOException e) {
            throw new SourceException(e);
        }
    }

    private static void add(CartridgeWriter writer, String name, WallTime now, byte[] contents) throws IOException {
        add(writer, SourceFile.ofCatalog(name, contents.length, now), TapeContents.of(contents));
    }

    private static void add(CartridgeWriter writer, SourceFile file, Contents contents) throws IOException {
        Transfer transfer = new Transfer(file, contents);
        if (!writer.add(transfer)) {
            throw new SourceException(transfer.failure().orElseThrow());
        }
    }
}
