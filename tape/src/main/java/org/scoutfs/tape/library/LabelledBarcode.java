package org.scoutfs.tape.library;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.URLDecoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.device.Drive;

/** The barcode in a label of any store and any version. It only names the cartridge: its user checks the label. */
final class LabelledBarcode {
    /** The value is printable ASCII, in which blanks and percent signs are escaped. */
    private static final Pattern LINE =
            Pattern.compile("\0scoutfs-cartridge [ -~]*? barcode=((?:[!-$&-~]|%2[05]){1,64})[ \n]");

    private LabelledBarcode() {}

    /** Rewinds. Empty if the first block is no label. */
    static String read(Drive drive) throws IOException {
        drive.useVariableBlocks();
        byte[] block =
                new byte[Math.min(Label.MAX_BLOCK_BYTES, drive.blockLimits().maxBytes())];
        drive.rewind();
        int length = drive.read(MemorySegment.ofArray(block));
        Matcher line = LINE.matcher(new String(block, 0, Math.min(length, Label.MIN_BLOCK_BYTES), US_ASCII));
        return line.find() ? URLDecoder.decode(line.group(1).replace("+", "%2b"), US_ASCII) : "";
    }
}
