package org.scoutfs.common.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import org.scoutfs.host.MountIdent;
import org.scoutfs.libc.ShownText;

/** What a line looks like; made by the thread that logs, which knows its mount. */
public final class LogLine extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());

    /** Time, line, and the stack of a failure below it. */
    @Override
    public String doLayout(ILoggingEvent event) {
        String line = time(event) + " " + line(event) + "\n";
        IThrowableProxy failure = event.getThrowableProxy();
        return failure == null ? line : line + ShownText.ofLines(ThrowableProxyUtil.asString(failure));
    }

    static String time(ILoggingEvent event) {
        return TIME.format(event.getInstant());
    }

    /** What a line begins with. */
    public static String prefix(String ident, Level level) {
        StringBuilder prefix = new StringBuilder("scoutfs");
        if (!ident.isEmpty()) {
            prefix.append(' ').append(ident);
        }
        if (level.isGreaterOrEqual(Level.ERROR)) {
            prefix.append(" error");
        } else if (level.isGreaterOrEqual(Level.WARN)) {
            prefix.append(" warning");
        }
        return prefix.append(": ").toString();
    }

    /** The whole line, without time, stack and newlines. */
    static String line(ILoggingEvent event) {
        return prefix(MountIdent.current(), event.getLevel()) + ShownText.of(event.getFormattedMessage());
    }
}
