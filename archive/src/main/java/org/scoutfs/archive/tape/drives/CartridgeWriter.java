package org.scoutfs.archive.tape.drives;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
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
import org.scoutfs.tape.cartridge.Archive;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.cartridge.TapeFile;
import org.scoutfs.tape.cartridge.Transfer;
import org.scoutfs.tape.cartridge.UnknownFilesException;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;

/**
 * Appends to the cartridges of a store, one after the other, and records what the drive confirms. Two of them take
 * turns at a cartridge. After an exception it is closed, and what it has not reported is added to a new one. One
 * thread.
 */
public final class CartridgeWriter implements AutoCloseable {
    /** It gives the drive up when it has had it so long, and others have waited so long. */
    static final long TURN_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A cartridge is closed after so many. One may be the drive's fault, or a speck of dust. */
    private static final int MAX_WRITE_ERRORS = 3;

    private final ArchiveStore store;
    private final TapeData data;
    private final Libraries libraries;
    private final Host host;
    private final BooleanSupplier stop;
    private final Listener listener;
    private Predicate<String> destinations = _ -> true;
    private @Nullable CartridgeTurns source;
    private @Nullable Loaded loaded;

    /** Gets each archive when it is safe on tape and recorded in the store, in order. */
    @FunctionalInterface
    public interface Listener {
        void confirmed(Label label, Archive archive) throws IOException;
    }

    private record Loaded(Mount mount, Label label, Appender appender, long sinceNanos) {}

    /** @param stop ends a wait for a drive */
    public CartridgeWriter(
            ArchiveStore store, Libraries libraries, Host host, BooleanSupplier stop, Listener listener) {
        this.store = store;
        this.data = TapeStores.data(store);
        this.libraries = libraries;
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

    private void noteFull(Loaded in) throws IOException {
        if (in.appender.isFull()) {
            data.cartridges().change(in.label, record -> record.atLeast(State.FULL));
        }
    }

    private boolean givesWay(Loaded in) {
        return host.clock().nanoTime() - in.sinceNanos >= TURN_NANOS && in.mount.othersWaitNanos() >= TURN_NANOS
                || source != null && source.isOver();
    }

    private Loaded load() throws IOException {
        while (loaded == null) {
            Library library = libraries.of(store);
            CartridgeRecord next = choose(library);
            Mount mount = source == null ? library.mount(next.barcode(), stop) : source.mountBeside(next.barcode());
            try {
                if (!isOpen(next.label())) {
                    // repack or the other writer has had it meanwhile
                    continue;
                }
                Appender appender = attempt(mount, next.label(), () -> append(mount, next.label()));
                loaded = new Loaded(mount, next.label(), appender, host.clock().nanoTime());
            } finally {
                if (loaded == null) {
                    mount.close();
                }
            }
        }
        return loaded;
    }

    /** The fullest one that is open and in the library. */
    private CartridgeRecord choose(Library library) throws IOException {
        List<CartridgeRecord> open = data.cartridges().all().stream()
                .filter(record -> record.state() == State.OPEN && destinations.test(record.barcode()))
                .sorted(Comparator.comparingLong(CartridgeRecord::bytes).reversed())
                .toList();
        if (open.isEmpty()) {
            store.checkPresent();
            throw new NoCartridgeException("it has no cartridge with room: label more with 'scoutfs tape label'");
        }
        Set<String> present = library.barcodes();
        for (CartridgeRecord record : open) {
            if (present.contains(record.barcode())) {
                return record;
            }
        }
        library.want(open.getFirst().barcode());
        throw new NoCartridgeException("no cartridge with room is in the library: insert "
                + open.getFirst().barcode());
    }

    private Appender append(Mount mount, Label label) throws IOException {
        Cartridge cartridge = Cartridge.open(mount.drive(), data.store());
        try {
            return appendBehindRecord(cartridge, label);
        } catch (UnknownFilesException e) {
            adopt(cartridge, label);
            return appendBehindRecord(cartridge, label);
        }
    }

    private Appender appendBehindRecord(Cartridge cartridge, Label label) throws IOException {
        Limits limits = libraries.settings(store).limits();
        return cartridge.append(host, current(label).last(), libraries.hostName(), limits, archive -> {
            try {
                data.record(label, archive);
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
    private void adopt(Cartridge cartridge, Label label) throws IOException {
        cartridge.scan(current(label).last(), file -> {
            try {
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
            throw new IOException(
                    "the warm place does not take the index: " + Reason.of(Objects.requireNonNull(e.getCause())), e);
        } catch (TapeException | RefusedException | UnknownFilesException e) {
            mount.failed(e);
            data.cartridges().change(label, record -> after(record, e));
            throw e;
        }
    }

    private static CartridgeRecord after(CartridgeRecord record, IOException failure) {
        CartridgeRecord failed = record.failed(Reason.of(failure));
        return switch (failure) {
            case RefusedException refused ->
                failed.atLeast(
                        refused.reason() == RefusedException.Reason.WRITE_PROTECTED ? State.FULL : State.SUSPECT);
            case TapeException tape ->
                switch (tape.kind()) {
                    case END_OF_MEDIUM -> record.atLeast(State.FULL);
                    case WRITE_PROTECTED -> failed.atLeast(State.FULL);
                    case MEDIUM_ERROR, WRONG_MEDIUM, END_OF_DATA, BLOCK_TOO_LONG ->
                        failed.errors() < MAX_WRITE_ERRORS ? failed : failed.atLeast(State.FULL);
                    default -> record;
                };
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
    }
}
