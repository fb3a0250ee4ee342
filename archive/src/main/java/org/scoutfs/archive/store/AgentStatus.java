package org.scoutfs.archive.store;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;

/**
 * What an agent reports into one store. It is stored as JSON, and only running programs read it, so its form may
 * change. The constructors refuse missing parts, which makes a report of another form unreadable.
 *
 * @param seconds the Unix time of the report
 * @param archives whether this is the agent that archives into the store
 * @param once whether the agent ends when its work is done
 * @param counts the agent's counters since its start, by name
 * @param coldFiles the first files that wait for cold storage
 */
public record AgentStatus(
        long seconds,
        Origin origin,
        boolean archives,
        boolean once,
        Rates rates,
        Cold cold,
        Duties duties,
        Map<String, Long> counts,
        List<AgentTroubles.Trouble> troubles,
        List<String> coldFiles) {
    /**
     * The age up to which a report counts; a running agent reports at least every four minutes. Without this limit, the
     * problems of a dead agent would show forever.
     */
    public static final long FRESH_SECONDS = 600;

    public AgentStatus {
        requireNonNull(origin);
        requireNonNull(rates);
        requireNonNull(cold);
        requireNonNull(duties);
        requireNonNull(counts);
        troubles = List.copyOf(troubles);
        coldFiles = List.copyOf(coldFiles);
    }

    /** Where an agent runs. */
    public record Origin(String host, long pid) {}

    /**
     * The rates of the last minute, in bytes per second.
     *
     * @param archiving into this store; a file counts when its copy is complete
     * @param staging from all stores
     * @param sent all contents that go to this store, for any purpose
     * @param received all contents that come from it
     */
    public record Rates(long archiving, long staging, long sent, long received) {
        public static final Rates NONE = new Rates(0, 0, 0, 0);
    }

    /**
     * The objects that are being restored from cold storage. Times are Unix times, or 0 if unknown.
     *
     * @param sinceSeconds when the first object was requested
     * @param aboutSeconds when the last object is expected to be available
     */
    public record Cold(long objects, long sinceSeconds, long aboutSeconds) {
        public static final Cold NONE = new Cold(0, 0, 0);

        public Cold plus(Cold other) {
            if (objects == 0 || other.objects == 0) {
                return objects == 0 ? other : this;
            }
            return new Cold(
                    objects + other.objects,
                    Math.min(sinceSeconds, other.sinceSeconds),
                    Math.max(aboutSeconds, other.aboutSeconds));
        }
    }

    /**
     * What only an agent reports that may archive into the store.
     *
     * @param retiring the agent's confirmation that it copies no more files into the store
     * @param drives null unless the agent serves the store's tape drives
     */
    public record Duties(
            boolean retiring, Catalog catalog, @Nullable Drives drives) {
        public static final Duties NONE = new Duties(false, Catalog.NONE, null);

        public Duties {
            requireNonNull(catalog);
        }
    }

    /**
     * How the store's catalog is doing. Texts are empty, and Unix times 0, if there is nothing to say.
     *
     * @param state the name of the latest state
     * @param onTapeSeconds the time of the latest state that is on a cartridge
     * @param progress how far a complete state is
     * @param remark what the latest state has left undone
     */
    public record Catalog(String state, long seconds, long onTapeSeconds, String progress, String remark) {
        public static final Catalog NONE = new Catalog("", 0, 0, "", "");
    }

    /**
     * The state of a tape store.
     *
     * @param library the JSON of a report that only the package for tape knows
     * @param unread spares other processes a read of the records of all cartridges
     */
    public record Drives(String library, @Nullable UnreadMedium unread) {}

    /** Returns whether the report still counts. That of an agent which was to end counts until it is run again. */
    public boolean countsAt(long nowSeconds) {
        return once || freshAt(nowSeconds);
    }

    public boolean freshAt(long nowSeconds) {
        return nowSeconds - seconds < FRESH_SECONDS;
    }

    /** Returns the summary of one kind of trouble; empty if the agent has none of it. */
    public String trouble(ArchiveTrouble kind) {
        return troubles.stream()
                .filter(trouble -> trouble.kind() == kind)
                .map(AgentTroubles.Trouble::summary)
                .findFirst()
                .orElse("");
    }

    public AgentStatus with(long newSeconds, Rates newRates) {
        return new AgentStatus(newSeconds, origin, archives, once, newRates, cold, duties, counts, troubles, coldFiles);
    }
}
