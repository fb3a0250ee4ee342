package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.libc.NameText;
import tools.jackson.core.JacksonException;
import tools.jackson.jr.ob.JSON;

/**
 * The status that the agent of each mount last wrote to the store. Each is an object {@code status/IDENT} with an
 * {@link AgentStatus}. Thread-safe.
 */
public final class AgentStatuses {
    private static final String FOLDER = "status/";
    private static final long FORMER_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private final ObjectStorage storage;
    private final RecentUses uses;
    private final List<RecentUses> otherTimes;

    /**
     * The object of one agent.
     *
     * @param agent the name of the agent's mount
     * @param report null if it is damaged, or another release has written it
     * @param modifiedSeconds when it was written, by the clock of the store
     */
    public record Status(String agent, @Nullable AgentStatus report, long modifiedSeconds) {}

    AgentStatuses(ObjectStorage storage, RecentUses uses, List<RecentUses> otherTimes) {
        this.otherTimes = otherTimes;
        this.storage = storage;
        this.uses = uses;
    }

    public void save(String agent, AgentStatus status) throws IOException {
        storage.put(FOLDER + agent, NameText.encode(JSON.std.asString(status)));
        uses.save(agent);
    }

    /** Returns the statuses of all agents, sorted by agent name. */
    public List<Status> list() throws IOException {
        List<Status> all = new ArrayList<>();
        storage.forEach(FOLDER, object -> {
            try {
                AgentStatus report = parse(storage.get(object.name()));
                all.add(new Status(object.name().substring(FOLDER.length()), report, object.modifiedSeconds()));
            } catch (NoSuchFileException e) {
                // The status was removed after it was listed.
            }
            return true;
        });
        return all;
    }

    private static @Nullable AgentStatus parse(byte[] bytes) {
        try {
            return JSON.std.beanFrom(AgentStatus.class, NameText.decode(bytes));
        } catch (JacksonException e) {
            return null;
        }
    }

    /** Returns the reports that can be read. */
    public List<AgentStatus> reports() throws IOException {
        return list().stream().map(Status::report).filter(Objects::nonNull).toList();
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
