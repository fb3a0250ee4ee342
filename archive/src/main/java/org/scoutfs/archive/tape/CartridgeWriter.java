package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.tape.cartridge.Appender;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.cartridge.TapeFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.Transfer;
import org.scoutfs.tape.cartridge.UnknownFilesException;
import org.scoutfs.tape.device.Reaction;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;

/**
 * Appends files to the cartridges of a store, filling one after the other, and records what the drive confirms. Each
 * writer takes its own cartridge; two writers share one only if no other has room. After an exception, the caller
 * closes the writer and adds the files that were not reported as confirmed to a new one. Not thread-safe.
 */
public final class CartridgeWriter implements AutoCloseable {
    /** The writer gives up its drive once it has had the drive for this time and other work has waited as long. */
    static final long TURN_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ArchiveStore store;
    private final TapeData data;
    private final Libraries libraries;
    private final Writers writers;
    private final Host host;
    private final BooleanSupplier stop;
    private final Listener listener;
    private Predicate<String> destinations = _ -> true;
    private @Nullable CartridgeTurns source;
    private @Nullable Loaded loaded;
    private boolean sharesCartridges = true;

    /** The barcode of the cartridge that this writer has claimed, so that other writers avoid it; empty if none. */
    private String taken = "";

    /** Receives each tar file, in order, once it is safely on tape and recorded in the store. */
    @FunctionalInterface
    public interface Listener {
        void confirmed(Label label, TarFile tarFile) throws IOException;
    }

    private record Loaded(Mount mount, Label label, Appender appender, long sinceNanos) {}

    /** @param stop cancels the wait for a drive when it returns true */
    public CartridgeWriter(
            ArchiveStore store, Libraries libraries, Host host, BooleanSupplier stop, Listener listener) {
        this.store = store;
        this.data = TapeStores.data(store);
        this.libraries = libraries;
        this.writers = libraries.writers(store);
        this.host = host;
        this.stop = stop;
        this.listener = listener;
    }

    /**
     * Sets this writer up for repack. Call it before the first use.
     *
     * @param barcodes selects the only cartridges that may be written
     * @param beside the source cartridge. It gets its drive together with each destination, so that two such writers
     *     cannot deadlock
     */
    public CartridgeWriter copyingTo(Predicate<String> barcodes, @Nullable CartridgeTurns beside) {
        destinations = barcodes;
        source = beside;
        return this;
    }

    /**
     * Makes this writer fail instead of sharing a cartridge, because a second writer of a store gains nothing by
     * waiting for the first one's cartridge. Call it before the first use.
     */
    public CartridgeWriter withOwnCartridges() {
        sharesCartridges = false;
        return this;
    }

    /** Adds a line to the log of the process that has the drives. */
    public void log(String line) {
        libraries.log(line);
    }

    public Writers writers() {
        return writers;
    }

    /** Returns whether an additional writer would find an open cartridge that no other writer uses. */
    public static boolean hasSpareCartridge(ArchiveStore store, Libraries libraries) throws IOException {
        Set<String> present = libraries.of(store).barcodes();
        return TapeStores.data(store).cartridges().all().stream()
                .anyMatch(record -> record.state() == State.OPEN
                        && present.contains(record.barcode())
                        && !libraries.writers(store).isClaimed(record.barcode()));
    }

    /**
     * Writes a file, and continues on further cartridges as needed.
     *
     * @return false if the source file could not be read; the transfer has the reason, and more files can still be
     *     added
     */
    public boolean add(Transfer transfer) throws IOException {
        while (true) {
            Loaded in = load();
            Appender.Added added = attempt(in.mount, in.label, () -> in.appender.add(transfer, () -> givesWay(in)));
            if (added == Appender.Added.ALL || added == Appender.Added.SOURCE_FAILED) {
                return added == Appender.Added.ALL;
            }
            noteFull(in);
            close();
        }
    }

    /** Waits until everything that was added is on tape and has been reported to the listener. */
    public void confirm() throws IOException {
        Loaded in = loaded;
        if (in != null) {
            attempt(in.mount, in.label, () -> {
                in.appender.confirm();
                return in;
            });
            noteFull(in);
        }
    }

    /**
     * Returns the label of the cartridge on which the next member will begin, unless it turns out to be full. Loads a
     * cartridge if none is loaded.
     */
    public Label cartridge() throws IOException {
        return load().label;
    }

    /** Returns whether this writer has a cartridge with free space in a drive. */
    public boolean isLoaded() {
        return loaded != null && !loaded.appender.isFull();
    }

    /** Returns whether other work is waiting for this writer's cartridge. */
    public boolean isCartridgeWanted() {
        return loaded != null && loaded.mount.isWanted();
    }

    /** Returns whether other work is waiting for this writer's drive. */
    public boolean isDriveWanted() {
        return loaded != null && loaded.mount.othersWaitNanos() > 0;
    }

    private void noteFull(Loaded in) throws IOException {
        if (in.appender.isFull()) {
            data.cartridges().change(in.label, record -> record.with(State.FULL));
        }
    }

    private boolean givesWay(Loaded in) {
        return host.clock().nanoTime() - in.sinceNanos >= TURN_NANOS && in.mount.othersWaitNanos() >= TURN_NANOS
                || source != null && source.isOver();
    }

    /**
     * Loads a cartridge unless one is loaded. Skips, without a retry, any cartridge that does not load or is
     * write-protected.
     */
    private Loaded load() throws IOException {
        Map<String, IOException> passed = new LinkedHashMap<>();
        while (loaded == null) {
            Library library = libraries.of(store);
            Label next = choose(library, passed).label();
            try {
                load(library, next);
            } catch (IOException e) {
                boolean stuck = e instanceof AbsentException absent
                        && absent.barcode().equals(next.barcode())
                        && library.state().stuck().contains(next.barcode());
                if (!stuck && !isProtected(e.getCause())) {
                    throw e;
                }
                if (stuck) {
                    data.cartridges().change(next, record -> record.failed(Reason.of(e)));
                }
                passed.put(next.barcode(), e);
            } finally {
                if (loaded == null) {
                    unclaimCartridge();
                }
            }
        }
        return loaded;
    }

    private void load(Library library, Label label) throws IOException {
        Mount mount = source == null ? library.mount(label.barcode(), stop) : source.mountBeside(label.barcode());
        try {
            // Checks again that the cartridge is open, because repack or another writer may have closed it during the
            // wait for the drive.
            if (isOpen(label)) {
                Appender appender = attempt(mount, label, () -> append(mount, label));
                // The store's lock may have expired while the tape moved, and the first block may overwrite a torn tar
                // file.
                if (stop.getAsBoolean()) {
                    appender.close();
                    throw new InterruptedIOException("stopped");
                }
                loaded = new Loaded(mount, label, appender, host.clock().nanoTime());
            }
        } finally {
            if (loaded == null) {
                mount.close();
            }
        }
    }

    private void unclaimCartridge() {
        writers.unclaim(taken);
        taken = "";
    }

    /** Chooses the next cartridge to write: the first in {@link Writers#order} that is open and in the library. */
    private CartridgeRecord choose(Library library, Map<String, IOException> passed) throws IOException {
        List<CartridgeRecord> open = data.cartridges().all().stream()
                .filter(record -> record.state() == State.OPEN
                        && destinations.test(record.barcode())
                        && !passed.containsKey(record.barcode()))
                .sorted(writers.order())
                .toList();
        Set<String> present = open.isEmpty() ? Set.of() : library.barcodes();
        List<CartridgeRecord> here = open.stream()
                .filter(record -> present.contains(record.barcode()))
                .toList();
        for (CartridgeRecord record : here) {
            if (writers.claim(record.barcode())) {
                taken = record.barcode();
                return record;
            }
        }
        if (!here.isEmpty() && sharesCartridges) {
            return here.getFirst();
        }
        if (!here.isEmpty()) {
            throw new NoCartridgeException("all cartridges with room are in use by other writers");
        }
        if (!passed.isEmpty()) {
            throw passed.values().iterator().next();
        }
        if (open.isEmpty()) {
            store.check(Need.READ);
            throw new NoCartridgeException("it has no cartridge with room: " + labelMore());
        }
        String wanted = open.stream()
                .map(CartridgeRecord::barcode)
                .min(Comparator.comparing(barcode -> !library.obstacle(barcode).isEmpty()))
                .orElseThrow();
        if (!library.obstacle(wanted).isEmpty()) {
            throw new NoCartridgeException("no cartridge with room can be loaded: " + library.obstacle(wanted)
                    + ". Correct that, or " + labelMore());
        }
        library.want(wanted);
        throw new NoCartridgeException("no cartridge with room is in the library: insert " + wanted);
    }

    private Appender append(Mount mount, Label label) throws IOException {
        Cartridge cartridge = Cartridge.open(mount.drive(), data.store());
        mount.noteRead();
        try {
            return appendBehindRecord(cartridge, label);
        } catch (UnknownFilesException e) {
            recordUnknownTarFiles(mount, cartridge, label);
            return appendBehindRecord(cartridge, label);
        }
    }

    private Appender appendBehindRecord(Cartridge cartridge, Label label) throws IOException {
        Limits limits = libraries.settings(store).limits();
        return cartridge.append(host, current(label).last(), libraries.hostName(), limits, batch -> {
            try {
                data.record(label, batch);
                writers.noteSuccess(label.barcode());
                for (TarFile tarFile : batch) {
                    listener.confirmed(label, tarFile);
                }
                if (batch.getFirst().location().fileNumber() == 1) {
                    log(store.location() + " has begun writing to the cartridge " + label.barcode());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private boolean isOpen(Label label) throws IOException {
        CartridgeRecord record = data.cartridges().find(label);
        return record != null && record.is(State.OPEN);
    }

    private CartridgeRecord current(Label label) throws IOException {
        CartridgeRecord record = data.cartridges().get(label.barcode());
        if (record == null || !isOpen(label)) {
            throw new IOException("the cartridge " + label.barcode() + " was closed while it was loaded");
        }
        return record;
    }

    /**
     * Records the tar files that follow the last recorded one, so that none is overwritten. They exist if a writer was
     * killed before it recorded them, or if the warm place has gone back in time; in that case the records of files may
     * name them.
     */
    private void recordUnknownTarFiles(Mount mount, Cartridge cartridge, Label label) throws IOException {
        cartridge.scan(current(label).last(), file -> {
            try {
                if (file.state() == TapeFile.State.DAMAGED) {
                    CartridgeReader.requireCartridgeAtFault(mount, file.problem());
                }
                if (file.tarFile() != null && file.state() != TapeFile.State.TORN) {
                    data.record(label, List.of(file.tarFile()));
                }
                if (file.state() == TapeFile.State.DAMAGED) {
                    State state = file.tarFile() == null ? State.FULL : State.SUSPECT;
                    data.cartridges()
                            .change(
                                    label,
                                    record -> record.failed(file.problem()).with(state));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @FunctionalInterface
    private interface Step<T> {
        T run() throws IOException;
    }

    /** Runs a step. If it fails, notes what the failure means for the drive and the cartridge. */
    private <T> T attempt(Mount mount, Label label, Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof DoubtedDriveException doubt) {
                throw doubt;
            }
            throw new IOException(
                    "cannot write the index of a tar file to the warm place: "
                            + Reason.of(Objects.requireNonNull(e.getCause())),
                    e);
        } catch (TapeException | RefusedException | UnknownFilesException e) {
            mount.failed(e);
            if (isCartridgeFailure(e)) {
                writers.failed(label.barcode(), isProtected(e) ? 2 : 1);
            }
            data.cartridges().change(label, record -> recordAfterFailure(record, e));
            String advice = isCartridgeFailure(e) && writers.failsRepeatedly(label.barcode()) ? askForAnother() : "";
            throw new IOException("cartridge " + label.barcode() + ": " + Reason.of(e) + advice, e);
        }
    }

    /**
     * Asks the operator for another open cartridge, and returns advice for the error message. The failing cartridge is
     * still tried, because the drives may be at fault.
     */
    private String askForAnother() throws IOException {
        Library library = libraries.of(store);
        CartridgeRecord.barcodes(data.cartridges().all(), State.OPEN).stream()
                .filter(barcode -> !writers.failsRepeatedly(barcode)
                        && library.obstacle(barcode).isEmpty())
                .findFirst()
                .ifPresent(library::want);
        return ". No cartridge with room works: if the drives are sound, " + labelMore();
    }

    private String labelMore() {
        return "label more with " + TapeStores.command("label", store.location(), "--blank 1");
    }

    private static boolean isProtected(@Nullable Throwable failure) {
        return failure instanceof RefusedException refused
                        && refused.reason() == RefusedException.Reason.WRITE_PROTECTED
                || failure instanceof TapeException tape && tape.kind() == TapeException.Kind.WRITE_PROTECTED;
    }

    private static boolean isCartridgeFailure(IOException failure) {
        return isProtected(failure)
                || CartridgeReader.isDamage(failure)
                || failure instanceof TapeException tape && tape.reaction() == Reaction.CARTRIDGE;
    }

    /**
     * Returns the cartridge record after a failure. Only permanent causes close a cartridge: the end of the tape, and
     * contents that nothing can be appended to.
     */
    private static CartridgeRecord recordAfterFailure(CartridgeRecord record, IOException failure) {
        CartridgeRecord failed = record.failed(Reason.of(failure));
        return switch (failure) {
            case RefusedException refused -> isProtected(refused) ? failed : failed.with(State.SUSPECT);
            case TapeException tape when tape.kind() == TapeException.Kind.END_OF_MEDIUM -> record.with(State.FULL);
            case TapeException tape -> isCartridgeFailure(tape) ? failed : record;
            default -> failed.with(State.FULL);
        };
    }

    /** Ends the writing without confirming anything. The cartridge stays in its drive. */
    @Override
    public void close() {
        Loaded in = loaded;
        loaded = null;
        if (in != null) {
            in.appender.close();
            in.mount.close();
        }
        unclaimCartridge();
    }
}
