package dev.banyan.overlay.net.admission;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.io.Inet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Enables TCP keepalive, so that a connection ends when its peer has dropped it and the reset was lost, as in a partition or a power loss.
 *
 * <p>Pekko has no timeout for a TLS handshake. A client that waits in the handshake sends nothing, so it provokes no
 * new reset, and Artery (Pekko's transport) would keep the dead connection until its idle timeout of more than 5
 * minutes. An authenticated incoming connection would stay open forever.
 */
final class KeepAlive extends Inet.AbstractSocketOption {
    private static final Logger LOG = LoggerFactory.getLogger(KeepAlive.class);

    /**
     * The first probe follows 15 s of silence, and 12 unanswered probes at intervals of 5 s end the connection. The options are found by
     * name, because they depend on the platform and on the module jdk.net.
     */
    private static final Map<String, Integer> TIMING =
            Map.of("TCP_KEEPIDLE", 15, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 12);

    private KeepAlive() {}

    /** Returns the options of a request to Pekko's TCP manager, with a {@code KeepAlive} appended. */
    static scala.collection.immutable.Iterable<Inet.SocketOption> addedTo(
            scala.collection.immutable.Iterable<Inet.SocketOption> options) {
        List<Inet.SocketOption> all = new ArrayList<>(CollectionConverters.asJavaCollection(options));
        all.add(new KeepAlive());
        return CollectionConverters.asScala(all).toList();
    }

    @Override
    public void afterConnect(Socket socket) {
        try {
            socket.setKeepAlive(true);
            for (SocketOption<?> option : socket.supportedOptions()) {
                Integer value = TIMING.get(option.name());
                if (value != null) {
                    set(socket, option, value);
                }
            }
        } catch (IOException e) {
            // Some systems reject options on a connection that has been reset. The next read reports that.
            LOG.debug("cannot enable TCP keepalive for {}: {}", socket.getRemoteSocketAddress(), e.toString());
        }
    }

    /** Pekko prints the options of a connection that fails. */
    @Override
    public String toString() {
        return "KeepAlive";
    }

    private static <T> void set(Socket socket, SocketOption<T> option, Integer value) throws IOException {
        socket.setOption(option, option.type().cast(value));
    }
}
