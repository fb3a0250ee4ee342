package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/** Releases the files that a command names, in batches, and reports why a file stays online. Not thread-safe. */
public final class NamedReleases {
    private static final int BATCH = 2048;

    private final Releaser releaser;
    private final AgentLog log;
    private final Map<Long, String> batch = new LinkedHashMap<>();
    private boolean complete = true;

    public NamedReleases(Releaser releaser, AgentLog log) {
        this.releaser = releaser;
        this.log = log;
    }

    /**
     * Adds a file to release.
     *
     * @param alone whether the user has named this file itself, and not its directory; see
     *     {@link Releaser#releaseNamed}
     */
    public void add(String path, long ino, boolean alone) throws FsException, IOException {
        if (alone) {
            report(path, ino, releaser.releaseNamed(ino));
        } else {
            batch.put(ino, path);
            if (batch.size() == BATCH) {
                finish();
            }
        }
    }

    /**
     * Releases the files that still wait in the batch.
     *
     * @return whether all added files are released
     */
    public boolean finish() throws FsException, IOException {
        if (!batch.isEmpty()) {
            List<FileStatus> files = releaser.statuses().read(List.copyOf(batch.keySet()));
            List<Releaser.Result> results = releaser.releaseAll(files, _ -> 0, Long.MAX_VALUE);
            for (int i = 0; i < results.size(); i++) {
                long ino = files.get(i).ino();
                report(Objects.requireNonNull(batch.remove(ino)), ino, results.get(i));
            }
            for (Map.Entry<Long, String> goneOrDamaged : batch.entrySet()) {
                report(goneOrDamaged.getValue(), goneOrDamaged.getKey(), releaser.release(goneOrDamaged.getKey(), 0));
            }
            batch.clear();
            log.progress("released " + Counted.of(log.get(AgentCount.FILES_RELEASED), "file"));
        }
        return complete;
    }

    /**
     * Returns " in " and the names of the stores that lack a copy of the file, if other stores have one; else an empty
     * string.
     */
    private String lackingStoresText(long ino) throws FsException {
        FileStatus file = releaser.statuses().read(ino);
        return file == null || file.copies().isEmpty() || file.lacking().isEmpty()
                ? ""
                : file.lacking().stream()
                        .map(releaser.stores()::shown)
                        .collect(Collectors.joining(" and ", " in ", ""));
    }

    private void report(String path, long ino, Releaser.Result result) throws FsException {
        String problem = switch (result.outcome()) {
            case RELEASED, NOTHING -> null;
            case REFUSED -> ""; // the releaser has logged the reason
            case NOT_ARCHIVED -> "its present version is not archived" + lackingStoresText(ino);
            case STORE_DOWN -> "one of its stores does not answer, or cannot be relied on";
            case TOO_FEW_COPIES -> "it has too few lasting copies";
            case NOT_READ_BACK -> "its copy on tape was not read back yet";
            case KEPT -> "it is being staged";
            case EXECUTED -> "it is being executed";
            case CHANGED -> "it is being changed";
            case NEVER -> "its rule keeps it online: see 'scoutfs archive state --explain'";
            case PINNED -> "it is pinned: see 'scoutfs archive pin --cancel'";
            case WRONG_SUM -> "its copy does not have the SHA-256 that was given for it";
        };
        complete &= problem == null;
        if (problem != null && !problem.isEmpty()) {
            log.problem(path + ": " + problem);
        }
    }
}
