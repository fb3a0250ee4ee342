package org.scoutfs.tape.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.scsi.ScsiDevice;

/**
 * A {@link SimulatedLibrary} that is kept in a folder, so that commands and the agent can use it one after the other.
 * Its cartridges are the folders in {@code cartridges}: moving a folder in or out inserts or removes a cartridge. A
 * process that has one device open excludes other processes from all devices. Thread-safe.
 */
public final class LibraryFolder implements ScsiBus {
    /** The environment variable that names the folder of a simulated library. */
    public static final String VARIABLE = "SCOUTFS_TAPE_FOLDER";

    private static final int MAX_DRIVES = 16;
    private static final int SLOTS = 1000;

    private static final int MAIL_SLOTS = 16;
    private static final String CHANGER = "changer";
    private static final String DRIVE = "drive";
    private static final Pattern SETTINGS = Pattern.compile("drives (\\d{1,2})\\s+cartridge_bytes (\\d{1,15})\\s*");
    private static final Pattern ADDRESS_LINE = Pattern.compile("(\\d{1,5}) (\\S+)");
    private static final Pattern BARCODE = Pattern.compile("[A-Za-z0-9_-]{1,32}");

    /** The space after the early warning. It is enough for the largest piece of a file. */
    private static final long BEHIND_WARNING_BYTES = 2L << 30;

    /** The only instance for each folder. Closing a second channel to the lock file would drop the lock. */
    private static final Map<Path, LibraryFolder> ALL = new ConcurrentHashMap<>();

    private final Path folder;
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<String> openNames = new HashSet<>();
    private @Nullable Session session;

    private record Settings(int drives, long cartridgeBytes) {}

    /** The resources that this process holds while any device is open. */
    private record Session(FileChannel lockFile, Host host, SimulatedLibrary library, Settings settings) {}

    private LibraryFolder(Path folder) {
        this.folder = folder;
    }

    /** Returns the simulated library if the environment names its folder, otherwise the devices of this host. */
    public static ScsiBus orDevicesOfHost() {
        String named = System.getenv(VARIABLE);
        return named == null || named.isEmpty() ? ScsiBus.ofHost() : of(NameText.path(named));
    }

    public static ScsiBus of(Path folder) {
        return ALL.computeIfAbsent(folder.toAbsolutePath().normalize(), LibraryFolder::new);
    }

    /** Makes a library with blank cartridges in a folder that is missing or empty. */
    public static void create(Path folder, int drives, int cartridges, long cartridgeBytes) throws IOException {
        try (Stream<Path> entries = Files.list(Files.createDirectories(folder))) {
            if (entries.findAny().isPresent()) {
                throw new IOException("'" + ShownText.of(NameText.of(folder)) + "' is not empty; name a new folder");
            }
        }
        // The cartridges will hold the contents of everybody's files.
        Files.createDirectory(
                folder.resolve("cartridges"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (int i = 1; i <= cartridges; i++) {
            Files.createDirectories(folder.resolve("cartridges/A%05dL9".formatted(i)));
        }
        Files.writeString(folder.resolve("library"), "drives " + drives + "\ncartridge_bytes " + cartridgeBytes + "\n");
    }

    private Settings settings() throws IOException {
        Path file = folder.resolve("library");
        Matcher words = SETTINGS.matcher(Files.isRegularFile(file) ? Files.readString(file, ISO_8859_1) : "");
        if (!words.matches()) {
            throw new IOException("'" + ShownText.of(NameText.of(folder))
                    + "' has no simulated library; make one with 'scoutfs tape simulate', or unset " + VARIABLE);
        }
        return new Settings(
                Math.clamp(Integer.parseInt(words.group(1)), 1, MAX_DRIVES), Long.parseLong(words.group(2)));
    }

    @Override
    public List<String> names() throws IOException {
        return Stream.concat(
                        Stream.of(CHANGER),
                        IntStream.range(0, settings().drives).mapToObj(number -> DRIVE + number))
                .toList();
    }

    @Override
    public ScsiDevice open(String name) throws IOException {
        if (!names().contains(name)) {
            throw new IOException("the simulated library has no device '" + ShownText.of(name)
                    + "'; 'scoutfs tape status' lists them");
        }
        lock.lock();
        try {
            Session open = session != null ? session : begin(name);
            session = open;
            if (!openNames.add(name)) {
                throw inUse(name);
            }
            return new Device(
                    name,
                    open,
                    name.equals(CHANGER)
                            ? open.library
                            : open.library.drive(Integer.parseInt(name.substring(DRIVE.length()))));
        } finally {
            lock.unlock();
        }
    }

    private static IOException inUse(String name) {
        String text = "cannot open '" + name + "': it is in use; " + IN_USE;
        return new IOException(text, new FsException(Errno.EBUSY, text));
    }

    private Session begin(String name) throws IOException {
        Settings settings = settings();
        FileChannel lockFile = FileChannel.open(folder.resolve("lock"), CREATE, WRITE);
        Host host = Host.system();
        try {
            if (lockFile.tryLock() == null) {
                throw inUse(name);
            }
            Session begun = new Session(
                    lockFile,
                    host,
                    new SimulatedLibrary(host, Timing.NONE, settings.drives, SLOTS, MAIL_SLOTS),
                    settings);
            readAddresses(begun);
            return begun;
        } catch (IOException | RuntimeException e) {
            try (lockFile;
                    host) {
                throw e;
            }
        }
    }

    private void readAddresses(Session open) throws IOException {
        Path file = folder.resolve("places");
        Set<String> barcodes = barcodes();
        for (String line : Files.exists(file) ? Files.readAllLines(file, ISO_8859_1) : List.<String>of()) {
            Matcher place = ADDRESS_LINE.matcher(line);
            if (place.matches() && barcodes.remove(place.group(2))) {
                int address = Integer.parseInt(place.group(1));
                int drive = address - SimulatedLibrary.FIRST_DRIVE;
                if (drive >= 0 && drive < open.settings.drives) {
                    open.library.drive(drive).insert(cartridge(open, place.group(2)));
                } else if (open.library.canHold(address)) {
                    open.library.put(address, cartridge(open, place.group(2)));
                }
            }
        }
    }

    private void writeAddresses(Session open) throws IOException {
        Path next = folder.resolve("places.new");
        Files.write(
                next,
                open.library.cartridgesByAddress().entrySet().stream()
                        .map(place -> place.getKey() + " " + place.getValue().barcode())
                        .toList());
        Files.move(next, folder.resolve("places"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Inserts and removes cartridges to match the folders that an operator has moved in or out. */
    private void followFolder(Session open) throws IOException {
        Set<String> barcodes = barcodes();
        for (SimulatedCartridge cartridge : open.library.cartridgesByAddress().values()) {
            if (!barcodes.remove(cartridge.barcode())) {
                open.library.remove(cartridge);
            }
        }
        for (String barcode : barcodes.stream()
                .limit(Math.max(0, SLOTS - open.library.cartridgesByAddress().size()))
                .toList()) {
            open.library.insert(cartridge(open, barcode));
        }
    }

    private Set<String> barcodes() throws IOException {
        try (Stream<Path> entries = Files.list(Files.createDirectories(folder.resolve("cartridges")))) {
            return entries.filter(Files::isDirectory)
                    .map(entry -> entry.getFileName().toString())
                    .filter(BARCODE.asMatchPredicate())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private SimulatedCartridge cartridge(Session open, String barcode) throws IOException {
        long bytes = open.settings.cartridgeBytes;
        return SimulatedCartridge.in(
                folder.resolve("cartridges").resolve(barcode), bytes, bytes + BEHIND_WARNING_BYTES);
    }

    private final class Device implements ScsiDevice {
        private final String name;
        private final Session open;
        private final ScsiDevice model;
        private final AtomicBoolean closed = new AtomicBoolean();

        Device(String name, Session open, ScsiDevice model) {
            this.name = name;
            this.open = open;
            this.model = model;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public int maxTransferBytes() {
            return model.maxTransferBytes();
        }

        @Override
        public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                throws IOException {
            if (closed.get()) {
                throw new IOException("the device is closed");
            }
            try {
                if (name.equals(CHANGER) && cdb[0] == 0) {
                    followFolder(open);
                }
                Result result = model.execute(cdb, direction, data, timeout);
                if (name.equals(CHANGER) && cdb[0] == (byte) 0xa5) {
                    writeAddresses(open);
                }
                return result;
            } catch (UncheckedIOException e) {
                throw new IOException("the folder of the simulated library fails: " + e.getMessage(), e);
            }
        }

        @Override
        public void close() throws IOException {
            lock.lock();
            try {
                if (!closed.getAndSet(true) && openNames.remove(name) && openNames.isEmpty()) {
                    session = null;
                    open.host.close();
                    open.lockFile.close();
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
