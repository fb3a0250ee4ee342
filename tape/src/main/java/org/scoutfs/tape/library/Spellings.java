package org.scoutfs.tape.library;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the spelling that a store uses for a barcode. Libraries report the same sticker as {@code A00001L9},
 * {@code A00001} or {@code L9A00001}, depending on make and settings. Thread-safe.
 */
public final class Spellings {
    private static final Pattern ID_LAST = Pattern.compile("(\\w{6})([JLMP][0-9A-Z])");
    private static final Pattern ID_FIRST = Pattern.compile("([JLMP][0-9A-Z])(\\w{6})");

    private final Map<String, Set<String>> bySerial = new ConcurrentHashMap<>();

    /**
     * One way to split a barcode into serial number and media id.
     *
     * @param mediaId empty if the barcode has none
     */
    private record Reading(String serial, String mediaId) {}

    private static List<Reading> readings(String barcode) {
        List<Reading> all = new ArrayList<>(List.of(new Reading(barcode, "")));
        Matcher last = ID_LAST.matcher(barcode);
        Matcher first = ID_FIRST.matcher(barcode);
        if (last.matches()) {
            all.add(new Reading(last.group(1), last.group(2)));
        }
        if (first.matches()) {
            all.add(new Reading(first.group(2), first.group(1)));
        }
        return all;
    }

    /** Returns whether two barcodes can be spellings of the same sticker. */
    public static boolean match(String first, String second) {
        return readings(first).stream()
                .anyMatch(a -> readings(second).stream()
                        .anyMatch(b -> a.serial.equals(b.serial)
                                && (a.mediaId.isEmpty() || b.mediaId.isEmpty() || a.mediaId.equals(b.mediaId))));
    }

    public void add(String barcode) {
        readings(barcode)
                .forEach(reading -> bySerial.computeIfAbsent(reading.serial, _ -> ConcurrentHashMap.newKeySet())
                        .add(barcode));
    }

    /** Returns the known spelling of a barcode if exactly one matches, otherwise the barcode itself. */
    public String of(String barcode) {
        if (bySerial.isEmpty() || bySerial.getOrDefault(barcode, Set.of()).contains(barcode)) {
            return barcode;
        }
        List<String> matches = readings(barcode).stream()
                .flatMap(reading -> bySerial.getOrDefault(reading.serial, Set.of()).stream())
                .filter(known -> match(known, barcode))
                .distinct()
                .toList();
        return matches.size() == 1 ? matches.getFirst() : barcode;
    }
}
