package org.scoutfs.tape.scsi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the drives and changers of this host in sysfs, without opening a device. */
public final class SgNodes {
    private static final Path CLASS = Path.of("/sys/class/scsi_generic");
    private static final Path DEV = Path.of("/dev");
    private static final String TYPE_DRIVE = "1";
    private static final String TYPE_CHANGER = "8";

    private SgNodes() {}

    /**
     * Returns the sg devices of all drives and changers, sorted by number. Returns none if the module sg is not loaded.
     */
    public static List<Path> find() throws IOException {
        return find(CLASS);
    }

    static List<Path> find(Path sysfs) throws IOException {
        List<Path> nodes = new ArrayList<>();
        for (String name : names(sysfs, "sg\\d+")) {
            Path file = sysfs.resolve(name).resolve("device/type");
            try {
                String type = Files.readString(file).strip();
                if (type.equals(TYPE_DRIVE) || type.equals(TYPE_CHANGER)) {
                    nodes.add(DEV.resolve(name));
                }
            } catch (IOException e) {
                // A device whose file is gone is skipped, because devices may be removed at any time.
                if (Files.exists(file)) {
                    throw e;
                }
            }
        }
        return nodes;
    }

    /** Returns the non-rewinding st device of the same drive, if this host has one. */
    static Optional<Path> tapeNodeOf(long sgMinor) throws IOException {
        return names(CLASS.resolve("sg" + sgMinor + "/device/scsi_tape"), "nst\\d+").stream()
                .map(DEV::resolve)
                .filter(Files::exists)
                .findFirst();
    }

    private static List<String> names(Path directory, String pattern) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.matches(pattern))
                    .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
    }
}
