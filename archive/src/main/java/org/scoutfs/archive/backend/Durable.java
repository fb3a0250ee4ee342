package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.NameText;

/** Writes small files and folders so that they survive a power loss once the call has returned. */
public final class Durable {
    private Durable() {}

    /** Replaces a file as a whole: a reader sees the old or the new text. */
    public static void replace(Path file, Path temporary, String text) throws IOException {
        try (FileChannel channel = PrivateFiles.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(NameText.encode(text));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncFolder(file.getParent());
    }

    /** Creates a folder and its missing parents durably, up to {@code top}, which must exist. */
    static void makeFolder(@Nullable Path folder, Path top) throws IOException {
        if (folder == null || folder.equals(top) || Files.isDirectory(folder)) {
            return;
        }
        makeFolder(folder.getParent(), top);
        PrivateFiles.createDirectories(folder);
        syncFolder(folder.getParent());
    }

    static void syncFolder(@Nullable Path folder) throws IOException {
        if (folder != null) {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
