package org.scoutfs.app.unmounted;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.UUID;
import org.scoutfs.common.command.ShownWriter;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.NameText;

/**
 * What a command has made of a volume: a heading and a line for each fact (spec/interfaces/volume-commands.md#mkfs and
 * spec/interfaces/volume-commands.md#when-a-volume-counts-as-in-use).
 */
final class VolumeSummary {
    private final PrintWriter out;
    private final int width;

    VolumeSummary(PrintWriter out, String heading) {
        this(out, heading, 24);
    }

    /** @param width columns of the names, with what follows them */
    VolumeSummary(PrintWriter out, String heading, int width) {
        this.out = ShownWriter.exact(out);
        this.width = width;
        out.println(heading);
    }

    VolumeSummary line(String name, Object value) {
        out.println("  " + name + " ".repeat(Math.max(0, width - name.length())) + value);
        return this;
    }

    VolumeSummary devices(Path meta, Path data) {
        return metaDevice(meta).line("data device path:", NameText.of(data));
    }

    VolumeSummary metaDevice(Path meta) {
        return line("meta device path:", NameText.of(meta));
    }

    VolumeSummary ids(long fsid, UUID uuid) {
        return line("fsid:", Long.toHexString(fsid)).line("uuid:", uuid);
    }

    VolumeSummary sizes(long metaBlocks, long dataBlocks) {
        return line("64KB metadata blocks:", blocks(metaBlocks, VolumeLayout.LARGE_BLOCK_SIZE))
                .line("4KB data blocks:", blocks(dataBlocks, VolumeLayout.SMALL_BLOCK_SIZE));
    }

    /** The configuration's version and its slots, one a line. */
    VolumeSummary quorum(QuorumConfig config) {
        line("quorum config version:", Long.toUnsignedString(config.version()));
        String name = "quorum slots:";
        for (int nr = 0; nr < QuorumConfig.SLOTS; nr++) {
            InetAddr addr = config.slot(nr);
            if (addr.isPresent()) {
                line(name, nr + ": " + addr.dotted() + ":" + addr.port());
                name = "";
            }
        }
        return this;
    }

    /** Number and size, {@code 1048576 (64.00 GB)}. */
    static String blocks(long count, long unit) {
        String size = ByteSizes.human(count * unit).replaceFirst("(?=[KMGTPE]?B$)", " ");
        return Long.toUnsignedString(count) + " (" + size + ")";
    }
}
