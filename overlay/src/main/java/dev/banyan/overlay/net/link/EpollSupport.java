package dev.banyan.overlay.net.link;

import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.Optional;

/** Detects Netty's epoll transport. Its classes are an optional dependency, so use them only if it is available. */
final class EpollSupport {
    /** The reason why the transport cannot be loaded; empty if it is available. */
    static final Optional<String> UNAVAILABILITY_CAUSE = load();

    private EpollSupport() {}

    private static Optional<String> load() {
        try {
            return Optional.ofNullable(Epoll.unavailabilityCause()).map(Throwable::toString);
        } catch (LinkageError e) {
            return Optional.of(e.toString());
        }
    }

    static boolean isEpoll(Channel channel) {
        return UNAVAILABILITY_CAUSE.isEmpty() && channel instanceof EpollSocketChannel;
    }
}
