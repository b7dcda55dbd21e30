package dev.banyan.overlay.base.text;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Collects what the test's own thread logs to one logger, at INFO and above. */
public final class CapturedLog implements BeforeEachCallback, AfterEachCallback {
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent line) {
            // An event looks up its thread's name on first use.
            line.prepareForDeferredProcessing();
            super.append(line);
        }
    };
    private final Logger logger;

    public CapturedLog(Class<?> source) {
        this.logger = (Logger) LoggerFactory.getLogger(source);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        lines.start();
        logger.addAppender(lines);
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        logger.setLevel(null);
        logger.setAdditive(true);
        logger.detachAppender(lines);
    }

    public List<String> warnings() {
        return at(Level.WARN);
    }

    public List<String> infos() {
        return at(Level.INFO);
    }

    /** Returns the lines of every thread, as {@code [LEVEL] message}. */
    public List<String> ofAllThreads() {
        synchronized (lines) {
            return lines.list.stream().map(Object::toString).toList();
        }
    }

    private List<String> at(Level level) {
        String thread = Thread.currentThread().getName();
        synchronized (lines) {
            return lines.list.stream()
                    .filter(line -> line.getLevel().equals(level)
                            && line.getThreadName().equals(thread))
                    .map(ILoggingEvent::getFormattedMessage)
                    .toList();
        }
    }
}
