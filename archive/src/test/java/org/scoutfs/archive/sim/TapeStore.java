package org.scoutfs.archive.sim;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.OnTapeException;
import org.scoutfs.archive.tape.TapeData;
import org.scoutfs.archive.tape.TapeObject;
import org.scoutfs.archive.tape.TapePiece;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.sim.SimulatedCartridge;

/** A tape store. The simulation reads its copies straight off the cartridges, and only what a drive has confirmed. */
final class TapeStore extends SimulatedStore {
    static final String RECORDS = "tape/cartridges/";

    private static final int MIB = 1 << 20;

    final TapeSettings settings;

    /** All members that the store was ever told of, by the origin of their copy. */
    final Map<Address, Set<TapePiece>> pieces = new LinkedHashMap<>();

    /** What the warm place has had for the present label of each cartridge. */
    final SortedMap<String, List<CartridgeRecord>> records = new TreeMap<>();

    /** The cartridges have a state of this moment or a later one. */
    int momentOnTape;

    private final TapeRoom room;
    private final String prefix;
    private final Set<Address> damaged = new HashSet<>();

    /** Tape files with a bad block, which may be in the index. */
    private final Set<String> damagedArchives = new HashSet<>();

    private final Set<String> damagedCartridges = new HashSet<>();
    private final Map<List<Object>, LastCopy> lastCopies = new HashMap<>();
    private final Set<CatalogState> ofAgents = new HashSet<>();
    private int made;

    /** The latest copy of some contents, with the counts of interruptions and losses when it was written. */
    private record LastCopy(Address origin, int interruptions, int losses, boolean recorded) {}

    TapeStore(World world, int id, long fsid, TapeSettings settings) throws IOException {
        super(world, id, fsid, settings);
        this.room = world.tape;
        this.settings = settings;
        this.prefix = String.valueOf((char) ('A' + id - 1));
        world.note(this + " " + settings);
    }

    /** Archives and batches of one file, of a few, or of all that wait. */
    static TapeSettings drawSettings(World world, String library) {
        List<Long> sizes = List.of(1L, 20_000L, 60_000L, 32L * MIB);
        Limits limits = new Limits(
                ArchiveStore.PART_BYTES,
                ArchiveStore.PART_BYTES,
                world.any(sizes),
                world.any(sizes),
                1 + world.random.nextInt(4));
        int blockBytes = hasLargeFiles(world) ? 256 << 10 : world.any(List.of(4 << 10, 16 << 10));
        return new TapeSettings(TapeRoom.HOST, library, limits, world.any(List.of(0, 60, 300)), blockBytes, Set.of());
    }

    private static boolean hasLargeFiles(World world) {
        return world.has(Feature.MANY_PARTS) || world.has(Feature.LARGE_FILES);
    }

    /** With room for a few batches. Some end right behind the early warning. */
    SimulatedCartridge blank() {
        long warning = settings.blockBytes() + world.random.nextLong(hasLargeFiles(world) ? 12 * MIB : 500_000);
        long rest = world.oneIn(4) ? 2L * settings.blockBytes() : 8 * MIB;
        SimulatedCartridge cartridge =
                new SimulatedCartridge("%s%03d".formatted(prefix, made++), warning, warning + rest);
        room.add(cartridge);
        return cartridge;
    }

    /** So many that it has no record of: those of a command that has failed, then new ones. */
    List<SimulatedCartridge> unlabelled(int count) {
        List<SimulatedCartridge> found = new ArrayList<>(room.cartridges.values().stream()
                .filter(one -> owns(one.barcode()) && !room.foreign.contains(one))
                .filter(one -> !records.containsKey(one.barcode()))
                .limit(count)
                .toList());
        while (found.size() < count) {
            found.add(blank());
        }
        return found;
    }

    boolean owns(String barcode) {
        return barcode.matches(prefix + "\\d+");
    }

    /** As it is in the warm place now. */
    TapeData data() {
        return new TapeData(objects, direct().id());
    }

    @Nullable
    CartridgeRecord record(String barcode) throws IOException {
        return data().cartridges().get(barcode);
    }

    @Override
    void changed(String object) throws IOException {
        super.changed(object);
        if (!object.startsWith("tape/")) {
            return;
        }
        forgetCopies();
        if (objects.info(object) == null) {
            return;
        }
        if (object.startsWith(TapeData.INDEX_PREFIX)) {
            indexed(Address.parse(object.substring(TapeData.INDEX_PREFIX.length()) + "@0"));
        } else if (object.startsWith("tape/retired/")) {
            world.count(Event.CARTRIDGE_RETIRED);
        } else if (object.startsWith(RECORDS)) {
            String barcode = object.substring(RECORDS.length());
            CartridgeRecord record = record(barcode);
            List<CartridgeRecord> earlier = records.computeIfAbsent(barcode, _ -> new ArrayList<>());
            earlier.removeIf(other -> record == null || !other.label().equals(record.label()));
            if (record != null) {
                earlier.add(record);
            }
            if (record != null && record.state() == CartridgeRecord.State.SUSPECT) {
                world.count(Event.CARTRIDGE_SUSPECT);
            }
        }
    }

    private void indexed(Address at) throws IOException {
        SimulatedCartridge cartridge = room.cartridges.get(at.barcode());
        world.require(owns(at.barcode()), "%s has written on %s", this, at.barcode());
        world.require(
                cartridge == null || cartridge.isOnTape(at.fileNumber()),
                "%s gets the index of %s, which no drive has confirmed",
                this,
                at.tarFileName());
        TarFile tarFile = data().tarFile(at);
        for (Member member : tarFile.members()) {
            Address address = new Address(at.barcode(), at.labelling(), at.fileNumber(), member.offset());
            Address origin = Objects.requireNonNullElse(member.origin(), address);
            if (member.isVoid()) {
                world.count(Event.VOID_MEMBER);
            } else if (member.file().kind() == SourceFile.Kind.USER) {
                if (!pieces.containsKey(origin)) {
                    requireReason(origin, member);
                }
                pieces.computeIfAbsent(origin, _ -> new LinkedHashSet<>())
                        .add(new TapePiece(address, tarFile.location(), member));
                if (member.piece() == 0 && member.origin() != null) {
                    world.count(Event.PIECE_REPACKED);
                } else if (member.piece() > 0 && !origin.barcode().equals(at.barcode())) {
                    world.count(Event.FILE_CROSSES_CARTRIDGES);
                }
            }
        }
        if (cartridge == null) {
            noteDamage(at.barcode(), _ -> true);
        }
    }

    @Override
    StoredObject open(ArchiveStore store, CopyLocation location) throws IOException {
        try {
            return TapeStores.open(store, location, (_, _, piece, part, to) -> {
                if (!peek(piece, part, to)) {
                    throw new DamagedObjectException(piece.address() + " cannot be read");
                }
            });
        } catch (OnTapeException e) {
            // The store wants to read an index from a cartridge that it has not seen.
            if (!room.isGone(e.address().barcode())) {
                throw e;
            }
            throw new DamagedObjectException(e.getMessage());
        } catch (UnreadableObjectException e) {
            // the store still hopes for cartridges, of which only the simulation knows that they will never come
            List<CartridgeRecord> unseen = data().cartridges().all().stream()
                    .filter(record -> record.state() == CartridgeRecord.State.UNSEEN)
                    .toList();
            if (unseen.isEmpty() || !unseen.stream().allMatch(record -> room.isGone(record.barcode()))) {
                throw e;
            }
            throw new DamagedObjectException(e.getMessage());
        }
    }

    private boolean peek(TapePiece piece, Member.Part part, MemorySegment to) {
        Member member = piece.member();
        SimulatedCartridge cartridge = room.cartridges.get(piece.address().barcode());
        long offset = member.offset() + (long) member.parts().indexOf(part) * member.partBytes();
        return cartridge != null
                && cartridge.peek(piece.address().fileNumber(), offset, to.asSlice(0, member.bytesOf(part)));
    }

    /** The cartridges with pieces of a copy that cannot be read. */
    List<String> unreadable(ArchiveRecord record) throws IOException {
        MemorySegment buffer = MemorySegment.ofArray(new byte[ArchiveStore.PART_BYTES]);
        List<String> barcodes = new ArrayList<>();
        for (TapePiece piece : pieces.get(TapeObject.origin(record.location()))) {
            if (data().cartridgeOf(piece.address()) != null
                    && !piece.member().parts().stream().allMatch(part -> peek(piece, part, buffer))) {
                barcodes.add(piece.address().barcode());
            }
        }
        return barcodes;
    }

    /** Any block of an archive that has a piece of the copy, or its filemark, or the label before it. */
    @Override
    void damage(ArchiveRecord record) throws IOException {
        TapePiece piece = world.any(data().pieces(TapeObject.origin(record.location())));
        Address at = piece.address();
        SimulatedCartridge cartridge = room.cartridges.get(at.barcode());
        long block = world.oneIn(3)
                ? world.random.nextLong(piece.archive().blocks() + 1)
                : piece.member().offset() / settings.blockBytes();
        // without a robot, only the label says which cartridge it is
        boolean label = room.hasRobot() && world.oneIn(10);
        cartridge.damage(label ? 0 : cartridge.positionOf(at.fileNumber()) + block);
        world.count(Event.BAD_BLOCK);
        if (!label) {
            damagedArchives.add(at.tarFileName());
        }
        world.note(label ? "the label of " + at.barcode() : "block " + block + " of " + at.tarFileName());
        noteDamage(at.barcode(), other -> {
            long from = other.member().offset();
            return !label
                    && other.address().tarFileName().equals(at.tarFileName())
                    && from / settings.blockBytes() <= block
                    && block * settings.blockBytes() < from + other.member().storedBytes();
        });
    }

    /** Whether no agent has published this state. */
    boolean isOfRebuild(CatalogState state) {
        return !ofAgents.contains(state);
    }

    /** By the store's own note. A rebuild shows whether that is true. */
    boolean hasLatestStateOnTape() throws IOException {
        return objects.info("tape/catalog") != null
                && Fields.decode(objects.get("tape/catalog")).number("seq")
                        == catalog().latest().seq();
    }

    /** The control data of the cartridges, without that of jobs. */
    Map<String, byte[]> backUp() throws IOException {
        Map<String, byte[]> backup = new TreeMap<>();
        for (String name : list("tape/").keySet()) {
            if (!name.startsWith("tape/jobs/")) {
                backup.put(name, objects.get(name));
            }
        }
        return backup;
    }

    void goBackTo(Map<String, byte[]> backup) throws IOException {
        loseDamagedIndexes();
        objects.delete(list("tape/").keySet());
        for (Map.Entry<String, byte[]> object : backup.entrySet()) {
            objects.put(object.getKey(), object.getValue());
        }
        forgetCopies();
        records.values().forEach(List::clear);
        fault = Fault.NONE;
    }

    /** A bad block may have taken the index of its archive from the tape. */
    private void loseDamagedIndexes() {
        for (String barcode : room.cartridges.keySet()) {
            if (damagedArchives.stream().anyMatch(archive -> archive.startsWith(barcode + "/"))) {
                noteDamage(
                        barcode,
                        piece -> damagedArchives.contains(piece.address().tarFileName()));
            }
        }
    }

    /** Everything in the warm place is gone. */
    void loseWarmPlace() throws IOException {
        loseDamagedIndexes();
        ofAgents.addAll(world.published.keySet());
        objects.delete(list("").keySet());
        forgetCopies();
        records.values().forEach(List::clear);
        fault = Fault.NONE;
        promisedMoment = world.damaged ? 0 : momentOnTape;
    }

    /** Some pieces on a cartridge cannot be read any more. */
    void noteDamage(String barcode, Predicate<TapePiece> hit) {
        pieces.forEach((origin, all) -> {
            if (all.stream().anyMatch(piece -> piece.address().barcode().equals(barcode) && hit.test(piece))) {
                damaged.add(origin);
            }
        });
        damagedCartridges.add(barcode);
        noteDamage();
        forgetCopies();
    }

    @Override
    boolean wasDamaged(ArchiveRecord record) {
        return damaged.contains(TapeObject.origin(record.location())) || super.wasDamaged(record);
    }

    /** A release does not read the tape. */
    @Override
    boolean wasDamagedAfterCheck(ArchiveRecord record, ProcessLife process, long notBeforeNanos) {
        return wasDamaged(record);
    }

    @Override
    boolean hasDamagedCopyOf(long ino) {
        return super.hasDamagedCopyOf(ino)
                || damaged.stream()
                        .flatMap(origin -> pieces.get(origin).stream())
                        .anyMatch(piece -> piece.member().file().inode() == ino);
    }

    @Override
    boolean isDamageIn(String message) {
        // A write error may leave a bad block, too.
        return super.isDamageIn(message)
                || damagedCartridges.stream().anyMatch(message::contains)
                || room.cartridges.values().stream()
                        .anyMatch(cartridge -> message.contains(cartridge.barcode()) && cartridge.hasBadBlock());
    }

    /** A file has got the record of a copy. */
    void recorded(ArchiveRecord record) {
        Address origin = TapeObject.origin(record.location());
        lastCopies.replaceAll((_, copy) ->
                copy.origin.equals(origin) ? new LastCopy(origin, copy.interruptions, copy.losses, true) : copy);
    }

    /**
     * Contents are written again only if their copy was damaged or its index was away, if the volume has lost its
     * record, or if the writer was interrupted before it set one.
     */
    private void requireReason(Address origin, Member member) {
        List<Object> contents = List.of(
                member.file().inode(),
                member.file().dataVersion(),
                member.file().sizeBytes(),
                member.parts());
        LastCopy copy = new LastCopy(origin, room.interruptionsBefore(origin), world.losses, false);
        LastCopy before = lastCopies.get(contents);
        if (before != null && copy.interruptions < before.interruptions) {
            // This is the earlier copy, whose index the interruption has delayed.
            return;
        }
        lastCopies.put(contents, copy);
        world.require(
                before == null
                        || damaged.contains(before.origin)
                        || wrong.wasWrong("tape/archives/" + before.origin.tarFileName())
                        || world.losses > before.losses
                        || !before.recorded && copy.interruptions > before.interruptions,
                "%s gets %s again at %s, after %s",
                this,
                member.file(),
                origin,
                before);
    }
}
