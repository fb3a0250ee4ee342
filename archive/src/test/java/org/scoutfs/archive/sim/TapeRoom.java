package org.scoutfs.archive.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.NoCartridgeException;
import org.scoutfs.host.Host;
import org.scoutfs.host.TestHost;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/** The library of a seed and all cartridges, also those on the shelf. It outlasts volumes and processes. */
final class TapeRoom {
    static final String HOST = "first";

    /** No seed needs as many cartridges. */
    private static final int SLOTS = 150;

    private static final Pattern ASKED = Pattern.compile("cartridge (\\w+) is wanted|; insert ([A-Z]\\w+)");
    private static final Pattern UNSEEN = Pattern.compile("has not seen, such as ([\\w ]+): insert it");

    final PacedClock clock;
    final SimulatedLibrary library;
    final List<SimulatedDrive> drives = new ArrayList<>();

    /** By barcode; without those that are lost. */
    final SortedMap<String, SimulatedCartridge> cartridges = new TreeMap<>();

    final Set<SimulatedCartridge> foreign = new LinkedHashSet<>();

    /** Barcodes that the product has asked for, and the operator has not yet fetched. */
    final SequencedSet<String> asked = new LinkedHashSet<>();

    /** Stores that have said that they need more cartridges. */
    final Set<TapeStore> exhausted = new LinkedHashSet<>();

    /** The drive and the cartridge that stay bad; null if there is none. */
    @Nullable
    SimulatedDrive dirty;

    @Nullable
    SimulatedCartridge unloadable;

    private boolean lacksKeys;

    /** Commands that move a tape or the robot. */
    long moves;

    /** Counts the failures and the ends of writers. Each may leave copies without records. */
    int interruptions;

    /** When a cartridge was stuck last; the future while one is. */
    private long stuckNanos = Long.MIN_VALUE;

    /** The same for an outage of the key server. */
    private long keylessNanos = Long.MIN_VALUE;

    private final World world;
    private final Host host;
    private final Set<TapeFeature> features;
    private final Map<SimulatedCartridge, Integer> confirmed = new HashMap<>();

    /** How many interruptions there had been at the last write to each tape file, by its barcode and number. */
    private final Map<String, Integer> interruptionsAtWrite = new HashMap<>();

    private SimulatedDrive.@Nullable Fault fault;
    private int commandsBeforeFault;

    TapeRoom(World world) {
        this.world = world;
        this.features = TapeFeature.draw(world.random);
        TestHost unused = TestHost.create(world.random.nextLong());
        this.clock = new PacedClock(unused.clock(), PacedClock.PACE);
        this.host = unused.by(clock);
        int count = has(TapeFeature.NO_ROBOT) ? 1 : 1 + world.random.nextInt(3);
        this.library = has(TapeFeature.NO_ROBOT)
                ? SimulatedLibrary.withoutRobot(host, Timing.LTO9)
                : new SimulatedLibrary(host, Timing.LTO9, count, SLOTS);
        for (int i = 0; i < count; i++) {
            drives.add(library.drive(i));
        }
        if (has(TapeFeature.DIRTY_DRIVE) && count > 1) {
            dirty = world.any(drives);
            dirty.setDirty(true);
        }
        world.note("tape " + features + ", drives " + count);
    }

    boolean has(TapeFeature feature) {
        return features.contains(feature);
    }

    boolean hasRobot() {
        return !has(TapeFeature.NO_ROBOT);
    }

    boolean losesWarmPlaces() {
        return has(TapeFeature.REBUILDS) && hasRobot();
    }

    void endFaults() {
        failAfter(0, null);
        library.failAfter(0, null);
        setLacksKeys(false);
        stick(null);
    }

    void setLacksKeys(boolean on) {
        lacksKeys = on;
        drives.forEach(drive -> drive.setLacksKey(on));
        keylessNanos = on ? Long.MAX_VALUE : Math.min(keylessNanos, world.nanos.getAsLong());
    }

    int soundDrives() {
        return drives.size() - (dirty == null ? 0 : 1);
    }

    /** Frees all others. */
    void stick(@Nullable SimulatedCartridge stuck) {
        cartridges.values().forEach(cartridge -> cartridge.setStuck(cartridge.equals(stuck)));
        stuckNanos = stuck != null ? Long.MAX_VALUE : Math.min(stuckNanos, world.nanos.getAsLong());
    }

    /** Whether a command that began then has failed to write for a reason that only a person can remove. */
    boolean needsPerson(IOException failure, long startNanos) {
        if (!failure.getMessage().startsWith("cannot write to the tapes")) {
            return false;
        }
        boolean mayBeAbsent = !hasRobot() || has(TapeFeature.SHELF) || has(TapeFeature.LOSSES) || has(TapeFeature.JOBS);
        return Math.max(stuckNanos, keylessNanos) >= startNanos
                || failure.getCause() instanceof NoCartridgeException
                        && (mayBeAbsent || failure.getMessage().contains("label more with"));
    }

    /** One tape store, two in this library, or one before or behind a bucket. */
    List<SimulatedStore> stores(long fsid) throws IOException {
        String id =
                hasRobot() ? "changer-SIMLIBRARY" : "drive-" + drives.getFirst().serial();
        int count = world.has(Feature.TWO_STORES) ? 2 : 1;
        int bucket = count == 2 && world.oneIn(2) ? 1 + world.random.nextInt(2) : 0;
        world.count(
                count == 1 ? Event.SINGLE_TAPE_STORE : bucket == 0 ? Event.TWO_TAPE_STORES : Event.TAPE_BESIDE_BUCKET);
        if (!hasRobot()) {
            world.count(Event.DRIVE_WITHOUT_ROBOT);
        }
        if (has(TapeFeature.FOREIGN)) {
            place(foreign("FOREIGN"));
            place(foreign("STRANGER"));
        }
        List<SimulatedStore> stores = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            if (number == bucket) {
                stores.add(new SimulatedStore(world, number, fsid, (Path) null));
                continue;
            }
            TapeStore store = new TapeStore(world, number, fsid, TapeStore.drawSettings(world, id));
            for (int left = 2 + world.random.nextInt(5); left > 0; left--) {
                SimulatedCartridge cartridge = store.blank();
                label(store, cartridge);
                place(cartridge);
                if (has(TapeFeature.BAD_CARTRIDGE) && hasRobot() && unloadable == null) {
                    unloadable = cartridge;
                    cartridge.setLoadable(false);
                }
            }
            stores.add(store);
        }
        return stores;
    }

    List<TapeStore> tapeStores() {
        return world.stores.stream()
                .filter(TapeStore.class::isInstance)
                .map(TapeStore.class::cast)
                .toList();
    }

    /** Null for a foreign barcode, and if the store is lost. */
    @Nullable
    TapeStore owner(String barcode) {
        return tapeStores().stream()
                .filter(store -> store.owns(barcode))
                .findFirst()
                .orElse(null);
    }

    void add(SimulatedCartridge cartridge) {
        cartridges.put(cartridge.barcode(), cartridge);
        world.require(cartridges.size() < SLOTS, "the stores have used up %d cartridges", SLOTS);
    }

    private void place(SimulatedCartridge cartridge) {
        if (hasRobot()) {
            library.insert(cartridge);
        }
    }

    private void label(TapeStore store, SimulatedCartridge cartridge) throws IOException {
        Label label = Label.create(host, store.data().store(), cartridge.barcode(), store.settings.blockBytes());
        Cartridge.label(elsewhere(cartridge), label);
        store.data().cartridges().put(CartridgeRecord.of(label));
        store.changed(TapeStore.RECORDS + label.barcode());
    }

    /** It has the data of another program, or the label of another store. */
    SimulatedCartridge foreign(String barcode) throws IOException {
        SimulatedCartridge cartridge = new SimulatedCartridge(barcode);
        Drive drive = elsewhere(cartridge);
        if (world.oneIn(2)) {
            Cartridge.label(drive, Label.create(host, "00000000000000ff", barcode, Label.MIN_BLOCK_BYTES));
        } else {
            drive.awaitReady();
            drive.rewind();
            drive.write(MemorySegment.ofArray("the only copy of a thesis".getBytes(US_ASCII)));
            drive.writeFilemark();
        }
        foreign.add(cartridge);
        add(cartridge);
        return cartridge;
    }

    /** In a drive outside of the library, which takes no time. */
    private Drive elsewhere(SimulatedCartridge cartridge) {
        SimulatedDrive drive = new SimulatedDrive(host, Timing.NONE, "ELSEWHERE");
        drive.insert(cartridge);
        return new Drive(drive, clock);
    }

    /** Whether a cartridge of a store is lost, or another program has taken it. */
    boolean isGone(String barcode) {
        return !cartridges.containsKey(barcode) || foreign.contains(cartridges.get(barcode));
    }

    boolean isInDrive(SimulatedCartridge cartridge) {
        return drives.stream().anyMatch(drive -> cartridge.equals(drive.cartridge()));
    }

    /** A line that a process prints. */
    void hear(String line) {
        for (Matcher words = ASKED.matcher(line); words.find(); ) {
            asked.add(Objects.requireNonNullElse(words.group(1), words.group(2)));
        }
        for (Matcher words = UNSEEN.matcher(line); words.find(); ) {
            asked.addAll(List.of(words.group(1).split(" ", -1)));
        }
        if (line.contains("cannot write to the tapes")) {
            interruptions++;
        }
        if (line.contains("label more with")) {
            tapeStores().stream()
                    .filter(store -> line.contains(store.toString()))
                    .forEach(exhausted::add);
        }
    }

    /** The fault befalls any drive after so many commands; a write error, after so many writes. Null: none. */
    void failAfter(int commands, SimulatedDrive.@Nullable Fault next) {
        commandsBeforeFault = commands;
        fault = next;
    }

    void beforeCommand(ProcessLife process, SimulatedDrive drive, boolean writes) {
        world.require(
                !writes || !foreign.contains(drive.cartridge()), "%s writes on a foreign cartridge", process.role);
        SimulatedCartridge cartridge = drive.cartridge();
        if (writes && cartridge != null) {
            interruptionsAtWrite.put(cartridge.barcode() + "/" + cartridge.filemarks(), interruptions);
        }
        if (lacksKeys || drive.equals(dirty)) {
            process.hasMetDriveFault = true;
        }
        if (drive.equals(dirty) && cartridge != null) {
            world.count(Event.DIRTY_DRIVE_MET);
        }
        if (cartridge != null && cartridge.equals(unloadable)) {
            world.count(Event.BAD_CARTRIDGE_MET);
        }
        if (fault != null && (writes || fault != SimulatedDrive.Fault.WRITE_ERROR) && commandsBeforeFault-- <= 0) {
            world.count(
                    switch (fault) {
                        case RESET -> Event.DRIVE_RESET;
                        case POWER_FAILURE -> Event.DRIVE_POWER_FAILURE;
                        case WRITE_ERROR -> Event.WRITE_ERROR;
                        default -> Event.ANSWER_LOST;
                    });
            drive.failAfter(0, fault);
            fault = null;
            process.hasMetDriveFault = true;
            interruptions++;
        }
    }

    /** Returns how many interruptions there had been when an archive was written. Its index may come much later. */
    int interruptionsBefore(Address archive) {
        return interruptionsAtWrite.getOrDefault(archive.barcode() + "/" + archive.fileNumber(), interruptions);
    }

    /** Only a new label takes confirmed archives off a cartridge. Reads show if one of those was needed. */
    void afterCommand(SimulatedDrive drive) {
        SimulatedCartridge cartridge = drive.cartridge();
        if (cartridge != null) {
            int files = cartridge.confirmedFiles();
            Integer before = confirmed.put(cartridge, files);
            world.require(
                    before == null || files >= before || files == 0,
                    "tape file %d of %s is overwritten",
                    files,
                    cartridge.barcode());
            if (before != null && files < before) {
                world.count(Event.CARTRIDGE_ERASED);
                tapeStores().forEach(TapeStore::forgetCopies);
            }
        }
    }
}
