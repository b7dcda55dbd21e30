package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Fails a test class that leaks a buffer: Netty's leak detector at its strictest, read from its log. */
public final class LeakWatch implements BeforeAllCallback, AfterAllCallback {
    private final ListAppender<ILoggingEvent> leaks = new ListAppender<>();

    @Override
    public void beforeAll(ExtensionContext context) {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        leaks.list.clear();
        leaks.start();
        logger().addAppender(leaks);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        detect();
        logger().detachAppender(leaks);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.SIMPLE);
        assertNoLeaks();
    }

    /** Loses buffers on purpose and says whether that was noticed. */
    public boolean findsALostBuffer() {
        detect();
        assertNoLeaks();
        for (int round = 0; round < 50 && leaks.list.isEmpty(); round++) {
            ByteBufAllocator.DEFAULT.directBuffer(16).writeInt(round);
            detect();
        }
        boolean found = !leaks.list.isEmpty();
        detect(); // What was lost last must be reported now, not after the last test.
        leaks.list.clear();
        return found;
    }

    private void assertNoLeaks() {
        assertThat(leaks.list).extracting(ILoggingEvent::getFormattedMessage).isEmpty();
    }

    private static void detect() {
        for (int i = 0; i < 3; i++) {
            System.gc();
            // The detector looks for leaks of the past whenever something is allocated.
            ByteBufAllocator.DEFAULT.buffer(10).release();
        }
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    }
}
