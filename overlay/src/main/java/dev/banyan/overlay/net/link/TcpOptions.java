package dev.banyan.overlay.net.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and sets Linux's TCP socket options. The setters do nothing without epoll, on a closed socket, or if the kernel refuses. */
final class TcpOptions {
    private static final Logger LOG = LoggerFactory.getLogger(TcpOptions.class);
    private static final int SOL_SOCKET = 1;
    private static final int SOL_TCP = 6;
    private static final int CONGESTION_NAME_BYTES = 16;
    private static final RawUnixChannelOption INFO = new RawUnixChannelOption("TCP_INFO", SOL_TCP, 11, TcpInfo.BYTES);
    private static final RawUnixChannelOption CONGESTION =
            new RawUnixChannelOption("TCP_CONGESTION", SOL_TCP, 13, CONGESTION_NAME_BYTES);
    private static final IntegerUnixChannelOption PACING =
            new IntegerUnixChannelOption("SO_MAX_PACING_RATE", SOL_SOCKET, 47);

    private TcpOptions() {}

    /** Returns the kernel's {@code TCP_INFO} for the connection, or null if that cannot be read. */
    static @Nullable TcpInfo info(Channel channel) {
        try {
            return isOpenEpoll(channel) ? new TcpInfo(channel.config().getOption(INFO), ProxyTunnel.of(channel)) : null;
        } catch (ChannelException e) {
            LOG.debug("cannot read TCP_INFO of {}: {}", channel, e.getMessage());
            return null;
        }
    }

    /**
     * Whether the peer is known to be on this host or its LAN. False for a link through a proxy, because the kernel
     * measures only the round trip to the proxy.
     */
    static boolean isOnLan(Channel channel) {
        TcpInfo info = info(channel);
        return info != null && info.isLocal() && ProxyTunnel.of(channel) == null;
    }

    /** Selects a congestion control algorithm, and returns whether the kernel accepted it. */
    static boolean setCongestionControl(Channel channel, String name) {
        return set(
                channel,
                CONGESTION,
                ByteBuffer.wrap(Arrays.copyOf(name.getBytes(StandardCharsets.US_ASCII), CONGESTION_NAME_BYTES)));
    }

    /** Limits the unsent bytes that the kernel accepts. The kernel may exceed the limit by up to 64 KiB. */
    static void setUnsentLimit(Channel channel, long bytes) {
        if (isOpenEpoll(channel)) {
            set(channel, EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
        }
    }

    /** Makes the kernel pace the socket at no more than this rate. A rate above {@link Integer#MAX_VALUE} removes the limit. */
    static void setMaxRate(Channel channel, long bytesPerSecond) {
        set(channel, PACING, bytesPerSecond > Integer.MAX_VALUE ? -1 : (int) bytesPerSecond);
    }

    private static <T> boolean set(Channel channel, ChannelOption<T> option, T value) {
        try {
            return isOpenEpoll(channel) && channel.config().setOption(option, value);
        } catch (ChannelException e) {
            LOG.debug("cannot set {} of {}: {}", option, channel, e.getMessage());
            return false;
        }
    }

    private static boolean isOpenEpoll(Channel channel) {
        return EpollSupport.isEpoll(channel) && channel.isOpen();
    }
}
