package org.scoutfs.archive.tape.jobs;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.archive.store.Storages;

/**
 * The objects of jobs. Each has one writer: the command for {@code ID.request} and {@code ID.stop}, the holder of the
 * store's lock for {@code ID.report}. Ids sort by time. All threads.
 */
public final class JobFiles {
    private static final String PREFIX = "tape/jobs/";
    private static final String REQUEST = ".request";
    private static final String REPORT = ".report";
    private static final String STOP = ".stop";
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{10}-[0-9a-f]{16})\\.(?:request|report|stop)");
    private static final long MAX_BYTES = 8 << 20;

    private final ObjectStorage storage;

    /** Which objects a job has. */
    record Entry(String id, boolean requested, boolean reported, boolean stopped) {}

    /**
     * A job as it stands in the store.
     *
     * @param report null while it has not begun
     * @param cancelled whether its command has asked it to stop
     */
    public record Job(
            String id, JobRequest request, @Nullable JobReport report, boolean cancelled) {}

    public JobFiles(ObjectStorage storage) {
        this.storage = storage;
    }

    /** Whether requests are billed. */
    boolean isBucket() {
        return storage.directory() == null && Storages.isRemote(storage.location());
    }

    /** The oldest first. Other names are ignored. */
    List<Entry> list() throws IOException {
        Set<String> ids = new TreeSet<>();
        Set<String> names = new HashSet<>();
        storage.forEach(PREFIX, object -> {
            Matcher name = NAME.matcher(object.name().substring(PREFIX.length()));
            if (name.matches()) {
                ids.add(name.group(1));
                names.add(name.group());
            }
            return true;
        });
        return ids.stream()
                .map(id -> new Entry(
                        id, names.contains(id + REQUEST), names.contains(id + REPORT), names.contains(id + STOP)))
                .toList();
    }

    /** All but the damaged ones, the oldest first. */
    public List<Job> jobs() throws IOException {
        List<Job> jobs = new ArrayList<>();
        for (Entry entry : list()) {
            try {
                JobRequest request = request(entry.id);
                if (request != null) {
                    jobs.add(new Job(entry.id, request, entry.reported ? report(entry.id) : null, entry.stopped));
                }
            } catch (IllegalArgumentException e) {
                // the runner reports it
            }
        }
        return jobs;
    }

    /** @return its id */
    String submit(JobRequest request, long random) throws IOException {
        String id = "%010x-%016x".formatted(request.seconds(), random);
        storage.put(PREFIX + id + REQUEST, request.encode());
        return id;
    }

    void stop(String id) throws IOException {
        storage.put(PREFIX + id + STOP, new byte[0]);
    }

    void write(String id, JobReport report) throws IOException {
        storage.put(PREFIX + id + REPORT, report.encode());
    }

    /** @throws IllegalArgumentException if it is damaged */
    @Nullable
    JobRequest request(String id) throws IOException {
        Fields fields = read(id + REQUEST);
        return fields == null ? null : JobRequest.decode(fields);
    }

    /** @throws IllegalArgumentException if it is damaged */
    @Nullable
    JobReport report(String id) throws IOException {
        Fields fields = read(id + REPORT);
        return fields == null ? null : JobReport.decode(fields);
    }

    /** The request goes first: without its report it would be a new one. */
    void remove(String id) throws IOException {
        storage.delete(List.of(PREFIX + id + REQUEST));
        storage.delete(List.of(PREFIX + id + STOP, PREFIX + id + REPORT));
    }

    private @Nullable Fields read(String name) throws IOException {
        ObjectStorage.Info info = storage.info(PREFIX + name);
        if (info != null && info.bytes() > MAX_BYTES) {
            throw new IllegalArgumentException("it has " + info.bytes() + " bytes");
        }
        try {
            return info == null ? null : Fields.decode(storage.get(PREFIX + name));
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
