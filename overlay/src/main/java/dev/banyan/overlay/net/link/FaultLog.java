package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.frame.Texts;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why links fail. Repeated messages are rate-limited per peer and reason, so that a hostile or broken peer cannot
 * fill the disk. A transient fault, which overload or a restart can cause, is logged as a warning only if it keeps
 * recurring. The lock in this class does not slow the data path, because each fault ends its connection.
 */
final class FaultLog {
    private static final Logger LOG = LoggerFactory.getLogger(LinkService.class);
    private static final int MAX_ENTRIES = 256;

    /** A transient fault causes a warning when it has recurred for this long. */
    private static final Duration PERSISTENT_AFTER = Duration.ofMinutes(3);

    /** If a fault has not recurred for this long, its next occurrence counts as the first. */
    private static final Duration RESET_AFTER = Duration.ofMinutes(2);

    private record Key(String peer, LinkReason reason) {}

    private static final class Entry {
        private final WarningBackoff infoMessages = new WarningBackoff();
        private final WarningBackoff warnings = new WarningBackoff();
        private long sinceNanos;
        private long lastNanos;
        private long suppressedCount;

        Entry(long nowNanos) {
            sinceNanos = nowNanos;
            lastNanos = nowNanos;
        }

        /** Records an occurrence, and returns for how long the fault has been recurring. */
        Duration recordOccurrence(long nowNanos) {
            if (nowNanos - lastNanos >= RESET_AFTER.toNanos()) {
                sinceNanos = nowNanos;
            }
            lastNanos = nowNanos;
            return Duration.ofNanos(nowNanos - sinceNanos);
        }
    }

    /** In access order, so that a recurring fault is evicted last. */
    private final Map<Key, Entry> entries = BoundedMap.leastRecentlyUsed(MAX_ENTRIES);

    private record Line(boolean isWarning, String suffix) {}

    /** Safe for use by any thread. */
    void log(long nowNanos, String remote, LinkReason reason, String cause) {
        // The peer's name and the cause may both contain text that the peer has sent.
        String peer = Texts.printable(remote);
        String detail = Texts.printable(cause);
        takeDueLine(nowNanos, new Key(peer, reason)).ifPresent(line -> {
            if (line.isWarning()) {
                LOG.warn("link with {}: {}: {}{}", peer, reason, detail, line.suffix());
            } else {
                LOG.info("link with {}: {}: {}{}", peer, reason, detail, line.suffix());
            }
        });
    }

    private synchronized Optional<Line> takeDueLine(long nowNanos, Key key) {
        Entry entry = entries.computeIfAbsent(key, _ -> new Entry(nowNanos));
        Duration recurring = entry.recordOccurrence(nowNanos);
        Optional<String> advice = adviceIfTransient(key.reason());
        boolean isWarning = advice.isEmpty() || recurring.compareTo(PERSISTENT_AFTER) >= 0;
        if (!(isWarning ? entry.warnings : entry.infoMessages).shouldLog(nowNanos)) {
            entry.suppressedCount++;
            return Optional.empty();
        }
        String suffix = isWarning && advice.isPresent()
                ? "; this has recurred for " + Durations.formatRounded(recurring) + ": " + advice.get()
                : "";
        if (entry.suppressedCount > 0) {
            suffix += " (" + entry.suppressedCount + " similar messages suppressed)";
        }
        entry.suppressedCount = 0;
        return Optional.of(new Line(isWarning, suffix));
    }

    /** Returns the advice for a transient fault that persists; empty for a fault that a retry does not repair. */
    private static Optional<String> adviceIfTransient(LinkReason reason) {
        return switch (reason) {
            case SILENT, HANDSHAKE_TIMEOUT, TRUNCATED_FRAME ->
                Optional.of("check the load of both hosts and the network between them");
            case TOO_MANY_HANDSHAKES -> Optional.of("check this host's load, and what connects from that address");
            case WRONG_NODE -> Optional.of("check banyan.link.advertised-host and advertised-port on both nodes");
            case OTHER_GROUP -> Optional.of("check that both nodes are in the group");
            default -> Optional.empty();
        };
    }
}
