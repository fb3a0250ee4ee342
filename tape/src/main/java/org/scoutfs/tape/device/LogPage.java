package org.scoutfs.tape.device;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads log pages whose parameters are numbers.
 *
 * <pre>
 * page       0 code   2 length (2)   4 parameters
 * parameter  0 code (2)   3 length   4 value
 * </pre>
 */
final class LogPage {
    static final int TAPE_ALERT = 0x2e;
    static final int TAPE_CAPACITY = 0x31;

    private static final int CUMULATIVE_VALUES = 0x40;
    private static final int MAX_BYTES = 2048;

    private LogPage() {}

    /**
     * Reads a log page, and returns its values sorted by parameter code. Returns nothing if the device does not have
     * this page.
     */
    static Optional<Map<Integer, Long>> read(Unit unit, int code) throws IOException {
        Optional<Answer> answer = unit.queryIfSupported(
                Command.LOG_SENSE.cdb().with(2, 1, CUMULATIVE_VALUES | code).with(7, 2, MAX_BYTES), MAX_BYTES);
        if (answer.isEmpty()) {
            return Optional.empty();
        }
        Answer all = answer.get();
        if ((all.u8(0) & 0x3f) != code) {
            throw all.malformed("page 0x%02x instead of 0x%02x".formatted(all.u8(0) & 0x3f, code));
        }
        Answer page = all.part(4, all.u16(2));
        Map<Integer, Long> values = new TreeMap<>();
        for (int at = 0; at < page.length(); at += 4 + page.u8(at + 3)) {
            values.put(page.u16(at), page.number(at + 4, page.u8(at + 3)));
        }
        return Optional.of(values);
    }
}
