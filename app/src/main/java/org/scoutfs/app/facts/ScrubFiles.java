package org.scoutfs.app.facts;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.scoutfs.archive.backend.Durable;
import org.scoutfs.archive.backend.PrivateFiles;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * What this host remembers of the scrubs of a volume, over restarts.
 *
 * <pre>
 * FSID.running         how far the one is that was begun and not ended
 * FSID.last            what came of the last one that was ended
 * FSID-data.running, FSID-data.last    the same for contents
 * FSID.failed, ...     why the last one could not go on; none once one has
 * FSID.lock, ...       held by who scrubs
 * FSID.last.public, ...   the same without texts, for other users
 * </pre>
 *
 * <p>Problems and failures name users' files, so only the copies without them are for everybody.
 *
 * @param contents whether the files are about contents of files, and not about metadata
 */
public record ScrubFiles(Path directory, String fsid, boolean contents) {
    /** Where all hosts have them. */
    public static final Path DIRECTORY = Path.of("/var/lib/scoutfs/scrub");

    private static final String PUBLIC = ".public";

    /** The last scrub that was ended, or the one after it if that has found something already. */
    ScrubRecord known() throws IOException {
        ScrubRecord running = running();
        return running.problems().isEmpty() ? last() : running;
    }

    /** The last scrub that was ended. */
    public ScrubRecord last() throws IOException {
        return ScrubRecord.parse(read("last"));
    }

    /** The one that was begun and not ended. */
    public ScrubRecord running() throws IOException {
        return ScrubRecord.parse(read("running"));
    }

    /** Returns the Unix time at which a scrub that is under way has last saved its place; 0 if there is none. */
    long progressSeconds() {
        return file("running").toFile().lastModified() / 1000;
    }

    /** Empty if there is none. */
    private String read(String what) throws IOException {
        try {
            return NameText.decode(Files.readAllBytes(file(what)));
        } catch (NoSuchFileException e) {
            return "";
        } catch (AccessDeniedException e) {
            if (what.endsWith(PUBLIC)) {
                throw e;
            }
            return read(what + PUBLIC);
        }
    }

    /** Why the last scrub could not go on; empty if it could. */
    String failure() throws IOException {
        return read("failed").strip();
    }

    /** @param reason empty if it goes on */
    public void saveFailure(String reason) throws IOException {
        if (reason.isEmpty()) {
            delete("failed");
        } else {
            write("failed", reason.replace('\n', ' ') + "\n");
        }
    }

    /** Replaces a record as a whole. One that is ended takes the place of the last one. */
    public void save(ScrubRecord record) throws IOException {
        boolean ended = record.endedSeconds() != 0;
        write(ended ? "last" : "running", record.text());
        if (ended) {
            delete("running");
        }
    }

    private void write(String what, String text) throws IOException {
        Path written = file("new");
        String shown = what.equals("failed")
                ? Problem.FOR_ROOT + "\n"
                : text.replaceAll("(?md)^problem .*", "problem " + Problem.FOR_ROOT);
        Files.deleteIfExists(written);
        Files.write(written, NameText.encode(shown));
        Files.move(written, file(what + PUBLIC), StandardCopyOption.ATOMIC_MOVE);
        Durable.replace(file(what), written, text);
    }

    private void delete(String what) throws IOException {
        Files.deleteIfExists(file(what));
        Files.deleteIfExists(file(what + PUBLIC));
    }

    /** Opens the file on which the one process that scrubs on this host holds a lock. */
    public FileChannel openLock() throws FsException {
        try {
            Files.createDirectories(directory);
            return PrivateFiles.open(file("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new FsException(
                    Failures.errno(e),
                    "cannot remember anything in '" + NameText.of(directory) + "': " + Reason.of(e),
                    new Advice("run the command as root, or name another directory with --state"));
        }
    }

    private Path file(String what) {
        return directory.resolve(fsid + (contents ? "-data." : ".") + what);
    }
}
