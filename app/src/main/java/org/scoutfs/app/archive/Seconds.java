package org.scoutfs.app.archive;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.common.BadValue;
import org.scoutfs.common.PastedText;
import picocli.CommandLine.ITypeConverter;

/** Spans of time in options: {@code 90}, {@code 90s}, {@code 15m}, {@code 12h}, {@code 30d}. */
public final class Seconds implements ITypeConverter<Long> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})([smhd]?)", Pattern.CASE_INSENSITIVE);

    @Override
    public Long convert(String text) {
        Matcher m = FORM.matcher(PastedText.strip(text));
        if (!m.matches()) {
            throw new BadValue(
                    "invalid span of time: '" + text + "'",
                    "a whole number with s, m, h or d, such as 90s, 15m, 12h or 30d");
        }
        long unit = switch (m.group(2).toLowerCase(Locale.ROOT)) {
            case "m" -> 60;
            case "h" -> 3600;
            case "d" -> 86_400;
            default -> 1;
        };
        return Long.parseLong(m.group(1)) * unit;
    }
}
