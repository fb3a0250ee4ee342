package org.scoutfs.tape.device;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A TapeAlert flag that is set.
 *
 * @param flag from 1 to 64, as the device's manual lists it
 */
public record TapeAlert(int flag, String text) {
    private static final String UNNAMED = "see the device's manual";

    /** Reads the flags that are set. Returns nothing if the device does not support TapeAlert. */
    static Optional<List<TapeAlert>> read(Unit unit, Identity.Type type) throws IOException {
        return LogPage.read(unit, LogPage.TAPE_ALERT)
                .map(values -> values.entrySet().stream()
                        .filter(value -> value.getKey() >= 1 && value.getKey() <= 64 && (value.getValue() & 1) != 0)
                        .map(Map.Entry::getKey)
                        .map(flag -> new TapeAlert(flag, type == Identity.Type.DRIVE ? ofDrive(flag) : UNNAMED))
                        .toList());
    }

    @Override
    public String toString() {
        return flag + " " + text;
    }

    private static String ofDrive(int flag) {
        return switch (flag) {
            case 1 -> "read warning";
            case 2 -> "write warning";
            case 3 -> "hard error";
            case 4 -> "damaged cartridge";
            case 5 -> "read failure";
            case 6 -> "write failure";
            case 7 -> "cartridge at the end of its life";
            case 8 -> "cartridge not of data grade";
            case 9 -> "write protected";
            case 10 -> "removal prevented";
            case 11 -> "cleaning cartridge loaded";
            case 12 -> "unsupported format";
            case 13, 14 -> "mechanical failure of the cartridge";
            case 15 -> "cartridge memory failed";
            case 16 -> "forced eject";
            case 17 -> "read-only format";
            case 18 -> "tape directory corrupted";
            case 19 -> "cartridge near the end of its life";
            case 20 -> "clean now";
            case 21 -> "periodic cleaning due";
            case 22 -> "cleaning cartridge used up";
            case 23 -> "invalid cleaning cartridge";
            case 30, 31 -> "hardware failure";
            case 32 -> "interface problem";
            case 36 -> "drive too hot";
            case 37 -> "voltage out of range";
            case 38 -> "drive failure predicted";
            case 55 -> "loading failed";
            case 56 -> "unloading failed";
            default -> UNNAMED;
        };
    }
}
