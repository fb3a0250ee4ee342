package org.scoutfs.app;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.scoutfs.block.SecretCopies;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.host.Host;

/** Searches files for a volume's secret. */
public final class SecretSearch {
    /** More than all blocks of a new volume. */
    private static final int MAX_BYTES = 80 << 20;

    private SecretSearch() {}

    public static VolumeSecret secretOf(Path meta) throws IOException, FsException {
        try (Host host = Host.system();
                BlockDevice device = FileDevice.open(meta, Access.READ_ONLY, Sharing.SHARED)) {
            return SecretCopies.read(device, Roster.read(device, "meta", host).fsid())
                    .require();
        }
    }

    /** Whether the start of a file has the first bytes of the secret: raw, hexadecimal, decimal or in Base64. */
    public static boolean isIn(VolumeSecret secret, Path file) throws IOException {
        String contents;
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = file.toString().endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
            contents = new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
        }
        byte[] start = Arrays.copyOf(secret.bytes(), 9);
        return Stream.of(
                        new String(start, StandardCharsets.ISO_8859_1),
                        HexFormat.of().formatHex(start),
                        HexFormat.of().withUpperCase().formatHex(start),
                        Arrays.toString(start).replace("]", ""),
                        Base64.getEncoder().encodeToString(start))
                .anyMatch(contents::contains);
    }
}
