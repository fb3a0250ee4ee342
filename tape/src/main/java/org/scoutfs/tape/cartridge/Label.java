package org.scoutfs.tape.cartridge;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;
import org.scoutfs.host.WallTime;

/**
 * The label of a cartridge. It is tape file 0: a single block in tar format that holds one text.
 *
 * @param store the id of the store that owns the cartridge
 * @param labelling a random number that is new each time the cartridge is labelled
 * @param blockBytes the size of every block on the cartridge
 */
public record Label(String store, String barcode, long labelling, int blockBytes, WallTime labelled) {
    public static final int DEFAULT_BLOCK_BYTES = 256 << 10;
    public static final int MIN_BLOCK_BYTES = 4 << 10;
    public static final int MAX_BLOCK_BYTES = 1 << 20;

    static final int VERSION = 1;

    private static final String NAME = "scoutfs/LABEL";
    private static final String WORD = "scoutfs-cartridge";
    private static final Pattern PRINTABLE = Pattern.compile("[!-~][ -~]{0,63}");
    private static final String INSTRUCTIONS = """

        This cartridge belongs to a ScoutFS archive. Each tape file behind this label
        is a pax archive. You need mt, bash, awk, and GNU tar and coreutils. Work as
        root, in an empty directory of mode 700, with TAPE set to a device such as
        /dev/nst0. The cartridges can come in any order.

        Go to the first archive:
          export LC_ALL=C; umask 077; mt setblk 0; mt rewind; mt fsf 1
        Extract it, and repeat this for each further one:
          tar -x -i -b RECORDS --backup=numbered --warning=no-timestamp --transform='s,^files/\\(.*\\),unplaced/\\1/.scoutfs-file,' -f "$TAPE"
        After an error, "mt asf N" goes to tape file N. The last one may be torn.

        After the last cartridge, run the script from the first archive. It gives each
        name the last version that was written under it, joins large files, and names
            each file that is wrong:
          find scoutfs -name finish.sh -exec grep -q unplaced {} \\; -exec bash {} + -quit
        Other versions stay beside the file, as NAME.~1~ and so on. A file whose name
            a directory has had too is NAME.~file~. Renames and removals do not show.

        files/    users' files, under their paths
        inodes/   those whose paths tar cannot create; the index has the path
        pieces/   INODE.VERSION/NAME/NUMBER for each piece of a large file
        catalog/  names and attributes of the whole volume, for ScoutFS to restore
        scoutfs/  header, index and sums of each archive
        """;

    public Label {
        if (!PRINTABLE.matcher(store).matches() || !PRINTABLE.matcher(barcode).matches()) {
            throw new IllegalArgumentException("store and barcode must be 1 to 64 printable ASCII characters, not \""
                    + Line.ofText(store) + "\" and \"" + Line.ofText(barcode) + "\"");
        }
        if (blockBytes < MIN_BLOCK_BYTES || blockBytes > MAX_BLOCK_BYTES || blockBytes % Tar.RECORD != 0) {
            throw new IllegalArgumentException(
                    "blocks of " + blockBytes + " bytes are not allowed; use a multiple of 512 from 4 KiB to 1 MiB");
        }
    }

    /**
     * Creates a label with a new random {@code labelling}, the number that distinguishes it from earlier labels of the
     * cartridge.
     */
    public static Label create(Host host, String store, String barcode, int blockBytes) {
        return new Label(
                store,
                barcode,
                host.random().nextNonZeroLong(),
                blockBytes,
                host.clock().wallTime());
    }

    /** Returns the location of the label. It stands in for the last confirmed tar file while there is none. */
    public TarLocation location() {
        return new TarLocation(labelling, 0, labelling, TarLocation.UNKNOWN, 1);
    }

    byte[] block() {
        String text = WORD + " version=" + VERSION + " store=" + Line.ofText(store) + " barcode=" + Line.ofText(barcode)
                + " labelling=" + Line.ofId(labelling) + " block_bytes=" + blockBytes + " labelled="
                + Line.ofTime(labelled) + "\n"
                + INSTRUCTIONS.replace("RECORDS", Integer.toString(blockBytes / Tar.RECORD));
        byte[] member = Tar.textMember(NAME, text, labelled);
        assert member.length + Tar.END_BYTES <= MIN_BLOCK_BYTES : "a label of " + member.length + " bytes";
        return Arrays.copyOf(member, blockBytes);
    }

    /**
     * Returns the barcode in a label of any format version, or an empty string if the block is not a label. This only
     * identifies the cartridge; the caller must still check the label.
     */
    public static String barcodeIn(MemorySegment block) {
        Line line = firstLine(block);
        try {
            String barcode = line.is(WORD) ? line.text("barcode") : "";
            return PRINTABLE.matcher(barcode).matches() ? barcode : "";
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static Line firstLine(MemorySegment block) {
        String text = Tar.firstText(block, NAME);
        return new Line(text == null ? "" : text.lines().findFirst().orElse(""));
    }

    /** Parses a label. Returns null if the block is not a label. */
    static @Nullable Label parse(MemorySegment block) throws RefusedException {
        Line line = firstLine(block);
        if (!line.is(WORD)) {
            return null;
        }
        try {
            if (line.number("version") != VERSION) {
                throw new RefusedException(
                        RefusedException.Reason.UNKNOWN_VERSION,
                        "the cartridge has format version " + line.number("version")
                                + ", and this version of ScoutFS reads only " + VERSION + "; upgrade ScoutFS");
            }
            return new Label(
                    line.text("store"),
                    line.text("barcode"),
                    line.id("labelling"),
                    line.smallNumber("block_bytes"),
                    line.time("labelled"));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
