package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarFile;

/**
 * Finds the members that refer to an origin (the address where a copy's first piece was first written): later pieces,
 * and the copies that repack has made. Each tar file that holds such origins has one list. Lists only grow; an address
 * on a relabelled cartridge is invalid. Thread-safe.
 */
final class PieceLists {
    private static final String PREFIX = "tape/pieces/";
    private static final int CACHED = 16;

    private final ObjectStorage storage;
    private final ReentrantLock lock = new ReentrantLock();
    private final RecentCache<String, Map<Key, List<Address>>> recent = new RecentCache<>(CACHED);

    /**
     * The tar files that are known to have no list of later pieces and repacked copies. Most have none, so this cache
     * is large.
     */
    private final RecentCache<String, Boolean> none = new RecentCache<>(50_000);

    /**
     * Identifies one piece of one copy within a list of addresses.
     *
     * @param offset the offset in its tar file at which the copy's first piece was first written
     */
    private record Key(long offset, int piece) {}

    PieceLists(ObjectStorage storage) {
        this.storage = storage;
    }

    /** Returns all addresses that a piece has had, from oldest to newest. */
    List<Address> of(Address origin, int piece) throws IOException {
        List<Address> all = new ArrayList<>(piece == 0 ? List.of(origin) : List.of());
        all.addAll(list(origin.tarFileName()).getOrDefault(new Key(origin.offset(), piece), List.of()));
        return all;
    }

    private Map<Key, List<Address>> list(String tarFile) throws IOException {
        lock.lock();
        try {
            Map<Key, List<Address>> list = none.get(tarFile) == null ? recent.get(tarFile) : Map.of();
            if (list == null) {
                list = parse(lines(tarFile));
                if (list.isEmpty()) {
                    none.put(tarFile, true);
                } else {
                    recent.put(tarFile, list);
                }
            }
            return list;
        } finally {
            lock.unlock();
        }
    }

    private List<String> lines(String tarFile) throws IOException {
        try {
            return new String(storage.get(PREFIX + tarFile), US_ASCII).lines().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** Parses a list. A damaged line is either skipped or yields the address of a wrong member. */
    private static Map<Key, List<Address>> parse(List<String> lines) {
        Map<Key, List<Address>> list = new HashMap<>();
        Pattern form = Pattern.compile("(\\d{1,18}) (\\d{1,9}) (\\S+)");
        for (String line : lines) {
            Matcher words = form.matcher(line);
            Address address = words.matches() ? Address.parse(words.group(3)) : null;
            if (address != null) {
                Key key = new Key(Long.parseLong(words.group(1)), Integer.parseInt(words.group(2)));
                list.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(address);
            }
        }
        return list;
    }

    /**
     * Adds each member of the tar files that is a later piece or a repacked copy to the list for its origin (where the
     * copy's first piece was first written). Safe to repeat.
     */
    void add(Label label, List<TarFile> tarFiles) throws IOException {
        Map<String, List<String>> more = new TreeMap<>();
        for (TarFile tarFile : tarFiles) {
            for (Member member : tarFile.members()) {
                Address origin = member.origin();
                if (origin != null && !member.isVoid()) {
                    more.computeIfAbsent(origin.tarFileName(), _ -> new ArrayList<>())
                            .add(origin.offset() + " " + member.piece() + " "
                                    + Address.of(label, tarFile.location(), member.offset()));
                }
            }
        }
        lock.lock();
        try {
            for (Map.Entry<String, List<String>> list : more.entrySet()) {
                clearCache();
                Set<String> lines = new LinkedHashSet<>(lines(list.getKey()));
                if (lines.addAll(list.getValue())) {
                    storage.put(PREFIX + list.getKey(), (String.join("\n", lines) + "\n").getBytes(US_ASCII));
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Removes all addresses in a discarded tar file from one list of the addresses of pieces.
     *
     * @param origins the name of the tar file that the list belongs to, in which its copies were first begun
     * @param tarFile the name of the discarded tar file
     */
    void remove(String origins, String tarFile) throws IOException {
        lock.lock();
        try {
            List<String> lines = new ArrayList<>(lines(origins));
            if (lines.removeIf(line -> line.contains(" " + tarFile + "@"))) {
                clearCache();
                if (lines.isEmpty()) {
                    storage.delete(List.of(PREFIX + origins));
                } else {
                    storage.put(PREFIX + origins, (String.join("\n", lines) + "\n").getBytes(US_ASCII));
                }
            }
        } finally {
            lock.unlock();
        }
    }

    void clearCache() {
        recent.clear();
        none.clear();
    }
}
