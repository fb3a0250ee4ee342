package org.scoutfs.tape.sim;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a simulated cartridge in a folder. Each tape file is a file that tar can read, numbered from {@code 00000}. The
 * file {@code blocks} holds the length of each block in four bytes, with 0 for a filemark. An empty file
 * {@code protected} stands for the write-protect tab.
 */
final class CartridgeFolder {
    private final Path folder;

    CartridgeFolder(Path folder) {
        this.folder = folder;
    }

    boolean isProtected() {
        return Files.exists(folder.resolve("protected"));
    }

    IntBuffer lengths() throws IOException {
        Path blocks = folder.resolve("blocks");
        return ByteBuffer.wrap(Files.exists(blocks) ? Files.readAllBytes(blocks) : new byte[0])
                .asIntBuffer();
    }

    /**
     * Appends a block; an empty block is a filemark. The list of blocks is written last, so a kill leaves no entry
     * without its bytes.
     */
    void append(int file, long offset, MemorySegment block) {
        try (FileChannel out = FileChannel.open(pathOf(file), CREATE, WRITE)) {
            out.truncate(offset).position(offset);
            for (ByteBuffer bytes = block.asByteBuffer(); bytes.hasRemaining(); ) {
                out.write(bytes);
            }
            Files.write(
                    folder.resolve("blocks"),
                    ByteBuffer.allocate(4).putInt((int) block.byteSize()).array(),
                    CREATE,
                    APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Removes all blocks from a position onwards. The position must be in the tape file {@code file}. */
    void cutAt(int position, int file) {
        try (FileChannel blocks = FileChannel.open(folder.resolve("blocks"), CREATE, WRITE)) {
            blocks.truncate(4L * position);
            for (int next = file + 1; Files.exists(pathOf(next)); next++) {
                Files.delete(pathOf(next));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads bytes of a tape file. Returns false if its file is missing or too short, which stands for a damaged spot on
     * the tape.
     */
    boolean read(int file, long offset, MemorySegment into) {
        try (FileChannel in = FileChannel.open(pathOf(file))) {
            ByteBuffer bytes = into.asByteBuffer();
            while (bytes.hasRemaining()) {
                if (in.read(bytes, offset + bytes.position()) < 0) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private Path pathOf(int file) {
        return folder.resolve("%05d".formatted(file));
    }
}
