package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.MemoryStorage;
import org.scoutfs.archive.store.StoreStamps;

/**
 * A control object that the processes miss, or see in an earlier version, until it is written again or returns. The
 * simulation's own checks see the right one, so they judge the store as it is after the return.
 */
final class WrongObject {
    private final Map<String, List<byte[]>> versions = new HashMap<>();
    private final MemoryStorage shown = new MemoryStorage(() -> 0);
    private String name = "";

    private final Set<String> everWrong = new HashSet<>();

    /** Whether an object whose name begins so was ever wrong. */
    boolean wasWrong(String prefix) {
        return everWrong.stream().anyMatch(object -> object.startsWith(prefix));
    }

    void changed(String object, ObjectStorage objects) throws IOException {
        name = name.equals(object) ? "" : name;
        if (!SimulatedStore.isContents(object) && !object.startsWith("catalog/") && objects.info(object) != null) {
            versions.computeIfAbsent(object, _ -> new ArrayList<>()).add(objects.get(object));
        }
    }

    /** Draws a kind of object first, because a store has many states and one header. */
    void begin(World world, SimulatedStore store) throws IOException {
        Map<String, List<String>> kinds = new TreeMap<>();
        for (String object : store.list("").keySet()) {
            if (!SimulatedStore.isContents(object)) {
                kinds.computeIfAbsent(object.replaceAll("/[^/]*\\d[^/]*", ""), _ -> new ArrayList<>())
                        .add(object);
            }
        }
        List<String> lists = kinds.keySet().stream()
                .filter(kind -> kind.matches("table|expected/.*|upkeep/condemned"))
                .toList();
        name = world.any(kinds.get(world.any(lists.isEmpty() || world.oneIn(2) ? List.copyOf(kinds.keySet()) : lists)));
        List<byte[]> earlier = versions.getOrDefault(name, List.of());
        shown.delete(List.of(name));
        if (earlier.size() > 1 && !world.oneIn(3)) {
            shown.put(name, world.any(earlier.subList(0, earlier.size() - 1)));
            world.count(Event.CONTROL_WENT_BACK);
        } else {
            world.count(Event.CONTROL_VANISHED);
        }
        everWrong.add(name);
        world.hasOtherCopy |= name.startsWith(StoreStamps.FOLDER);
        world.hasWrongControl = name.matches("(table|tape|tables)/.*");
        world.note(store + " has a wrong " + name);
    }

    /** A state must not expire while it is away, because it would return without its contents. */
    boolean isState() {
        return name.startsWith(CatalogState.FOLDER);
    }

    void end() {
        name = "";
    }

    /** Returns the storage in which a process finds an object. */
    ObjectStorage view(String object, ObjectStorage right, @Nullable ProcessLife process) {
        if (process == null || !name.equals(object)) {
            return right;
        }
        process.hasMetWrongControl = true;
        return shown;
    }
}
