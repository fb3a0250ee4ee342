package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.libc.NameText;

/**
 * The status that the agent of each mount last wrote to the store. Each is an object {@code status/IDENT} with lines of
 * a name and a value. Thread-safe.
 */
public final class AgentStatuses {
    /** The name of the status line by which an agent confirms that it copies no more files into the store. */
    public static final String RETIRING = "retiring";

    /** The name of the status line that names the latest state. It appears once the store has got the catalog. */
    public static final String CATALOG_STATE = "catalog_state";

    /** The name of the status line that says how far a complete state of the catalog is. */
    public static final String CATALOG_PROGRESS = "catalog_progress";

    /** The name of the status line that says what the latest state of the catalog has left undone. */
    public static final String CATALOG_REMARK = "catalog_remark";

    private static final String FOLDER = "status/";
    private static final long FORMER_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private final ObjectStorage storage;
    private final RecentUses uses;
    private final List<RecentUses> otherTimes;

    /**
     * The status that one agent last wrote.
     *
     * @param agent the name of the agent
     * @param modifiedSeconds when it was written, by the clock of the store
     */
    public record Status(String agent, String text, long modifiedSeconds) {
        /** Returns the value of each line by its name. If a name occurs several times, the first line counts. */
        public Map<String, String> values() {
            Map<String, String> values = new HashMap<>();
            text.lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> values.putIfAbsent(words[0], words[words.length - 1]));
            return values;
        }
    }

    AgentStatuses(ObjectStorage storage, RecentUses uses, List<RecentUses> otherTimes) {
        this.otherTimes = otherTimes;
        this.storage = storage;
        this.uses = uses;
    }

    public void save(String agent, String text) throws IOException {
        storage.put(FOLDER + agent, NameText.encode(text));
        uses.save(agent);
    }

    /** Returns the statuses of all agents, sorted by agent name. */
    public List<Status> list() throws IOException {
        List<Status> all = new ArrayList<>();
        storage.forEach(FOLDER, object -> {
            try {
                String text = NameText.decode(storage.get(object.name()));
                all.add(new Status(object.name().substring(FOLDER.length()), text, object.modifiedSeconds()));
            } catch (NoSuchFileException e) {
                // The status was removed after it was listed.
            }
            return true;
        });
        return all;
    }

    /**
     * Removes the statuses that are more than a day older than the given agent's, and takes over the lists of recent
     * uses of those agents. Each mount has a new name, so old statuses would pile up.
     */
    public void removeFormer(String agent) throws IOException {
        List<ObjectStorage.Info> all = new ArrayList<>();
        storage.forEach(FOLDER, all::add);
        long now = all.stream()
                .filter(object -> object.name().equals(FOLDER + agent))
                .mapToLong(ObjectStorage.Info::modifiedSeconds)
                .findAny()
                .orElse(0);
        List<String> former = all.stream()
                .filter(object -> now - object.modifiedSeconds() > FORMER_SECONDS)
                .map(ObjectStorage.Info::name)
                .toList();
        if (!former.isEmpty()) {
            List<String> agents =
                    former.stream().map(name -> name.substring(FOLDER.length())).toList();
            uses.takeOver(agents, agent);
            for (RecentUses times : otherTimes) {
                times.takeOver(agents, agent);
            }
            storage.delete(former);
        }
    }
}
