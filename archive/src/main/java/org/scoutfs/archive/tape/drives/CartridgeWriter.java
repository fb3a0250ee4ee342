package org.scoutfs.archive.tape.drives;

import java.io.IOException;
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
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord.State;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.layout.TapeStores;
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
 * Appends to the cartridges of a store, one after the other, and records what the drive confirms. Each takes a
 * cartridge of its own, and two take turns at one only if no other has room. After an exception it is closed, and what
 * it has not reported is added to a new one. One thread.
 */
public final class CartridgeWriter implements AutoCloseable {
    /** It gives the drive up when it has had it so long, and others have waited so long. */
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

    /** The cartridge that it has taken from the other writers; else empty. */
    private String taken = "";

    /** Gets each archive when it is safe on tape and recorded in the store, in order. */
    @FunctionalInterface
    public interface Listener {
        void confirmed(Label label, TarFile archive) throws IOException;
    }

    private record Loaded(Mount mount, Label label, Appender appender, long sinceNanos) {}

    /** @param stop ends a wait for a drive */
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
     * For repack, before the first use.
     *
     * @param barcodes it writes only on these
     * @param beside gets its drive together with each of them, so that two such writers cannot deadlock
     */
    public CartridgeWriter copyingTo(Predicate<String> barcodes, @Nullable CartridgeTurns beside) {
        destinations = barcodes;
        source = beside;
        return this;
    }

    /** Before the first use, for a further writer. It would gain nothing by waiting for the cartridge of another. */
    public CartridgeWriter withOwnCartridges() {
        sharesCartridges = false;
        return this;
    }

    public Writers writers() {
        return writers;
    }

    /** Whether a further writer would find a cartridge. */
    public static boolean hasSpareCartridge(ArchiveStore store, Libraries libraries) throws IOException {
        Set<String> present = libraries.of(store).barcodes();
        return TapeStores.data(store).cartridges().all().stream()
                .anyMatch(record -> record.state() == State.OPEN
                        && present.contains(record.barcode())
                        && !libraries.writers(store).isTaken(record.barcode()));
    }

    /** @return false if the source has failed; the transfer says why, and other files can follow */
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

    /** On return all that was added is on tape, and was reported. */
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

    /** The cartridge that the next member begins on, unless it turns out full. Loads one if it has none. */
    public Label cartridge() throws IOException {
        return load().label;
    }

    /** Whether it has a cartridge with room in a drive. */
    public boolean isLoaded() {
        return loaded != null && !loaded.appender.isFull();
    }

    /** Whether other work waits for its cartridge. */
    public boolean isWanted() {
        return loaded != null && loaded.mount.isWanted();
    }

    /** Whether other work waits for its drive. */
    public boolean isInTheWay() {
        return loaded != null && loaded.mount.othersWaitNanos() > 0;
    }

    private void noteFull(Loaded in) throws IOException {
        if (in.appender.isFull()) {
            data.cartridges().change(in.label, record -> record.atLeast(State.FULL));
        }
    }

    private boolean givesWay(Loaded in) {
        return host.clock().nanoTime() - in.sinceNanos >= TURN_NANOS && in.mount.othersWaitNanos() >= TURN_NANOS
                || source != null && source.isOver();
    }

    /** A cartridge that does not load or is protected is passed over at once. */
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
                    leave();
                }
            }
        }
        return loaded;
    }

    private void load(Library library, Label label) throws IOException {
        Mount mount = source == null ? library.mount(label.barcode(), stop) : source.mountBeside(label.barcode());
        try {
            // Repack or another writer may have had it meanwhile.
            if (isOpen(label)) {
                loaded = new Loaded(
                        mount,
                        label,
                        attempt(mount, label, () -> append(mount, label)),
                        host.clock().nanoTime());
            }
        } finally {
            if (loaded == null) {
                mount.close();
            }
        }
    }

    private void leave() {
        writers.leave(taken);
        taken = "";
    }

    /** The first of those that are open and in the library. */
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
            if (writers.take(record.barcode())) {
                taken = record.barcode();
                return record;
            }
        }
        if (!here.isEmpty() && sharesCartridges) {
            return here.getFirst();
        }
        if (!here.isEmpty()) {
            throw new NoCartridgeException("other writers have all cartridges with room");
        }
        if (!passed.isEmpty()) {
            throw passed.values().iterator().next();
        }
        if (open.isEmpty()) {
            store.checkPresent();
            throw new NoCartridgeException("it has no cartridge with room: label more with 'scoutfs tape label'");
        }
        String wanted = open.stream()
                .map(CartridgeRecord::barcode)
                .min(Comparator.comparing(barcode -> !library.obstacle(barcode).isEmpty()))
                .orElseThrow();
        if (!library.obstacle(wanted).isEmpty()) {
            throw new NoCartridgeException("no cartridge with room can be loaded: " + library.obstacle(wanted)
                    + ". See to that, or label more with 'scoutfs tape label'");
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
            adopt(mount, cartridge, label);
            return appendBehindRecord(cartridge, label);
        }
    }

    private Appender appendBehindRecord(Cartridge cartridge, Label label) throws IOException {
        Limits limits = libraries.settings(store).limits();
        return cartridge.append(host, current(label).last(), libraries.hostName(), limits, archive -> {
            try {
                data.record(label, archive);
                writers.worked(label.barcode());
                listener.confirmed(label, archive);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private boolean isOpen(Label label) throws IOException {
        CartridgeRecord record = data.cartridges().get(label.barcode());
        return record != null && record.label().equals(label) && record.state() == State.OPEN;
    }

    private CartridgeRecord current(Label label) throws IOException {
        CartridgeRecord record = data.cartridges().get(label.barcode());
        if (record == null || !isOpen(label)) {
            throw new IOException("the cartridge " + label.barcode() + " was closed while it was loaded");
        }
        return record;
    }

    /**
     * A writer was killed before it had recorded its archives, or the warm place has gone back in time: then records of
     * files may name them. So none is overwritten.
     */
    private void adopt(Mount mount, Cartridge cartridge, Label label) throws IOException {
        cartridge.scan(current(label).last(), file -> {
            try {
                if (file.state() == TapeFile.State.DAMAGED) {
                    CartridgeReader.requireSettled(mount, file.problem());
                }
                if (file.archive() != null && file.state() != TapeFile.State.TORN) {
                    data.record(label, file.archive());
                }
                if (file.state() == TapeFile.State.DAMAGED) {
                    State state = file.archive() == null ? State.FULL : State.SUSPECT;
                    data.cartridges()
                            .change(
                                    label,
                                    record -> record.failed(file.problem()).atLeast(state));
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

    /** Notes what a failure means for drive and cartridge. */
    private <T> T attempt(Mount mount, Label label, Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof DoubtedDriveException doubt) {
                throw doubt;
            }
            throw new IOException(
                    "the warm place does not take the index: " + Reason.of(Objects.requireNonNull(e.getCause())), e);
        } catch (TapeException | RefusedException | UnknownFilesException e) {
            mount.failed(e);
            if (isOfCartridge(e)) {
                writers.failed(label.barcode(), isProtected(e) ? 2 : 1);
            }
            data.cartridges().change(label, record -> after(record, e));
            String advice = isOfCartridge(e) && writers.failsAgain(label.barcode()) ? askForAnother() : "";
            throw new IOException("cartridge " + label.barcode() + ": " + Reason.of(e) + advice, e);
        }
    }

    /** The one that fails is still tried, since the drives may be at fault. Returns the advice. */
    private String askForAnother() throws IOException {
        Library library = libraries.of(store);
        CartridgeRecord.barcodes(data.cartridges().all(), State.OPEN).stream()
                .filter(barcode -> !writers.failsAgain(barcode)
                        && library.obstacle(barcode).isEmpty())
                .findFirst()
                .ifPresent(library::want);
        return ". No cartridge with room works: if the drives are sound, label more with 'scoutfs tape label'";
    }

    private static boolean isProtected(@Nullable Throwable failure) {
        return failure instanceof RefusedException refused
                        && refused.reason() == RefusedException.Reason.WRITE_PROTECTED
                || failure instanceof TapeException tape && tape.kind() == TapeException.Kind.WRITE_PROTECTED;
    }

    private static boolean isOfCartridge(IOException failure) {
        return isProtected(failure)
                || CartridgeReader.isDamage(failure)
                || failure instanceof TapeException tape && tape.reaction() == Reaction.CARTRIDGE;
    }

    /** Only what cannot pass closes a cartridge: its end, and contents that nothing can be appended to. */
    private static CartridgeRecord after(CartridgeRecord record, IOException failure) {
        CartridgeRecord failed = record.failed(Reason.of(failure));
        return switch (failure) {
            case RefusedException refused -> isProtected(refused) ? failed : failed.atLeast(State.SUSPECT);
            case TapeException tape when tape.kind() == TapeException.Kind.END_OF_MEDIUM -> record.atLeast(State.FULL);
            case TapeException tape -> isOfCartridge(tape) ? failed : record;
            default -> failed.atLeast(State.FULL);
        };
    }

    /** Confirms nothing. The cartridge stays in its drive. */
    @Override
    public void close() {
        Loaded in = loaded;
        loaded = null;
        if (in != null) {
            in.appender.close();
            in.mount.close();
        }
        leave();
    }
}
