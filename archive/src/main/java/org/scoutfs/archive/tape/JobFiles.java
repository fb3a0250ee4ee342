package org.scoutfs.archive.tape;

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
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.Storages;

/**
 * Reads and writes the objects that represent jobs in the warm place. Each object has one writer: the command writes
 * {@code ID.request} and {@code ID.stop}, and the holder of the store's lock writes {@code ID.report}. Job ids sort by
 * time. Thread-safe.
 */
public final class JobFiles {
    private static final String PREFIX = "tape/jobs/";
    private static final String REQUEST = ".request";
    private static final String REPORT = ".report";
    private static final String STOP = ".stop";
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{10}-[0-9a-f]{16})\\.(?:request|report|stop)");
    private static final long MAX_BYTES = 8 << 20;

    private final ObjectStorage storage;

    /** Which of a job's three objects exist. */
    record Entry(String id, boolean requested, boolean reported, boolean stopped) {}

    /**
     * A job as it is saved in the store.
     *
     * @param report null until the job has started
     * @param cancelled whether the command has asked the job to stop
     */
    public record Job(
            String id, JobRequest request, @Nullable JobReport report, boolean cancelled) {}

    public JobFiles(ObjectStorage storage) {
        this.storage = storage;
    }

    /** Returns whether the warm place is a remote bucket, where requests cost money. */
    boolean isBucket() {
        return storage.directory() == null && Storages.isRemote(storage.location());
    }

    /** Lists the jobs, oldest first. Ignores objects with other names. */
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

    /** Reads all jobs except damaged ones, oldest first. */
    public List<Job> jobs() throws IOException {
        List<Job> jobs = new ArrayList<>();
        for (Entry entry : list()) {
            try {
                JobRequest request = request(entry.id);
                if (request != null) {
                    jobs.add(new Job(entry.id, request, entry.reported ? report(entry.id) : null, entry.stopped));
                }
            } catch (IllegalArgumentException e) {
                // The job runner reports the damaged job.
            }
        }
        return jobs;
    }

    /** Writes the request for a new job, and returns the job's id. */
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

    /**
     * Returns the request of a job, or null if there is none.
     *
     * @throws IllegalArgumentException if the request is damaged
     */
    @Nullable
    JobRequest request(String id) throws IOException {
        Fields fields = read(id + REQUEST);
        return fields == null ? null : JobRequest.decode(fields);
    }

    /**
     * Returns the report of a job, or null if there is none.
     *
     * @throws IllegalArgumentException if the report is damaged
     */
    @Nullable
    JobReport report(String id) throws IOException {
        Fields fields = read(id + REPORT);
        return fields == null ? null : JobReport.decode(fields);
    }

    /**
     * Deletes the objects of a job. The request is deleted first, because a request without a report would count as a
     * new job.
     */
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
