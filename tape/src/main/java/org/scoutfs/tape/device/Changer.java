package org.scoutfs.tape.device;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.Command.Cdb;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.scsi.ScsiDevice;

/** The robot of a library. This class caches no inventory, because operators move cartridges too. */
public final class Changer implements Closeable {
    private static final int ADDRESS_PAGE = 0x1d;
    private static final int MODE_BYTES = 252;
    private static final int STATUS_BYTES = 64 * 1024;

    /**
     * The maximum number of elements in one request, which large libraries limit. After a refusal, half as many are
     * requested.
     */
    private static final int MAX_PAGE_ELEMENTS = 256;

    private static final int MIN_PAGE_ELEMENTS = 16;
    /** How long to wait for the library to become ready. It scans all its slots after its door was open. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(30);

    private record Range(Element.Type type, int first, int count) {}

    /**
     * The details that READ ELEMENT STATUS asks for. Some libraries refuse to return barcodes and identifiers together.
     */
    private enum Detail {
        NONE,
        BARCODES,
        IDENTIFIERS
    }

    private final Unit unit;

    /** Sends no command. Closing the changer closes the device. */
    public Changer(ScsiDevice device, HostClock clock) {
        this.unit = new Unit(device, clock, _ -> {});
    }

    public Identity identity() throws IOException {
        return Identity.of(unit);
    }

    /** Waits while the library starts or scans its slots. */
    public void awaitReady() throws IOException {
        awaitReady(() -> false);
    }

    /**
     * Waits while the library starts or scans its slots.
     *
     * @param cancel polled each second; true ends the wait with an InterruptedIOException
     */
    public void awaitReady(BooleanSupplier cancel) throws IOException {
        long start = unit.clock.nanoTime();
        while (true) {
            try {
                checkReady();
                return;
            } catch (TapeException e) {
                if (e.reaction() != Reaction.WAIT || unit.clock.nanoTime() - start >= READY_TIMEOUT.toNanos()) {
                    throw e;
                }
                unit.pause(cancel);
            }
        }
    }

    /** Throws unless the library is ready now. Unlike {@link #awaitReady}, it does not wait. */
    public void checkReady() throws IOException {
        for (int attentions = 0; ; attentions++) {
            try {
                unit.run(Command.TEST_UNIT_READY.cdb());
                return;
            } catch (TapeException e) {
                if (!Unit.isAttention(e) || attentions == Unit.MAX_ATTENTIONS) {
                    throw e;
                }
            }
        }
    }

    /** Waits until the library is ready, and returns all its elements, sorted by type and address. */
    public List<Element> elements() throws IOException {
        awaitReady();
        List<Element> elements = new ArrayList<>();
        for (Range range : ranges()) {
            List<Element> found = readIfSupported(range, Detail.BARCODES);
            if (found.isEmpty()) {
                found = read(range, Detail.NONE);
            }
            List<Element> named =
                    range.type() == Element.Type.DRIVE ? readIfSupported(range, Detail.IDENTIFIERS) : List.of();
            for (Element element : found) {
                elements.add(named.stream()
                        .filter(other -> other.address() == element.address())
                        .findFirst()
                        .map(other -> element.withIdentifier(other.identifier()))
                        .orElse(element));
            }
        }
        return List.copyOf(elements);
    }

    /** Reads the status of one element again. The result keeps the element's identifier. */
    public Element reread(Element element) throws IOException {
        return read(new Range(element.type(), element.address(), 1), Detail.BARCODES)
                .getFirst()
                .withIdentifier(element.identifier());
    }

    /**
     * Returns the element that stands for a drive, or nothing unless exactly one element has the drive's serial number.
     */
    public static Optional<Element> elementOf(Identity drive, List<Element> elements) {
        List<Element> matches =
                elements.stream().filter(element -> element.isDrive(drive)).toList();
        return matches.size() == 1 ? Optional.of(matches.getFirst()) : Optional.empty();
    }

    /**
     * Moves a cartridge between two addresses. Unload a drive before taking a cartridge from it. After any failure,
     * read the elements again.
     *
     * @throws TapeException with {@link Kind#POSITION_LOST} if the library was opened or reset since {@link #elements}.
     *     Nothing has moved then, and another cartridge may be at the address.
     */
    public void move(int from, int to) throws IOException {
        if ((from | to) >>> 16 != 0) {
            throw new IllegalArgumentException("invalid element addresses " + from + " and " + to);
        }
        int robot = ranges().stream()
                .filter(range -> range.type() == Element.Type.ROBOT)
                .mapToInt(Range::first)
                .findFirst()
                .orElse(0);
        unit.run(Command.MOVE_MEDIUM.cdb().with(2, 2, robot).with(4, 2, from).with(6, 2, to));
    }

    /**
     * Reads and thereby clears the TapeAlert flags that are set. Returns nothing if the library does not support
     * TapeAlert.
     */
    public Optional<List<TapeAlert>> alerts() throws IOException {
        return TapeAlert.read(unit, Identity.Type.CHANGER);
    }

    @Override
    public void close() throws IOException {
        unit.device.close();
    }

    /**
     * Returns the address range of each element type that the library has, from the mode page with the element
     * addresses.
     */
    private List<Range> ranges() throws IOException {
        Cdb withoutDescriptors = Command.MODE_SENSE.cdb().with(1, 1, 0x08);
        Answer mode = unit.query(withoutDescriptors.with(2, 1, ADDRESS_PAGE).with(4, 1, MODE_BYTES), MODE_BYTES);
        Answer page = mode.part(4 + mode.u8(3), 18);
        if ((page.u8(0) & 0x3f) != ADDRESS_PAGE) {
            throw page.malformed("page 0x%02x instead of the element addresses".formatted(page.u8(0) & 0x3f));
        }
        List<Range> ranges = new ArrayList<>();
        for (Element.Type type : Element.Type.values()) {
            Range range = new Range(type, page.u16(4 * type.code - 2), page.u16(4 * type.code));
            if (range.first() + range.count() > 0x1_0000) {
                throw page.malformed(range.count() + " elements from address " + range.first());
            }
            if (range.count() > 0) {
                ranges.add(range);
            }
        }
        return ranges;
    }

    private List<Element> readIfSupported(Range range, Detail detail) throws IOException {
        try {
            return read(range, detail);
        } catch (TapeException e) {
            if (e.kind() != Kind.REFUSED) {
                throw e;
            }
            return List.of();
        }
    }

    private List<Element> read(Range range, Detail detail) throws IOException {
        int maxBytes = Math.min(STATUS_BYTES - 4, unit.device.maxTransferBytes());
        int end = range.first() + range.count();
        List<Element> elements = new ArrayList<>();
        int page = Math.min(range.count(), MAX_PAGE_ELEMENTS);
        for (int next = range.first(); next < end; ) {
            Answer answer;
            try {
                answer = unit.query(
                        Command.READ_ELEMENT_STATUS
                                .cdb()
                                .with(1, 1, (detail == Detail.BARCODES ? 0x10 : 0) | range.type().code)
                                .with(2, 2, next)
                                .with(4, 2, Math.min(page, end - next))
                                .with(6, 1, detail == Detail.IDENTIFIERS ? 1 : 0)
                                .with(7, 3, maxBytes),
                        maxBytes);
            } catch (TapeException e) {
                if (e.kind() != Kind.REFUSED || page <= MIN_PAGE_ELEMENTS) {
                    throw e;
                }
                page /= 2;
                continue;
            }
            List<Element> part = ElementStatus.parse(answer, range.type());
            if (part.isEmpty()) {
                throw answer.malformed("no status of element " + next);
            }
            for (Element element : part) {
                if (element.address() < next || element.address() >= end) {
                    throw answer.malformed("element " + element.address() + ", expected " + next + " to " + (end - 1));
                }
                elements.add(element);
                next = element.address() + 1;
            }
        }
        return elements;
    }
}
