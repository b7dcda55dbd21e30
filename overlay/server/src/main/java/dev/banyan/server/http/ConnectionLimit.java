package dev.banyan.server.http;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the open connections of a server. At the limit it stops accepting and closes the connection that has waited longest for a
 * request, so that idle connections cannot lock clients out. Used on the event loop only.
 */
final class ConnectionLimit {
    /** The time a client has to send its request before its connection can be evicted. */
    private static final Duration EVICTION_GRACE = Duration.ofMillis(500);

    private final int connectionsMax;
    private final EventLoop loop;
    private final List<Channel> serverChannels = new ArrayList<>();
    /** For each connection that is waiting for a complete request, when the wait began; oldest first. */
    private final Map<Channel, Long> idleSinceNanos = new LinkedHashMap<>();

    private int openCount;
    private volatile boolean isFull;
    private boolean isCheckScheduled;

    ConnectionLimit(int connectionsMax, EventLoop loop) {
        this.connectionsMax = connectionsMax;
        this.loop = loop;
    }

    /** May be called from any thread. */
    boolean isFull() {
        return isFull;
    }

    void addServerChannel(Channel serverChannel) {
        serverChannels.add(serverChannel);
    }

    void onOpened(Channel connection) {
        openCount++;
        markIdle(connection);
        enforceLimit();
    }

    void markIdle(Channel connection) {
        idleSinceNanos.put(connection, System.nanoTime());
    }

    void markBusy(Channel connection) {
        idleSinceNanos.remove(connection);
    }

    void onClosed(Channel connection) {
        openCount--;
        idleSinceNanos.remove(connection);
        enforceLimit();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // onClosed reports every close, and checkAgain cannot fail
    private void enforceLimit() {
        boolean hasRoom = openCount < connectionsMax;
        isFull = !hasRoom;
        serverChannels.forEach(serverChannel -> serverChannel.config().setAutoRead(hasRoom));
        if (hasRoom) {
            return;
        }
        idleSinceNanos.entrySet().stream()
                .findFirst()
                .filter(oldest -> System.nanoTime() - oldest.getValue() >= EVICTION_GRACE.toNanos())
                .ifPresent(oldest -> oldest.getKey().close());
        if (!isCheckScheduled && !loop.isShuttingDown()) {
            isCheckScheduled = true;
            loop.schedule(this::checkAgain, EVICTION_GRACE.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void checkAgain() {
        isCheckScheduled = false;
        enforceLimit();
    }
}
