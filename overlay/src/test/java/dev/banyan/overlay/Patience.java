package dev.banyan.overlay;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * How long tests wait for what is to come. It only ends a wait in vain: a test that passes takes no longer for it, also where it has to share
 * its processors with others. Every test class waits so long when it says {@code await()}.
 */
public final class Patience implements BeforeAllCallback {
    /** The same for waits of another kind. */
    public static final Duration SOON = Duration.ofMinutes(3);

    /** The same for a command that starts several processes in turn. */
    public static final Duration RUN = Duration.ofMinutes(15);

    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.setDefaultTimeout(SOON);
    }
}
