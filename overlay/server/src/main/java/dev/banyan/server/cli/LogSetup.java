package dev.banyan.server.cli;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.banyan.server.cli.text.Format;
import java.io.File;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Configures Logback to write to stderr, because results go to stdout. This is done in code, because an XML file with a pattern layout
 * would load 500 more classes at every start. A file that
 * {@code logback.configurationFile} names, or {@code logback.xml} on the class path, replaces this configuration.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    private static final Pattern URL_WITH_SCHEME = Pattern.compile("(file|jar|https?):.+");

    /** Called by Logback. */
    public LogSetup() {}

    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        // The debug output of Apache HttpClient has URLs and headers, with their credentials.
        for (String prefix : List.of("", "banyan.shaded.")) {
            // Shading would rewrite the package name if it were a single string literal.
            loggers.getLogger(prefix + String.join(".", "org", "apache", "hc")).setLevel(Level.OFF);
        }
        if (hasConfigFile()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(loggers);
        encoder.setLayout(new LineLayout());
        encoder.start();
        ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
        stderr.setContext(loggers);
        stderr.setName("stderr");
        stderr.setTarget("System.err");
        stderr.setEncoder(encoder);
        stderr.start();

        // Netty warns on a machine without a hardware address, and then uses random bytes, which serve as well.
        loggers.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(stderr);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Whether Logback will find a configuration file. Without a file, Logback would write all levels to stdout. */
    private static boolean hasConfigFile() {
        String named = System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY);
        if (named != null && (URL_WITH_SCHEME.matcher(named).matches() || new File(named).isFile())) {
            return true;
        }
        ClassLoader loader = LogSetup.class.getClassLoader();
        return Stream.of(named, ClassicConstants.TEST_AUTOCONFIG_FILE, ClassicConstants.AUTOCONFIG_FILE)
                .anyMatch(name -> name != null && loader.getResource(name) != null);
    }

    /** The time, the level, the logger without its package, the message, and any stack trace. */
    static final class LineLayout extends LayoutBase<ILoggingEvent> {
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());
        private static final int LEVEL_COLUMNS = 6;

        @Override
        public String doLayout(ILoggingEvent event) {
            String level = event.getLevel().toString();
            String logger = event.getLoggerName();
            return TIME.format(event.getInstant()) + " " + level + " ".repeat(LEVEL_COLUMNS - level.length())
                    + logger.substring(logger.lastIndexOf('.') + 1) + " - "
                    + printable(event.getFormattedMessage() + "\n", "  ")
                    + printable(ThrowableProxyUtil.asString(event.getThrowableProxy()), "");
        }

        /** Indents further lines, so that a message that quotes another member cannot pass for two entries. */
        private static String printable(String text, String indent) {
            return text.lines()
                    .map(line -> Format.printable(line) + System.lineSeparator())
                    .collect(Collectors.joining(indent));
        }
    }
}
