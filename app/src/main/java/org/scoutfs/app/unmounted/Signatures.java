package org.scoutfs.app.unmounted;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Magic;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.NameText;

/**
 * What a device holds already, so that it is not destroyed by mistake. blkid(8) knows nearly everything; the signatures
 * here are those of the messages that the reference's command has for them, and of what is common where there is no
 * blkid.
 */
final class Signatures {
    /** @param text a character for each byte */
    private record Signature(String name, int offset, String text) {}

    private static final String DOS = "dos";
    private static final String GPT = "gpt";
    private static final String MD_MAGIC = "\u00fcN+\u00a9";

    /** The first of these that matches names the contents. */
    private static final List<Signature> KNOWN = List.of(
            new Signature(GPT, 512, "EFI PART"),
            new Signature("xfs", 0, "XFSB"),
            new Signature("ext4", 1024 + 56, "S\u00ef"),
            new Signature("btrfs", 0x10040, "_BHRfS_M"),
            new Signature("swap", 4086, "SWAPSPACE2"),
            new Signature("LVM2_member", 512, "LABELONE"),
            new Signature("crypto_LUKS", 0, "LUKS\u00ba\u00be"),
            new Signature("ntfs", 3, "NTFS    "),
            new Signature("vfat", 82, "FAT32"),
            new Signature("gfs2", 0x10000, "\u0001\u0016\u0019p"),
            new Signature("iso9660", 0x8001, "CD001"),
            new Signature("squashfs", 0, "hsqs"),
            new Signature("exfat", 3, "EXFAT   "),
            new Signature("f2fs", 1024, "\u0010 \u00f5\u00f2"),
            new Signature("nilfs2", 1024 + 6, "44"),
            new Signature("ocfs2", 1024, "OCFSV2"),
            new Signature("ocfs2", 2048, "OCFSV2"),
            new Signature("ocfs2", 4096, "OCFSV2"),
            new Signature("ocfs2", 8192, "OCFSV2"),
            new Signature("linux_raid_member", 0, MD_MAGIC),
            new Signature("linux_raid_member", 4096, MD_MAGIC),
            new Signature("ceph_bluestore", 0, "bluestore block device"),
            new Signature("bcache", 4096 + 24, "\u00c6\u0085s\u00f6N\u001aE\u00ca"),
            new Signature("jfs", 0x8000, "JFS1"),
            new Signature("reiserfs", 0x10034, "ReIsEr"),
            new Signature(DOS, 510, "U\u00aa"));

    private static final int START_BYTES = 128 << 10;

    private Signatures() {}

    /**
     * Looks for contents of any kind.
     *
     * @param device a file or a block device, named by its path
     * @param err is told if the answer is not certain
     * @throws FsException EINVAL for a scoutfs volume, EPERM for anything else that is known; the message names it
     */
    static void checkEmpty(BlockDevice device, PrintWriter err) throws FsException, IOException {
        byte[] start = start(device);
        if (start.length > VolumeLayout.SUPER_OFFSET
                && BlockHeader.magic(MemorySegment.ofArray(start), VolumeLayout.SUPER_OFFSET) == Magic.SUPER) {
            throw new FsException(
                    Errno.EINVAL,
                    device.name() + ": appears to contain an existing ScoutFS superblock; use --force to overwrite it");
        }
        checkNotForeign(device, err);
    }

    /** @throws FsException EINVAL for an {@link UnfinishedDataDevice} */
    static void checkNoRestore(BlockDevice device) throws FsException, IOException {
        if (device.sizeBytes() >= VolumeLayout.SUPER_OFFSET + VolumeLayout.SMALL_BLOCK_SIZE
                && BlockHeader.magic(UnmountedDevices.superBytes(device), 0) == Magic.UNFINISHED) {
            throw new FsException(
                    Errno.EINVAL,
                    device.name() + ": belongs to a volume whose restore has not finished",
                    new Advice("first make sure that 'scoutfs archive restore' no longer runs on another host; with"
                            + " --force, that command goes on where it has stopped, and other commands overwrite"
                            + " the volume"));
        }
    }

    /** As {@link #checkEmpty}, for a device that may have been part of a volume. */
    static void checkNotForeign(BlockDevice device, PrintWriter err) throws FsException, IOException {
        checkNoRestore(device);
        String start = new String(start(device), StandardCharsets.ISO_8859_1);
        String found = known(start);
        if (found.isEmpty()) {
            found = Blkid.contents(NameText.path(device.name()));
        }
        if (found == null) {
            if (start.chars().anyMatch(c -> c != 0)) {
                err.println(device.name() + ": is not empty, and without the program blkid (util-linux) only common"
                        + " file systems are recognized");
            }
        } else if (!found.isEmpty()) {
            throw new FsException(
                    Errno.EPERM,
                    device.name() + ": appears to contain " + found + "; use --force to overwrite it",
                    new Advice("another host may be using it; 'wipefs " + device.name()
                            + "' lists what is there and changes nothing"));
        }
    }

    private static byte[] start(BlockDevice device) throws IOException {
        long length = Math.min(START_BYTES, device.sizeBytes() / BlockDevice.ALIGNMENT * BlockDevice.ALIGNMENT);
        byte[] start = new byte[(int) length];
        device.read(0, MemorySegment.ofArray(start));
        return start;
    }

    /** Empty if none of the signatures is there. */
    private static String known(String start) {
        for (Signature signature : KNOWN) {
            String name = signature.name();
            if (start.startsWith(signature.text(), signature.offset()) && (!name.equals(DOS) || hasPartition(start))) {
                return name.equals(DOS) || name.equals(GPT) ? Blkid.table(name) : Blkid.superBlock(name);
            }
        }
        return "";
    }

    /** A boot signature alone is no table: at least one of four entries, of 16 bytes each, must have a type. */
    private static boolean hasPartition(String start) {
        return IntStream.range(0, 4).anyMatch(entry -> start.charAt(446 + 16 * entry + 4) != 0);
    }

    /**
     * The program blkid of util-linux, which knows file systems, members of arrays, partition tables and the data of
     * storage daemons.
     */
    static final class Blkid {
        private static final List<Path> PLACES =
                List.of(Path.of("/usr/sbin/blkid"), Path.of("/sbin/blkid"), Path.of("/usr/bin/blkid"));

        private static final int FOUND = 0;
        private static final int NOT_FOUND = 2;
        private static final int AMBIVALENT = 8;

        private Blkid() {}

        /**
         * What is on a device itself, not what blkid remembers of it.
         *
         * @return such as {@code an existing ocfs2 superblock}; empty if there is nothing but perhaps a volume, null if
         *     there is no such program here, or only that of a small system, which knows neither the question nor much
         *     of the answer
         */
        static @Nullable String contents(Path device) {
            String program = PLACES.stream()
                    .filter(Files::isExecutable)
                    .findFirst()
                    .map(Path::toString)
                    .orElse("blkid");
            return contents(program, device);
        }

        static @Nullable String contents(String program, Path device) {
            List<String> command = List.of(program, "-p", "-o", "export", NameText.of(device.toAbsolutePath()));
            try {
                Process process = new ProcessBuilder(ProcessText.command(command))
                        .redirectInput(new File("/dev/null"))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                List<String> lines =
                        process.inputReader(StandardCharsets.ISO_8859_1).lines().toList();
                return switch (process.waitFor()) {
                    case NOT_FOUND -> "";
                    case AMBIVALENT -> "the superblocks of several file systems";
                    case FOUND -> contents(lines);
                    default -> null;
                };
            } catch (IOException | UncheckedIOException e) {
                return null;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return null;
            }
        }

        /** @param lines such as {@code TYPE=ocfs2}; of a partition also what the table around it says */
        private static @Nullable String contents(List<String> lines) {
            // Other programs of this name begin each line with the device.
            if (lines.stream().noneMatch(line -> line.startsWith("DEVNAME="))) {
                return null;
            }
            String type = value(lines, "TYPE=");
            String table = value(lines, "PTTYPE=");
            if (type.isEmpty()) {
                return table.isEmpty() ? "" : table(table);
            }
            return type.startsWith("scoutfs") ? "" : superBlock(type);
        }

        static String table(String kind) {
            return "a partition table (" + kind + ")";
        }

        static String superBlock(String kind) {
            return "an existing " + kind + " superblock";
        }

        private static String value(List<String> lines, String start) {
            return lines.stream()
                    .filter(line -> line.startsWith(start))
                    .findFirst()
                    .map(line -> line.substring(start.length()))
                    .orElse("");
        }
    }
}
