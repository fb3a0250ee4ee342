package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * Decides which keep-past holds. A volume that went back to snapshots may have a shorter one than its stores, and a
 * stored {@code 90} may have been meant as days. So the settings note when a value was last confirmed, and which. A
 * store's longer value holds unless that was after the store got it.
 */
public final class KeepPast {
    /** A shorter time than this was probably mistyped, and holds only once it is confirmed. */
    public static final long PLAUSIBLE_SECONDS = TimeUnit.DAYS.toSeconds(1);

    // These lines of the settings are no Setting, because nobody sets them.
    private static final String CONFIRMED_AT = "keep-past-confirmed-at";
    private static final String CONFIRMED = "keep-past-confirmed";
    private static final String PURGED = "purged.";
    private static final String LATEST_GIVEN_UP = "latest-given-up.";

    /** The line that the settings of a new volume have, and those of earlier releases lack. */
    static final Map<String, String> PRUNED_BY_AGENTS = Map.of("pruned-by", "agents");

    private KeepPast() {}

    /**
     * Returns the settings with their keep-past confirmed.
     *
     * @param nowSeconds the Unix time; the confirmation overrules the stores whose settings are no newer
     */
    public static ArchiveSettings confirm(ArchiveSettings settings, long nowSeconds) {
        long seconds = Math.max(nowSeconds, settings.changedSeconds());
        Map<String, String> lines = new HashMap<>(settings.unknown().lines());
        lines.put(CONFIRMED_AT, Long.toString(seconds));
        lines.put(CONFIRMED, Long.toString(settings.value(Setting.KEEP_PAST)));
        return with(settings, lines, seconds);
    }

    /** Returns whether keep-past is below a day and nobody has confirmed that, so that prune refuses to run. */
    public static boolean needsConfirmation(ArchiveSettings settings) {
        long seconds = settings.value(Setting.KEEP_PAST);
        return seconds < PLAUSIBLE_SECONDS && seconds != line(settings, CONFIRMED);
    }

    /**
     * Returns whether the agents may prune. With earlier releases, a site may have kept more than its keep-past,
     * because it never ran prune or gave it a longer time. So its agents wait until keep-past is set again.
     */
    public static boolean letsAgentsPrune(ArchiveSettings settings) {
        return settings.unknown().lines().keySet().containsAll(PRUNED_BY_AGENTS.keySet());
    }

    /** Returns the settings with which the agents {@linkplain #letsAgentsPrune may prune}. */
    public static ArchiveSettings withAgentsPruning(ArchiveSettings settings) {
        Map<String, String> lines = new HashMap<>(settings.unknown().lines());
        lines.putAll(PRUNED_BY_AGENTS);
        return with(settings, lines, settings.changedSeconds());
    }

    /** Returns the keep-past that the administrator has set; 0 if it is unset. */
    public static long decided(ArchiveSettings settings) {
        return settings.values().getOrDefault(Setting.KEEP_PAST, 0L);
    }

    /** Returns whether a store has a longer keep-past than its volume, and nobody has confirmed the shorter one. */
    public static boolean outlasts(ArchiveSettings ofStore, ArchiveSettings ofVolume) {
        return decided(ofStore) > ofVolume.value(Setting.KEEP_PAST)
                && ofStore.changedSeconds() > line(ofVolume, CONFIRMED_AT);
    }

    /** Throws if the settings of a volume must not replace those of a store, whose keep-past outlasts them. */
    static void requireReplaceable(ArchiveSettings ofStore, ArchiveSettings ofVolume) throws IOException {
        if (outlasts(ofStore, ofVolume)) {
            throw new IOException("it has a keep-past of " + TimeSpan.inWords(decided(ofStore))
                    + ", which the volume takes over unless you confirm a shorter one with 'scoutfs archive settings"
                    + " --keep-past TIME --force'");
        }
    }

    /**
     * Returns for how long prune has to keep the past: the longest time that holds in the volume or in a store.
     *
     * @throws FsException if keep-past {@linkplain #needsConfirmation needs a confirmation}
     */
    public static long forPrune(ArchiveSettings ofVolume, List<ArchiveStore> stores) throws FsException, IOException {
        long seconds = ofVolume.value(Setting.KEEP_PAST);
        if (needsConfirmation(ofVolume)) {
            throw new FsException(
                    Errno.EPERM,
                    "nothing is removed: keep-past is only " + TimeSpan.inWords(seconds) + ", which may be a mistake",
                    new Advice("set the time that you mean, as with 'scoutfs archive settings --keep-past 90d', or"
                            + " confirm this one with '--keep-past " + seconds + "s --force'"));
        }
        return longest(ofVolume, stores);
    }

    /** Returns the longest keep-past that holds in the volume or in a store. */
    public static long longest(ArchiveSettings ofVolume, List<ArchiveStore> stores) throws IOException {
        long seconds = ofVolume.value(Setting.KEEP_PAST);
        for (ArchiveStore store : stores) {
            ArchiveSettings ofStore = ArchiveSettings.read(store);
            if (outlasts(ofStore, ofVolume)) {
                seconds = Math.max(seconds, decided(ofStore));
            }
        }
        return seconds;
    }

    /** Returns -1 if the line is missing or no number. */
    private static long line(ArchiveSettings settings, String name) {
        String text = settings.unknown().lines().getOrDefault(name, "");
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
    }

    /** Returns the Unix time up to which a store has given up the past; 0 if it has not. */
    public static long horizon(ArchiveSettings settings, long store) {
        return Math.max(0, line(settings, horizonLine(store)));
    }

    /** Returns the name of the line of the settings that has a store's {@link #horizon}. */
    public static String horizonLine(long store) {
        return "horizon." + HexFormat.of().toHexDigits(store);
    }

    /**
     * Returns the time of the last purge by the clock of a store; 0 if there was none. Keep-past does not keep the
     * earlier copies that nothing names.
     */
    public static long purged(ArchiveSettings settings, long store) {
        return Math.max(0, line(settings, PURGED + HexFormat.of().toHexDigits(store)));
    }

    public static ArchiveSettings withPurged(ArchiveSettings settings, long store, long seconds) {
        Map<String, String> lines = new HashMap<>(settings.unknown().lines());
        lines.put(PURGED + HexFormat.of().toHexDigits(store), Long.toString(seconds));
        return with(settings, lines, settings.changedSeconds());
    }

    /** Returns whether a store's horizon was set by a clock that was ahead, and so would give up times yet to come. */
    public static boolean hasFutureHorizon(ArchiveSettings settings, long store, long nowSeconds) {
        return horizon(settings, store) > nowSeconds + PLAUSIBLE_SECONDS;
    }

    /** Returns the settings in which a store has given up its past, and all that it has inherited, up to a time. */
    public static ArchiveSettings withHorizon(ArchiveSettings settings, long store, long seconds, long nowSeconds) {
        Map<String, String> lines = new HashMap<>(settings.unknown().lines());
        Set<Long> ids = settings.ids(KnownStore.State.RETIRED::equals);
        ids.removeIf(id -> !settings.isRetiredInto(id, store));
        ids.add(store);
        for (long id : ids) {
            long before = hasFutureHorizon(settings, id, nowSeconds) ? 0 : horizon(settings, id);
            lines.put(horizonLine(id), Long.toString(Math.max(seconds, before)));
        }
        return with(settings, lines, settings.changedSeconds());
    }

    /** Returns the settings in which a full store has also given up the state that was the latest at its horizon. */
    public static ArchiveSettings withLatestGivenUp(ArchiveSettings settings, long store) {
        Map<String, String> lines = new HashMap<>(settings.unknown().lines());
        lines.put(LATEST_GIVEN_UP + HexFormat.of().toHexDigits(store), Long.toString(horizon(settings, store)));
        return with(settings, lines, settings.changedSeconds());
    }

    /** Returns whether prune may have deleted contents of a state from a store, when that gave up its past. */
    public static boolean hasGivenUp(ArchiveSettings settings, long store, CatalogState state, Catalog catalog)
            throws IOException {
        long horizon = horizon(settings, store);
        return state.unixSeconds()
                        <= line(settings, LATEST_GIVEN_UP + HexFormat.of().toHexDigits(store))
                || state.unixSeconds() <= horizon
                        && catalog.allStates().stream()
                                .anyMatch(later -> later.compareTo(state) > 0 && later.unixSeconds() <= horizon);
    }

    private static ArchiveSettings with(ArchiveSettings settings, Map<String, String> lines, long changedSeconds) {
        return new ArchiveSettings(
                settings.stores(),
                settings.values(),
                changedSeconds,
                settings.minCopies(),
                new ArchiveSettings.Unknown(lines, settings.unknown().words()));
    }
}
