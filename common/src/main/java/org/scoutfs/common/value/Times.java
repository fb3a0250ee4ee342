package org.scoutfs.common.value;

import org.scoutfs.format.Timespec;
import picocli.CommandLine.ITypeConverter;

/**
 * Points in time as the reference's commands take them: {@code SECONDS.NANOSECONDS}, each an integer
 * (spec/interfaces/commands.md).
 */
public final class Times {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final String EXPECTED =
            "SECONDS.NANOSECONDS such as 1700000000.500000000, the nanoseconds a number below 1000000000";

    private Times() {}

    /** Decimal numbers; {@code 5.25} is 25 ns after second 5. */
    public static final class TimeConverter implements ITypeConverter<Timespec> {
        @Override
        public Timespec convert(String text) {
            String time = PastedText.strip(text);
            int dot = time.indexOf('.');
            if (dot < 0) {
                throw invalid(text);
            }
            long seconds;
            long nanos;
            try {
                seconds = Long.parseLong(time, 0, dot, 10);
                nanos = Long.parseUnsignedLong(time.substring(dot + 1));
            } catch (NumberFormatException _) {
                throw invalid(text);
            }
            if (Long.compareUnsigned(nanos, NANOS_PER_SECOND) >= 0) {
                throw new BadValue("invalid timespec nsec value: '" + text + "'", EXPECTED);
            }
            return new Timespec(seconds, (int) nanos);
        }
    }

    private static BadValue invalid(String text) {
        return new BadValue("invalid timespec string: '" + text + "'", EXPECTED);
    }
}
