package org.scoutfs.archive;

import java.io.PrintWriter;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.scoutfs.common.progress.LiveLine;
import org.scoutfs.common.value.ByteSizes;

/**
 * The log and counters of an agent or a command. It prints lines {@code [YYYY-MM-DD HH:MM:SS] text}, with problems
 * going to standard error. On a terminal it also shows one line of progress. Thread-safe.
 */
public final class AgentLog {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("'['yyyy-MM-dd HH:mm:ss'] '", Locale.ROOT);

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean terminal;
    private final LiveLine live;
    private final AgentTroubles troubles = new AgentTroubles();
    private final PendingEvents events = new PendingEvents();
    private final Map<AgentCount, LongAdder> counts = new EnumMap<>(AgentCount.class);
    private final Map<Long, Long> archivedBytes = new ConcurrentHashMap<>();

    public AgentLog(PrintWriter out, PrintWriter err, boolean terminal) {
        this.out = out;
        this.err = err;
        this.terminal = terminal;
        this.live = new LiveLine(out, terminal);
        for (AgentCount count : AgentCount.values()) {
            counts.put(count, new LongAdder());
        }
    }

    public void info(String text) {
        print(out, text);
    }

    public void problem(String text) {
        print(err, text);
    }

    private synchronized void print(PrintWriter stream, String text) {
        clearProgress();
        stream.println(TIME.format(LocalDateTime.now(ZoneId.systemDefault())) + text);
        stream.flush();
    }

    /** Prints a line to standard output without a timestamp. */
    public synchronized void plain(String text) {
        clearProgress();
        out.println(text);
        out.flush();
    }

    /** Returns the problems that currently keep the agent from its work. */
    public AgentTroubles troubles() {
        return troubles;
    }

    public PendingEvents events() {
        return events;
    }

    public void count(AgentCount which, long more) {
        adder(which).add(more);
    }

    /** Counts a file that was archived into a store. */
    public void archived(long store, long bytes) {
        count(AgentCount.FILES_ARCHIVED, 1);
        count(AgentCount.BYTES_ARCHIVED, bytes);
        archivedBytes.merge(store, bytes, Long::sum);
    }

    /** Returns the part of {@link AgentCount#BYTES_ARCHIVED} that went into one store. */
    public long archivedBytes(long store) {
        return archivedBytes.getOrDefault(store, 0L);
    }

    public long get(AgentCount which) {
        return adder(which).sum();
    }

    private LongAdder adder(AgentCount which) {
        LongAdder adder = counts.get(which);
        if (adder == null) {
            throw new IllegalStateException(which + " is not counted");
        }
        return adder;
    }

    /** Returns the value of each counter by its name. */
    public Map<String, Long> counts() {
        Map<String, Long> values = new LinkedHashMap<>();
        counts.forEach((which, adder) -> values.put(which.text(), adder.sum()));
        return values;
    }

    /** Returns the main counts since the start, in one line of text. */
    public String summary() {
        return String.format(
                Locale.ROOT,
                "archived %d files (%s), released %d (%s), staged %d (%s), failed waits %d%s",
                get(AgentCount.FILES_ARCHIVED),
                ByteSizes.humanSpaced(get(AgentCount.BYTES_ARCHIVED)),
                get(AgentCount.FILES_RELEASED),
                ByteSizes.humanSpaced(get(AgentCount.BYTES_RELEASED)),
                get(AgentCount.FILES_STAGED),
                ByteSizes.humanSpaced(get(AgentCount.BYTES_STAGED)),
                get(AgentCount.WAITS_FAILED),
                archivedBytes.size() > 1 ? "; an archived file counts once for each store" : "");
    }

    public void progress(String text) {
        progress(() -> text);
    }

    /**
     * Works like {@link #progress(String)} for a caller that reports each file. The text is made only for a terminal.
     */
    public void progress(Supplier<String> text) {
        if (terminal) {
            synchronized (this) {
                live.show("  " + text.get());
            }
        }
    }

    /** Writes a line of progress to standard error, unless a terminal shows it. */
    void logProgress(String text) {
        if (!terminal) {
            print(err, text);
        }
    }

    /** Removes the line of progress, for a caller that prints by itself. */
    public synchronized void clearProgress() {
        live.clear();
    }
}
