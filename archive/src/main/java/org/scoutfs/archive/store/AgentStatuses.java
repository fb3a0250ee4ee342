package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.libc.NameText;

/** What the agent of each mount last reported: {@code status/IDENT}, lines of a name and a value. All threads. */
public final class AgentStatuses {
    /** The line that names the latest version of stores that an agent knows. Earlier releases write none. */
    public static final String KNOWS = "store_version";

    /** The line that says whether an agent adds states to the catalog when it archives. */
    public static final String KEEPS_CATALOG = "keeps_catalog";

    /** The line by which an agent confirms that it copies no more files into the store. */
    public static final String RETIRING = "retiring";

    private static final String FOLDER = "status/";
    private static final long FORMER_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /** An agent that has reported within this time may still run. */
    private static final long REPORTED_SECONDS = 3600;

    private final ObjectStorage storage;
    private final RecentUses uses;
    private final List<RecentUses> otherTimes;

    /**
     * What an agent last reported.
     *
     * @param agent its name
     * @param modifiedSeconds when, by the clock of the store
     */
    public record Status(String agent, String text, long modifiedSeconds) {
        /** Of names that come several times, the first. */
        public Map<String, String> values() {
            Map<String, String> values = new HashMap<>();
            text.lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> values.putIfAbsent(words[0], words[words.length - 1]));
            return values;
        }

        /** Whether the agent can work with a store of some version, from version 4 on. */
        public boolean knows(int version) {
            String latest = values().getOrDefault(KNOWS, "");
            return latest.matches("\\d{1,9}") && Integer.parseInt(latest) >= version;
        }

        /** @param nowSeconds by the clock of the store */
        public boolean mayStillRun(long nowSeconds) {
            return nowSeconds - modifiedSeconds < REPORTED_SECONDS;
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

    /** By name. */
    public List<Status> list() throws IOException {
        List<Status> all = new ArrayList<>();
        storage.forEach(FOLDER, object -> {
            try {
                String text = NameText.decode(storage.get(object.name()));
                all.add(new Status(object.name().substring(FOLDER.length()), text, object.modifiedSeconds()));
            } catch (NoSuchFileException e) {
                // removed meanwhile
            }
            return true;
        });
        return all;
    }

    /**
     * Removes what agents have left that were silent for a day before this one's last report. Each mount has a name of
     * its own, so they pile up.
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
