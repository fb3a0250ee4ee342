package org.scoutfs.app.archive;

import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the offsets of the zone abbreviations that {@code date} prints. The parser of {@code java.time} is
 * unsuitable: it picks an arbitrary zone for an ambiguous abbreviation, and reads CET in July as summer time.
 */
final class ZoneAbbreviations {
    private static final DateTimeFormatter ABBREVIATION = DateTimeFormatter.ofPattern("zzz", Locale.US);

    private ZoneAbbreviations() {}

    /**
     * Returns the offset for an abbreviation; null if it is unknown, or is ambiguous and not used by the local zone.
     *
     * @param name the abbreviation in upper case
     * @param near roughly the time that is meant, in the local zone
     */
    static @Nullable ZoneOffset offset(String name, ZonedDateTime near) {
        String fixed = unambiguous(name);
        if (fixed != null) {
            return ZoneOffset.of(fixed);
        }
        for (int months = 0; months < 12; months++) {
            ZonedDateTime time = near.minusMonths(months);
            if (ABBREVIATION.format(time).equalsIgnoreCase(name)) {
                return time.getOffset();
            }
        }
        return null;
    }

    /**
     * Returns the offset of an abbreviation that has only one in the tz database, else null. CST, CDT, IST and PST
     * (also Manila) have several.
     */
    private static @Nullable String unambiguous(String name) {
        return switch (name) {
            case "SST" -> "-11";
            case "HST" -> "-10";
            case "AKST", "HDT" -> "-09";
            case "AKDT" -> "-08";
            case "MST", "PDT" -> "-07";
            case "MDT" -> "-06";
            case "EST" -> "-05";
            case "AST", "EDT" -> "-04";
            case "NST" -> "-03:30";
            case "ADT" -> "-03";
            case "NDT" -> "-02:30";
            case "Z", "UT", "UTC", "GMT", "WET" -> "Z";
            case "BST", "CET", "WAT", "WEST" -> "+01";
            case "CAT", "CEST", "EET", "SAST" -> "+02";
            case "EAT", "EEST", "IDT", "MSK" -> "+03";
            case "PKT" -> "+05";
            case "WIB" -> "+07";
            case "AWST", "HKT", "WITA" -> "+08";
            case "JST", "KST", "WIT" -> "+09";
            case "ACST" -> "+09:30";
            case "AEST", "CHST" -> "+10";
            case "ACDT" -> "+10:30";
            case "AEDT" -> "+11";
            case "NZST" -> "+12";
            case "NZDT" -> "+13";
            default -> null;
        };
    }
}
