package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * The stamps in a store: small objects {@code stamps/NUMBER.TOKEN}, of which the volume names the latest. A copy of the
 * store lacks those that were written after it was made. A separate place of contents has them in
 * {@code objects/stamps/}. Thread-safe.
 */
public final class StoreStamps {
    public static final String FOLDER = "stamps/";

    private static final Pattern NAME = Pattern.compile("(\\d{1,18})\\.\\p{XDigit}{16}");
    private static final byte[] TEXT =
            "Do not remove this object. It lets the hosts of a volume distinguish this store from a copy.\n"
                    .getBytes(US_ASCII);

    private final ObjectStorage storage;
    private final List<String> folders;

    StoreStamps(ObjectStorage storage, boolean hasSeparateContents) {
        this.storage = storage;
        this.folders = hasSeparateContents ? List.of(FOLDER, LargeName.PREFIX + FOLDER) : List.of(FOLDER);
    }

    /** Returns the number in the name of a stamp; -1 for any other name. */
    public static long number(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
    }

    /** Returns whether the store has this stamp, or a later one, which the volume lacks if it has gone back. */
    public boolean hasAtLeast(String name) throws IOException {
        for (String folder : folders) {
            if (storage.info(folder + name) == null && highest(list(folder, 0)) <= number(name)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the full names of the stamps from a number on. A versioned bucket takes time for each deleted name that a
     * listing passes.
     */
    public List<String> listFrom(long number) throws IOException {
        List<String> all = new ArrayList<>();
        for (String folder : folders) {
            all.addAll(list(folder, number));
        }
        return all;
    }

    private List<String> list(String folder, long from) throws IOException {
        List<String> names = new ArrayList<>();
        storage.forEachAfter(
                folder,
                from == 0 ? "" : folder + from,
                object -> number(object.name().substring(folder.length())) < 0 || names.add(object.name()));
        return names;
    }

    /** Returns the highest number among the full names of stamps; 0 if there is none. */
    public static long highest(List<String> objects) {
        return objects.stream()
                .mapToLong(object -> number(object.substring(object.lastIndexOf('/') + 1)))
                .max()
                .orElse(0);
    }

    /** Writes a stamp, and returns its full names. */
    public List<String> add(String name) throws IOException {
        List<String> objects = folders.stream().map(folder -> folder + name).toList();
        for (String object : objects) {
            storage.put(object, TEXT);
        }
        return objects;
    }

    /** Removes stamps by their full names, if the store allows that. Those that stay do no harm. */
    public void remove(List<String> objects) {
        try {
            if (!objects.isEmpty()) {
                storage.delete(objects);
            }
        } catch (IOException e) {
            // The next writer of a stamp tries again.
        }
    }

    /** Throws if the store refuses writes from this host. It writes a stamp that is older than any other. */
    public void probe(long random) throws IOException {
        remove(add("0." + HexFormat.of().toHexDigits(random)));
    }
}
