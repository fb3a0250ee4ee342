package org.scoutfs.common.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.scoutfs.libc.NameText;
import org.slf4j.LoggerFactory;

/**
 * Where log lines go. Found by Logback as a service: reading the same from XML takes a tenth of a second at each start.
 * {@code -Dscoutfs.log.level=DEBUG} shows more; with {@code -Dlogback.configurationFile=FILE} that file counts instead.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {
    /** For commands that mount a volume by the way: of its life only problems are told. */
    public static void onlyProblems() {
        if (LoggerFactory.getLogger("org.scoutfs") instanceof Logger engine) {
            engine.setLevel(Level.WARN);
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(System.getProperty("scoutfs.log.level"), Level.INFO));
        // The debug lines of the HTTP client have credentials and the contents of files.
        context.getLogger("org.apache.hc").setLevel(Level.ERROR);
        add(root, "stderr", standardError(context));
        add(root, "kernel", new KernelLog());
        add(root, RecentLines.NAME, new RecentLines());
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Standard output belongs to the results of commands. */
    private static Appender<ILoggingEvent> standardError(LoggerContext context) {
        LogLine line = new LogLine();
        line.setContext(context);
        line.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>() {
            @Override
            public byte[] encode(ILoggingEvent event) {
                return NameText.encode(getLayout().doLayout(event));
            }
        };
        encoder.setContext(context);
        encoder.setLayout(line);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        return appender;
    }

    private static void add(Logger root, String name, Appender<ILoggingEvent> appender) {
        appender.setName(name);
        appender.setContext(root.getLoggerContext());
        appender.start();
        root.addAppender(appender);
    }
}
