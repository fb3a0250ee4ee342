package org.scoutfs.common.mounts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.ledger.LedgerMemory;
import org.scoutfs.libc.ProcessFiles;

/**
 * Finds the daemon of a mount by the mount's device number. A path does not identify a mount: other namespaces have
 * other mounts there, mounts are stacked on it, and a bind mount has another one. Reads {@code /proc} and ledgers, so
 * it works while the daemon hangs.
 */
public final class MountOwner {
    /** The evidence that a process serves a mount, the weakest first. */
    private enum Evidence {
        NONE,
        /** Its ledger has the number, but its mount ends: the kernel may have given the number to a later mount. */
        ENDING,
        /** It has no ledger to read, and sees the mount where its command line says. */
        COMMAND_LINE,
        /** It has the ledger of the mount, and waits to take over. */
        SUCCESSOR,
        LEDGER
    }

    private record Candidate(ProcessHandle process, Evidence evidence) {}

    private MountOwner() {}

    /** Null if the daemon is dead, or this user may not see it. */
    public static @Nullable ProcessHandle of(MountTable.Entry mount) {
        return LocalMounts.daemons()
                .map(process -> new Candidate(process, evidence(process, mount)))
                .filter(candidate -> candidate.evidence != Evidence.NONE)
                .max(Comparator.comparing(Candidate::evidence).thenComparing(Candidate::process, LocalMounts.BY_START))
                .map(Candidate::process)
                .orElse(null);
    }

    private static Evidence evidence(ProcessHandle process, MountTable.Entry mount) {
        Evidence evidence = ofLedger(process.pid(), MountTable.connection(mount.number()));
        if (evidence != null) {
            return evidence;
        }
        return LocalMounts.wasStartedFor(process, mount) ? Evidence.COMMAND_LINE : Evidence.NONE;
    }

    /** Null if it has no ledger that can be read and names a connection. */
    private static @Nullable Evidence ofLedger(long pid, long connection) {
        try (Arena arena = Arena.ofConfined();
                FileChannel file = FileChannel.open(ledger(pid))) {
            Ledger ledger = Ledger.of(new ReadOnly(file, arena));
            if (ledger.get(Ledger.Word.FUSE_CONNECTION) == 0) {
                return null;
            }
            if (ledger.get(Ledger.Word.FUSE_CONNECTION) != connection) {
                return Evidence.NONE;
            }
            if (ledger.stage() == Ledger.Stage.ENDING) {
                return Evidence.ENDING;
            }
            return ledger.get(Ledger.Word.PID) == pid ? Evidence.LEDGER : Evidence.SUCCESSOR;
        } catch (IOException | UncheckedIOException | FsException e) {
            // It runs in the foreground, is of another user, or has just ended.
            return null;
        }
    }

    /**
     * The path in {@code /proc} by which a daemon's ledger is opened.
     *
     * @throws NoSuchFileException if it has none
     */
    public static Path ledger(long pid) throws IOException {
        Path descriptors = ProcessFiles.path(pid, "fd");
        try (DirectoryStream<Path> open = Files.newDirectoryStream(descriptors)) {
            for (Path link : open) {
                if (isLedger(link)) {
                    return link;
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        throw new NoSuchFileException(descriptors.toString(), null, "no ledger");
    }

    private static boolean isLedger(Path link) {
        try {
            return Files.readSymbolicLink(link).toString().equals(LedgerFile.LINK);
        } catch (IOException e) {
            // It was closed this moment.
            return false;
        }
    }

    /** Unlike a {@link LedgerFile}, it keeps nothing of the other process once it is closed. */
    private record ReadOnly(FileChannel file, Arena arena) implements LedgerMemory {
        @Override
        public MemorySegment map(long offset, long bytes, long address) {
            try {
                return file.map(FileChannel.MapMode.READ_ONLY, offset, bytes, arena);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void discard(MemorySegment part) {
            throw new UnsupportedOperationException("the ledger of another process");
        }
    }
}
