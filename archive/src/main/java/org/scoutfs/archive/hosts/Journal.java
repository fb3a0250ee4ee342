package org.scoutfs.archive.hosts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.PendingEvents;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.FilePlaces;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.WallTime;

/**
 * Notes the events of this process, and writes them into all stores of the volume. Noting an event only queues it: its
 * file is looked up later, together with others. Thread-safe.
 */
public record Journal(Volume volume, StoreSet stores, AgentLog log) {
    /** If so many events wait, the caller of {@link #note} writes them, since a command has no thread for that. */
    private static final int BATCH_EVENTS = 50_000;

    /** The most lines that are kept while no store takes them. */
    private static final int MAX_LINES = 100_000;

    private static final int FILES_TOGETHER = 4096;

    /**
     * Notes what was done with a file, or with a path below a directory.
     *
     * @param owner {@link Event#NOBODY} for that of the inode
     * @param path empty, or begins with a slash
     */
    public void note(
            Event.Kind kind, long user, long owner, long ino, String path, long store, long bytes, String detail) {
        PendingEvents pending = log.events();
        WallTime now = stores.clock().wallTime();

        long serial = pending.serial.incrementAndGet();
        if (!pending.fresh.offer(new Event(
                now.seconds() * 1000 + now.nanos() / 1_000_000,
                serial,
                "",
                kind,
                user == Event.NOBODY ? pending.user : user,
                owner,
                ino,
                path,
                store == 0 ? "" : stores.name(store),
                bytes,
                detail))) {
            pending.lost.incrementAndGet();
        }
        if (serial % BATCH_EVENTS == 0 && pending.fresh.size() >= BATCH_EVENTS / 2 && !pending.writing.isLocked()) {
            write();
        }
    }

    /** Notes what was done with a file. */
    public void note(Event.Kind kind, long user, long ino, long store, long bytes) {
        note(kind, user, Event.NOBODY, ino, "", store, bytes, "");
    }

    /** Notes an event that concerns no single file. */
    public void note(Event.Kind kind, long store, long bytes, String detail) {
        note(kind, Event.NOBODY, Event.NOBODY, 0, "", store, bytes, detail);
    }

    /** Looks up the paths and owners of the noted files. A file that is removed before that stays without them. */
    public void name() {
        PendingEvents pending = log.events();
        pending.writing.lock();
        try {
            List<Event> some = new ArrayList<>();
            for (int left = pending.fresh.size(); left > 0; left -= FILES_TOGETHER, some.clear()) {
                pending.fresh.drainTo(some, FILES_TOGETHER);
                List<String> lines = lines(some);
                boolean fits = pending.named.size() < MAX_LINES || tryToWrite().isEmpty();
                pending.named.addAll(fits ? lines : List.of());
                pending.lost.addAndGet(fits ? 0 : lines.size());
            }
        } finally {
            pending.writing.unlock();
        }
    }

    /** An event whose file cannot be read keeps its inode number, and gets no path. */
    private Map<Long, FilePlaces.Place> places(List<Event> events) {
        try {
            return FilePlaces.of(
                    volume,
                    events.stream()
                            .map(Event::ino)
                            .filter(ino -> ino != 0)
                            .distinct()
                            .toList(),
                    (_, _) -> {});
        } catch (FsException e) {
            return Map.of();
        }
    }

    private List<String> lines(List<Event> events) {
        Map<Long, FilePlaces.Place> places = places(events);
        String host = volume.hostName();
        return events.stream()
                .map(event -> {
                    FilePlaces.Place place = places.get(event.ino());
                    return (place == null
                                    ? event.with(host, Event.NOBODY, "")
                                    : event.with(
                                            host,
                                            event.owner() == Event.NOBODY ? place.owner() : event.owner(),
                                            place.path() + event.path()))
                            .encode();
                })
                .toList();
    }

    /**
     * Writes all noted events, and reports a failure. They are kept for the next call unless a store has taken them.
     */
    public void write() {
        PendingEvents pending = log.events();
        pending.writing.lock();
        try {
            name();
            String failure = tryToWrite();
            long lost = failure.isEmpty() ? pending.lost.getAndSet(0) : 0;
            if (lost > 0) {
                note(Event.Kind.GAP, 0, 0, Counted.of(lost, "event is", "events are") + " missing");
                name();
                failure = tryToWrite();
            }
            if (!failure.isEmpty() && !failure.equals(pending.failure)) {
                log.problem("the journal lacks the latest events, since no store takes them: " + failure);
            }
            pending.failure = failure;
        } finally {
            pending.writing.unlock();
        }
    }

    /** Returns why no store has taken the lines; empty if one has. */
    private String tryToWrite() {
        PendingEvents pending = log.events();
        // A volume that owns no store, as in a drill, keeps no journal.
        List<ArchiveStore> targets = stores.targets(volume);
        Map<String, List<String>> days = pending.named.stream()
                .collect(Collectors.groupingBy(JournalDays::dayOf, TreeMap::new, Collectors.toList()));
        String failure = "";
        pending.named.clear();
        for (Map.Entry<String, List<String>> day : days.entrySet()) {
            String why = targets.isEmpty() ? "" : put(targets, day.getKey(), day.getValue());
            pending.named.addAll(why.isEmpty() ? List.of() : day.getValue());
            failure = why.isEmpty() ? failure : why;
        }
        return failure;
    }

    private String put(List<ArchiveStore> targets, String day, List<String> lines) {
        List<String> failures = new ArrayList<>();
        try {
            byte[] bytes = JournalDays.compress(String.join("\n", lines) + "\n");
            // The same lines get the same name, so a write that ends late makes no second object.
            String name = JournalDays.name(
                    day, HexFormat.of().formatHex(Digests.sha256().digest(bytes), 0, 12));
            for (ArchiveStore store : targets) {
                failures.add(put(store, name, bytes));
            }
        } catch (IOException e) {
            failures.add(Reason.of(e));
        }
        return failures.contains("") ? "" : failures.getFirst();
    }

    private String put(ArchiveStore store, String name, byte[] bytes) {
        try {
            // A store that only refuses writes must not count as down, so its failure is returned.
            return stores.callBriefly(store, () -> {
                try {
                    store.check(Need.WRITE);
                    // The last room of a store is kept for the catalog, without which prune frees nothing.
                    if (store.isFull()) {
                        return store.location() + " is full";
                    }
                    store.storage().put(name, bytes);
                    return "";
                } catch (IOException e) {
                    return Reason.of(e);
                }
            });
        } catch (IOException e) {
            return Reason.of(e);
        }
    }
}
