package dev.banyan.bench.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Allocates the ports that nodes keep across restarts. Nothing else may take the port of a node that is down. The ports
 * therefore lie outside the ephemeral range, and are taken from blocks. Until {@link #close}, this object listens on
 * the first port of each of its blocks, so that concurrent benchmark runs skip those blocks. Not thread-safe.
 */
public final class Ports implements AutoCloseable {
    private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    /** The start of the default ephemeral range of Linux and of every new network namespace. The range of macOS starts higher. */
    private static final int DEFAULT_EPHEMERAL_FIRST = 32_768;

    /** Well-known services, including Banyan's example configurations, use lower ports. */
    private static final int FIRST_PORT = 20_000;

    private static final int BLOCK_SIZE = 250;

    private final int rangeEnd = Math.min(DEFAULT_EPHEMERAL_FIRST, ephemeralFirst());
    private final List<ServerSocket> reservations = new ArrayList<>();
    private int next = FIRST_PORT;

    /**
     * Returns a port that is free now.
     *
     * @throws BenchException if there is none
     */
    public int take() {
        while (next < rangeEnd) {
            int port = next++;
            Optional<ServerSocket> socket = listen(port);
            if (port % BLOCK_SIZE == 0) {
                socket.ifPresentOrElse(reservations::add, () -> next = port + BLOCK_SIZE);
            } else if (socket.isPresent()) {
                release(socket.get());
                return port;
            }
        }
        throw new BenchException(
                "there are not enough free ports between " + FIRST_PORT + " and the ephemeral range, which starts at "
                        + rangeEnd + "; raise the start of net.ipv4.ip_local_port_range, or use fewer --nodes");
    }

    private static int ephemeralFirst() {
        try (Stream<String> lines = Files.lines(EPHEMERAL_RANGE)) {
            return lines.findFirst()
                    .map(line -> Integer.parseInt(line.strip().split("\\s", 2)[0]))
                    .orElse(DEFAULT_EPHEMERAL_FIRST);
        } catch (IOException e) {
            return DEFAULT_EPHEMERAL_FIRST; // not Linux
        }
    }

    private static Optional<ServerSocket> listen(int port) {
        try {
            return Optional.of(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            return Optional.empty(); // in use
        }
    }

    private static void release(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new BenchException("cannot release port " + socket.getLocalPort() + ": " + e, e);
        }
    }

    @Override
    public void close() {
        reservations.forEach(Ports::release);
    }
}
