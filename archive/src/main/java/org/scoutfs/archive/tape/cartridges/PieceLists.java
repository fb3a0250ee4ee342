package org.scoutfs.archive.tape.cartridges;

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
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarFile;

/**
 * Where the members are that have an origin: later pieces, and copies that repack has made. There is a list for each
 * archive with such origins. Lists only grow; an address on a cartridge that was labelled anew is void. All threads.
 */
final class PieceLists {
    private static final String PREFIX = "tape/pieces/";
    private static final int CACHED = 16;

    private final ObjectStorage storage;
    private final ReentrantLock lock = new ReentrantLock();
    private final Recent<String, Map<Key, List<Address>>> recent = new Recent<>(CACHED);

    /** Of most archives there is none; so many are remembered. */
    private final Recent<String, Boolean> none = new Recent<>(50_000);

    /** @param offset of the origin */
    private record Key(long offset, int piece) {}

    PieceLists(ObjectStorage storage) {
        this.storage = storage;
    }

    /** All addresses that a piece has had, the latest last. */
    List<Address> of(Address origin, int piece) throws IOException {
        List<Address> all = new ArrayList<>(piece == 0 ? List.of(origin) : List.of());
        all.addAll(list(origin.archive()).getOrDefault(new Key(origin.offset(), piece), List.of()));
        return all;
    }

    private Map<Key, List<Address>> list(String archive) throws IOException {
        lock.lock();
        try {
            Map<Key, List<Address>> list = none.get(archive) == null ? recent.get(archive) : Map.of();
            if (list == null) {
                list = parse(lines(archive));
                if (list.isEmpty()) {
                    none.put(archive, true);
                } else {
                    recent.put(archive, list);
                }
            }
            return list;
        } finally {
            lock.unlock();
        }
    }

    private List<String> lines(String archive) throws IOException {
        try {
            return new String(storage.get(PREFIX + archive), US_ASCII).lines().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** A damaged line is left out, or names a member that is not that piece. */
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

    /** Can be repeated. */
    void add(Label label, TarFile archive) throws IOException {
        Map<String, List<String>> more = new TreeMap<>();
        for (Member member : archive.members()) {
            Address origin = member.origin();
            if (origin != null && !member.isVoid()) {
                more.computeIfAbsent(origin.archive(), _ -> new ArrayList<>())
                        .add(origin.offset() + " " + member.piece() + " "
                                + Address.of(label, archive.place(), member.offset()));
            }
        }
        lock.lock();
        try {
            for (Map.Entry<String, List<String>> list : more.entrySet()) {
                forget();
                Set<String> lines = new LinkedHashSet<>(lines(list.getKey()));
                if (lines.addAll(list.getValue())) {
                    storage.put(PREFIX + list.getKey(), (String.join("\n", lines) + "\n").getBytes(US_ASCII));
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Removes the addresses in an archive that is given up from the list of an archive with origins. */
    void remove(String origins, String archive) throws IOException {
        lock.lock();
        try {
            List<String> lines = new ArrayList<>(lines(origins));
            if (lines.removeIf(line -> line.contains(" " + archive + "@"))) {
                forget();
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

    void forget() {
        recent.clear();
        none.clear();
    }
}
